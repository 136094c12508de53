// @ts-check
// Selects the members of documents that are shown as columns, and lets the user choose others.

import { button, make, replace, write } from '../shared/dom.js';
import { isTable } from '../values/display.js';
import { isInstant } from '../values/times.js';
import { isGeneratedId, SHORT_ID_LENGTH, titleFieldOf } from '../values/titles.js';
import { isTop, isUsable, knownMembers, nameOf, pathOf, sampleOf, valueAt, withoutId } from './fields.js';
import { otherFieldForm } from './finding.js';
import { allFiltersOf, filtersOf, pathsIn, splitPaths } from './query.js';

/** @import { Page } from './address.js' */
/** @import { Filter } from './query.js' */

const DEFAULT_COLUMNS = 7;

/** UUIDs and sentences do not fit into a column. */
const LONG_STRING = 36;

/** Fields that people look for first, although documents often have them last. */
const KEY_FIGURE = /^(grand_?)?(total|amount|price|stock|status)/i;

/** @param {string} collection */
const storageKey = collection => `restreplicas-columns/${collection}`;

/**
 * Returns the columns that the user chose, or else the most useful fields.
 * @param {string} collection
 * @returns {string[]}
 */
function chosenColumns(collection) {
  const chosen = localStorage.getItem(storageKey(collection));
  if (chosen) {
    return JSON.parse(chosen);
  }

  const fields = Map.groupBy(sampleOf(collection).flatMap(item => Object.entries(withoutId(item))), ([name]) => name);
  return [...fields]
    .map(([name, entries]) => ({ name, score: entries.length * weightOf(collection, ...entries[0]) }))
    .sort((one, other) => other.score - one.score)
    .slice(0, DEFAULT_COLUMNS)
    .map(({ name }) => pathOf(name));
}

/**
 * Returns how much a field tells in a list, compared with an ordinary one.
 * @param {string} collection
 * @param {string} name
 * @param {unknown} example
 */
function weightOf(collection, name, example) {
  if (name === titleFieldOf(collection) || KEY_FIGURE.test(name) || isTable(example)) {
    return 2;
  }

  return typeof example === 'string' && example.length >= LONG_STRING ? 0.9 : 1;
}

/**
 * Returns the column that is always shown, if the collection has one.
 * @param {string} collection
 */
const titleColumns = collection => [titleFieldOf(collection) ?? []].flat().map(pathOf);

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
  const chosen = [...titleColumns(collection), ...chosenColumns(collection)];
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
 * @param {string} word
 */
export function searchedPaths(page, word) {
  const columns = columnsFor(page, filtersOf(page.query));
  const members = knownMembers(page.collection);
  const shown = [...members.keys()].filter(path => columns.some(column => shows(column, path)));
  const withText = shown.filter(path => members.get(path)?.hasText);
  return [...new Set([...titleColumns(page.collection), ...withText, ...columns, ...shown])]
    .filter(path => isUsable(path) && !occursByChance(word, members.get(path)?.example));
}

/**
 * Whether values like the example have a word without meaning it: all times of a year have the order number 2026.
 * @param {string} word
 * @param {unknown} example
 */
function occursByChance(word, example) {
  return word.length < SHORT_ID_LENGTH && /^\d+$/.test(word) && (isInstant(example) || isGeneratedId(example));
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
      otherFieldForm(() => this.#page, path => this.#add(path)),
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
    const fixed = titleColumns(this.#page.collection);
    const fields = [...knownMembers(this.#page.collection)].filter(([, { isInArray }]) => !isInArray);
    const paths = new Set([...fields.map(([path]) => path), ...columns]);
    replace(this.#boxes, [...paths].map(path => make('label', {},
      make('input', { type: 'checkbox', value: path, checked: columns.includes(path), disabled: fixed.includes(path) }),
      nameOf(path))));
  }

  /** @param {string} path */
  #add(path) {
    this.#store([...new Set([...columnsOf(this.#page), path])]);
    this.#listMembers();
  }

  #choose() {
    const paths = [...this.#boxes.querySelectorAll('input')].filter(box => box.checked).map(box => box.value);
    this.#store(paths);
  }

  /** @param {string[]} paths */
  #store(paths) {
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
