// @ts-check
// The indexes of a collection, including the unique ones: shown, created and deleted.

import { asRefusal, call, isAbort, pathTo } from '../data/api.js';
import { showFrame } from '../data/frame.js';
import { knownMembers, loadMembers, memberOptions, nameOf, shownPathOf } from '../data/fields.js';
import { findField, knownPathOf } from '../data/finding.js';
import { attempt, busy, confirmChange, failure, notice } from '../data/parts.js';
import { button, fill, input, make, pause, replace, whenVisible } from '../shared/dom.js';
import { explainFailure } from './duplicates.js';
import { createIndex, INDEX_POLL, isInProgress, percentOf, readIndexes, waitForIndex } from './indexing.js';

/** @import { Page } from '../data/address.js' */
/** @import { Content } from '../shared/dom.js' */
/** @import { Definition, Index } from './indexing.js' */

const IDLE_POLL = 5_000; // milliseconds
const MAX_PATHS = 4;

/**
 * @param {HTMLElement} root
 * @param {Page} page
 */
export async function showIndexes(root, page) {
  const list = make('section', { class: 'panel rules' }, busy('Loading …'));
  const answer = make('div', { role: 'status' });
  let isBusy = false;
  let wake = new AbortController();

  /** @param {Index} index */
  const remove = index => change(() => deleteIndex(page, index));

  const load = () => attempt(list, async () => {
    const indexes = await readIndexes(page);
    isBusy = indexes.some(isInProgress);
    const states = await Promise.all(indexes.map(index => stateOf(page, index, () => create(index))));
    fill(list, indexes.length ? tableOf(indexes, states, remove) : noIndexes(page));
  });

  /** @param {() => Promise<HTMLElement | undefined>} work returns what the user has to know */
  async function change(work) {
    try {
      replace(answer, await work());
    } catch (error) {
      replace(answer, !isAbort(error) && refusalOf(error));
    }

    wake.abort();
  }

  /** @param {Definition} definition */
  const create = definition => change(async () => {
    replace(answer, busy(definition.unique ? 'Checking the documents …' : 'Creating the index …'));
    const { name } = await createIndex(page, definition);
    wake.abort();
    if (definition.unique && (await waitForIndex(page, name, () => {})).state === 'failed') {
      return notUniqueYet();
    }

    form.resetIfItHas(definition);
    return undefined;
  });

  const form = new IndexForm(page, create);
  replace(showFrame(root, page).content,
    list, make('section', { class: 'panel rules' }, make('h3', {}, 'New index'), answer, form.element));
  attempt(answer, () => form.suggestMembers());

  while (!page.signal.aborted) {
    wake = new AbortController();
    await load();
    if (!wake.signal.aborted) {
      await pause(isBusy ? INDEX_POLL : IDLE_POLL, wake.signal);
    }

    await whenVisible();
  }
}

const notUniqueYet = () => notice('These values are not unique yet.', 'The list above names the documents to correct.');

/** @param {unknown} error */
function refusalOf(error) {
  const refusal = asRefusal(error);
  return refusal.problem.ids ? notUniqueYet() : failure(refusal);
}

/** @param {Page} page */
function noIndexes({ collection }) {
  return make('div', { class: 'empty' },
    make('h3', {}, `${collection} has no indexes.`),
    make('p', {}, 'An index makes sorting and filtering fast. A unique one also refuses a value that is taken.'));
}

/**
 * @param {Index[]} indexes
 * @param {Content[]} states
 * @param {(index: Index) => unknown} remove
 */
function tableOf(indexes, states, remove) {
  const rows = indexes.map((index, at) => make('tr', {},
    make('th', { scope: 'row' }, nameOf(index.paths.join(', ')), make('div', { class: 'quiet' }, index.name)),
    make('td', {}, index.unique ? 'Unique' : 'For speed', make('div', { class: 'quiet' }, conditionsOf(index))),
    make('td', {}, states[at], index.hint && make('div', { class: 'quiet' }, nameOf(index.hint))),
    make('td', { class: 'number' }, button('Delete …', () => remove(index), {
      class: 'plain delete',
      'aria-label': `Delete the index ${index.name}`,
      'data-key': index.name,
    }))));
  const head = make('tr', {}, ['Fields', 'Kind', 'State'].map(name => make('th', { scope: 'col' }, name)), make('td'));
  return make('div', { class: 'scroll' }, make('table', {}, make('thead', {}, head), make('tbody', {}, rows)));
}

