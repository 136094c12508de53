// @ts-check
// A new document.

import { linkTo } from '../data/address.js';
import { busy, heading } from '../data/parts.js';
import { schemaForForm } from '../constraints/schemas.js';
import { generateId } from '../shared/action.js';
import { input, make, replace } from '../shared/dom.js';
import { COLLECTION, ID } from '../shared/names.js';
import { Editor } from './editor.js';

/** @import { Page } from '../data/address.js' */

/** The text before the cursor. */
const START = '{\n  ';

/**
 * @param {HTMLElement} root
 * @param {Page} page
 */
export async function showNew(root, { query, signal }) {
  const collection = input({
    value: query.get('collection'),
    required: true,
    pattern: COLLECTION,
    placeholder: 'books',
    title: 'A letter, then letters, digits, _ or -',
    change: () => loadSchema(),
  });
  const id = input({ pattern: ID, placeholder: 'made for you', title: "Letters, digits, or - . _ ~ @ : | + = '" });
  const panel = make('section', { class: 'panel' }, busy('Loading …'));
  replace(root, heading(collection.validity.valid ? [collection.value, 'New document'] : ['New document']), panel);

  const generatedId = generateId(); // the same for each save, so that a repeated one stores no second document
  const editor = new Editor({
    target: () => ({ collection: collection.value, id: id.value || generatedId }),
    original: { text: `${START}\n}` },
    saved: target => location.assign(linkTo([target.collection, target.id])),
    cancelled: () => location.assign(linkTo(collection.validity.valid ? [collection.value] : [])),
  });

  async function loadSchema() {
    const name = collection.value;
    const schema = collection.validity.valid ? await schemaForForm(name, signal) : undefined;
    if (name === collection.value) {
      editor.useSchema(schema);
    }
  }

  await loadSchema();
  editor.element.prepend(make('div', { class: 'names' },
    make('label', { class: 'field' }, 'Collection', collection),
    make('label', { class: 'field' }, 'Id', id)));
  replace(panel, editor.element);
  editor.focus(START.length);
  if (!collection.value) {
    collection.focus();
  }
}
