// @ts-check
// Finds a field by the name that people read. The page knows only some documents, so it asks the cluster for others.

import { input, make, replace } from '../shared/dom.js';
import { momentQuery } from './address.js';
import { asRefusal, isAbort, PageReader, pathTo } from './api.js';
import { isUsable, knownMembers, learnFieldsOf, nameOf, namesOf, pathOf, plainPath } from './fields.js';
import { failure } from './parts.js';
import { keysOf } from './where.js';

/** @import { Page } from './address.js' */

/**
 * Returns the path of a known field with that name or path; undefined if there is none.
 * @param {string} collection
 * @param {string} typed
 */
export function knownPathOf(collection, typed) {
  const paths = [...knownMembers(collection).keys()];
  const plain = plainPath(typed);
  return paths.find(path => path === plain) ?? paths.find(path => [typed, plain].includes(nameOf(path)));
}

/**
 * Returns the path of a field, whose kind is known afterwards; undefined if no document was found that has it.
 * @param {Page} page
 * @param {string} typed
 */
export async function findField(page, typed) {
  const known = knownPathOf(page.collection, typed);
  const hasExample = known !== undefined && knownMembers(page.collection).get(known)?.example !== null;
  const paths = known ? [known] : [...new Set([namesOf(plainPath(typed)).map(pathOf).join('.'), pathOf(typed)])];
  if (hasExample || typed.startsWith('.') || !paths.every(isUsable)) {
    return known;
  }

  const query = momentQuery(page);
  const alternatives = paths.flatMap(keysOf).map(key => ({ [key]: { $exists: true, $nin: [null, '', []] } }));
  query.set('where', JSON.stringify({ $or: alternatives }));
  const reader = new PageReader(pathTo(page.collection), query, { signal: page.signal });
  while (reader.mayContinue) {
    const [item] = (await reader.read(1)).items;
    if (item) {
      learnFieldsOf(page.collection, item, paths);
      break;
    }
  }

  return knownPathOf(page.collection, typed);
}

/**
 * Returns a form for the name of a field that a list of choices lacks.
 * @param {() => Page} currentPage
 * @param {(path: string) => void} use
 */
export function otherFieldForm(currentPage, use) {
  const answer = make('div', { role: 'status' });
  const name = input({ required: true, placeholder: 'Another field', 'aria-label': 'Another field' });

  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    const typed = name.value.trim();
    try {
      const path = await findField(currentPage(), typed);
      replace(answer, !path && `No document with a value in “${typed}” was found.`);
      if (path) {
        name.value = '';
        use(path);
      }
    } catch (error) {
      replace(answer, !isAbort(error) && failure(asRefusal(error)));
    }
  }

  return make('form', { class: 'other-field', submit }, name, make('button', {}, 'Add'), answer);
}