/** @param {Index} index */
function conditionsOf({ ignoreCase, where }) {
  return [ignoreCase && 'ignores case', where && `only where ${where}`].filter(Boolean).join('; ');
}

/**
 * @param {Page} page
 * @param {Index} index
 * @param {() => unknown} repeat
 */
async function stateOf({ collection }, index, repeat) {
  if (index.state === 'failed') {
    const again = button('Check again', repeat, { 'data-key': `again ${index.name}` });
    return [make('span', { class: 'badge bad' }, 'failed'), await explainFailure(collection, index), again];
  }

  return isInProgress(index)
    ? make('span', { class: 'badge fair' }, `${index.state}, ${percentOf(index)} %`)
    : make('span', { class: 'badge good' }, index.state);
}

/**
 * @param {Page} page
 * @param {Index} index
 */
async function deleteIndex({ collection }, { name, unique, state }) {
  const explanation = unique && state !== 'failed'
    ? 'Two documents can then have the same value. The documents stay.'
    : 'Lists that use it get slower. The documents stay.';
  if (await confirmChange({ question: `Delete the index ${name}?`, explanation, action: 'Delete', isGrave: true })) {
    await call(pathTo(collection, '_indexes', name), { method: 'DELETE' });
  }

  return undefined;
}

class IndexForm {
  #page;
  #members = make('datalist', { id: 'index-members' });
  #unique = make('input', { type: 'checkbox' });
  #ignoreCase = make('input', { type: 'checkbox' });
  #where = input({ placeholder: 'status[ne]=cancelled' });
  #create = make('button', { class: 'main' }, 'Create the index');

  #paths = Array.from({ length: MAX_PATHS }, (_, index) => input({
    list: 'index-members',
    required: index === 0,
    placeholder: index > 0 && 'optional',
  }));

  #pathFields = this.#paths
    .map((path, index) => make('label', { class: 'field' }, index ? 'And on' : 'Index on', path));

  #rule = make('div', { class: 'rule' },
    make('label', { class: 'check' }, this.#ignoreCase, 'Upper and lower case are the same'),
    make('label', { class: 'field' }, 'Only for documents where (optional)', this.#where));

  /**
   * @param {Page} page
   * @param {(definition: Definition) => Promise<void>} create
   */
  constructor(page, create) {
    this.#page = page;
    /** @param {Event} event */
    const submit = async event => {
      event.preventDefault();
      this.#create.disabled = true;
      // A field that is not found is indexed as typed: documents may get it later.
      await Promise.allSettled(this.#typedPaths().map(typed => findField(page, typed)));
      await create(this.#definition());
      this.#create.disabled = false;
    };
    this.element = make('form', { class: 'index', submit, input: () => this.#reveal() },
      make('div', { class: 'choosers' }, this.#pathFields),
      make('label', { class: 'check' }, this.#unique, 'Unique: no two documents may have the same value'),
      this.#rule,
      this.#create,
      this.#members);
    this.#reveal();
  }

  async suggestMembers() {
    await loadMembers(this.#page);
    replace(this.#members, memberOptions(this.#page.collection, 'index'));
  }

  /** @param {Definition} created */
  resetIfItHas(created) {
    if (String(this.#definition().paths) === String(created.paths)) {
      this.element.reset();
      this.#reveal();
    }
  }

  /** Shows one empty field for a further member, and the options of a unique index. */
  #reveal() {
    const lastFilled = this.#paths.findLastIndex(path => path.value !== '');
    this.#pathFields.forEach((field, index) => field.toggleAttribute('hidden', index > lastFilled + 1));
    this.#rule.hidden = !this.#unique.checked;
  }

  #typedPaths() {
    return this.#paths.map(path => path.value.trim()).filter(Boolean);
  }

  /**
   * Returns the path by which lists sort and filter a known field. Brackets that the user has placed otherwise stay.
   * @param {string} typed
   */
  #pathOf(typed) {
    const { collection } = this.#page;
    const known = knownPathOf(collection, typed);
    const path = known && knownMembers(collection).get(shownPathOf(collection, known))?.indexPath;
    return path && (nameOf(path) === typed || !typed.includes('[]')) ? path : typed;
  }

  /** @returns {Definition} */
  #definition() {
    const paths = this.#typedPaths().map(typed => this.#pathOf(typed));
    if (!this.#unique.checked) {
      return { paths };
    }

    const where = this.#where.value.trim() || undefined;
    return { paths, unique: true, ignoreCase: this.#ignoreCase.checked || undefined, where };
  }
}
