// @ts-check
// Selects the members of documents that are shown as columns, and lets the user choose others.

import { button, make, replace, write } from '../shared/dom.js';
import { isTop, isUsable, knownMembers, nameOf, pathOf, sampleOf, valueAt, withoutId } from './members.js';
import { allFiltersOf, filtersOf, pathsIn, splitPaths } from './query.js';

/** @import { Page } from './address.js' */
/** @import { Filter } from './query.js' */

const DEFAULT_COLUMNS = 7;

/** @param {string} collection */
const storageKey = collection => `restreplicas-columns/${collection}`;

/**
 * Returns the columns that the user chose, or else the most common members.
 * @param {string} collection
 * @returns {string[]}
 */
function chosenColumns(collection) {
  const chosen = localStorage.getItem(storageKey(collection));
  if (chosen) {
    return JSON.parse(chosen);
  }

  const paths = sampleOf(collection).flatMap(item => Object.keys(withoutId(item))).map(pathOf);
  const byFrequency = [...Map.groupBy(paths, path => path)].sort(([, one], [, other]) => other.length - one.length);
  return byFrequency.slice(0, DEFAULT_COLUMNS).map(([path]) => path);
}

/**
 * Whether a column shows the value at a path.
 * @param {string} column
 * @param {string} path
 */
const shows = (column, path) => path === column || path.startsWith(`${column}.`);

/**
 * Returns the chosen columns, and those by which the page filters or sorts, in the order of the documents.
 * @param {Page} page
 * @param {Filter[]} filters
 */
function columnsFor({ collection, query }, filters) {
  /** @param {string} path */
  const exists = path => sampleOf(collection).some(({ document }) => valueAt(document, path) !== undefined);
  const sorted = splitPaths(query.get('sort') ?? '').map(path => path.replace(/^-/, ''));
  const asked = [...filters.flatMap(({ path }) => pathsIn(path)), ...sorted]
    .filter(path => !path.startsWith('.'))
    .map(path => exists(path) ? path : path.split(/[.[]/)[0])
    .filter(exists);
  const chosen = chosenColumns(collection);
  const shown = new Set([...chosen, ...asked.filter(path => !chosen.some(column => shows(column, path)))]);
  return [...new Set([...knownMembers(collection).keys(), ...shown])].filter(path => shown.has(path));
}

/**
 * Returns the paths of the columns of a list.
 * @param {Page} page
 */
export const columnsOf = page => columnsFor(page, allFiltersOf(page.query));

/**
 * Returns the paths in the shown columns, since any of them may have a text in a document that was not read yet.
 * Those with known texts come first, because a search takes only so many.
 * @param {Page} page
 */
export function searchedPaths(page) {
  const columns = columnsFor(page, filtersOf(page.query));
  const members = knownMembers(page.collection);
  const shown = [...members.keys()].filter(path => columns.some(column => shows(column, path)));
  const withText = shown.filter(path => members.get(path)?.hasText);
  return [...new Set([...withText, ...columns, ...shown])].filter(isUsable);
}

/** A list from which the user chooses the columns. The browser remembers the choice. */
export class ColumnChooser {
  /** Set by the view that shows the columns. */
  onChoice = () => {};

  #page;
  #afterChoice;
  #more = make('span', { class: 'count' });
  #boxes = make('div', { change: () => this.#choose() });

  element = make('div', { class: 'columns' },
    make('button', { popovertarget: 'columns', class: 'icon table' }, 'Columns', this.#more),
    make('div', { id: 'columns', popover: true, beforetoggle: () => this.#listMembers() },
      this.#boxes,
      button('Default columns', () => this.#reset())));

  /**
   * @param {Page} page
   * @param {() => void} afterChoice
   */
  constructor(page, afterChoice) {
    this.#page = page;
    this.#afterChoice = afterChoice;
  }

  /** @param {Page} page */
  show(page) {
    this.#page = page;
    this.element.hidden = page.id !== '';
    const columns = columnsOf(page);
    const members = [...knownMembers(page.collection).keys()].filter(isTop);
    const hidden = members.filter(path => !columns.some(column => shows(path, column))).length;
    write(this.#more, hidden ? ` ${hidden} hidden` : '');
  }

  #listMembers() {
    const columns = columnsOf(this.#page);
    const paths = new Set([...knownMembers(this.#page.collection).keys(), ...columns]);
    replace(this.#boxes, [...paths].map(path => make('label', {},
      make('input', { type: 'checkbox', value: path, checked: columns.includes(path) }),
      nameOf(path))));
  }

  #choose() {
    const paths = [...this.#boxes.querySelectorAll('input')].filter(box => box.checked).map(box => box.value);
    localStorage.setItem(storageKey(this.#page.collection), JSON.stringify(paths));
    this.onChoice();
    this.#afterChoice();
  }

  #reset() {
    localStorage.removeItem(storageKey(this.#page.collection));
    this.#listMembers();
    this.onChoice();
    this.#afterChoice();
  }
}
