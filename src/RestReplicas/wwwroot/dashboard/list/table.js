// @ts-check
// A page of documents as a table, whose rows can be selected.

import { linkWith } from '../data/address.js';
import { isNumber, isObject, isUsable, nameOf, valueAt } from '../data/members.js';
import { documentLink } from '../data/parts.js';
import { without } from '../data/query.js';
import { authorOf, exactTime, shorten, textOf } from '../data/words.js';
import { button, clock, date, isToday, make, partOf, replace, write } from '../shared/dom.js';
import { Selection } from './selection.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item } from '../data/api.js' */

/** In characters. The page of the document shows all. */
const MAX_CELL = 200;
const MAX_TOOLTIP = 1_000;
const TOOLTIP_FROM = 24;

export class DocumentTable {
  /** @type {Item[]} */
  items = [];

  /**
   * The data-key of the element that gets the focus when the rows are first shown.
   * @type {string | null | undefined}
   */
  focusKey;

  #page;
  #selection;
  #scroll = make('div', { class: 'scroll' });

  /** @type {string[]} */
  #columns = [];

  /**
   * Labels beside ids.
   * @type {Map<string, string>}
   */
  #marks = new Map();

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    this.#selection = page.moment === undefined ? new Selection(page) : undefined;
    this.element = make('div', {}, this.#selection?.element, this.#scroll); // Tab reaches the bar before the rows
  }

  /**
   * @param {Item[]} items
   * @param {string[]} columns
   */
  show(items, columns) {
    const before = this.items.map(keyOf);
    if (String(before) === String(items.map(keyOf)) && String(columns) === String(this.#columns)) {
      return; // somebody may be about to click on a row
    }

    this.items = items;
    this.#columns = columns;
    this.#render(item => before.length > 0 && !before.includes(keyOf(item)));
  }

  /** @param {Map<string, string>} marks labels by id */
  mark(marks) {
    this.#marks = marks;
    this.#showMarks();
  }

  /** Leaves the rows in place, because somebody may be about to click on one. */
  #showMarks() {
    this.#scroll.querySelectorAll('tbody tr').forEach((row, index) => {
      const mark = this.#marks.get(this.items[index].id);
      row.classList.toggle('marked', mark !== undefined);
      write(partOf(row, 'span'), mark ?? '');
    });
  }

  /** @param {(item: Item) => boolean} isChanged */
  #render(isChanged) {
    this.#selection?.reset(this.items);
    const idName = this.#columns.includes('id') ? 'document' : 'id';
    const timeName = this.#columns.includes('changed') ? 'last changed' : 'changed';
    const head = make('tr', {},
      this.#selection && make('td', { class: 'select' }, this.#selection.boxForAll),
      this.#header('.id', idName, false),
      this.#columns.map(path => this.#header(path, nameOf(path), this.#isNumeric(path))),
      this.#header('.updatedAt', timeName, false));
    const rows = this.items.map(item => this.#row(item, timeName, isChanged(item)));
    replace(this.#scroll, make('table', { class: 'documents' }, make('thead', {}, head), make('tbody', {}, rows)));
    this.#selection?.update();
    this.#showMarks();
    this.#takeFocus();
  }

  #takeFocus() {
    const heir = this.focusKey && this.#scroll.querySelector(`[data-key="${CSS.escape(this.focusKey)}"]`);
    if (heir instanceof HTMLElement && document.activeElement === document.body) {
      heir.focus();
    }

    this.focusKey = undefined;
  }

  /** @param {string} path */
  #isNumeric(path) {
    const values = this.items.map(({ document }) => valueAt(document, path));
    return values.some(isNumber) && values.every(value => value === undefined || value === null || isNumber(value));
  }

  /**
   * The first click sorts by the column, the second one reverses the order, and the third one ends the sorting.
   * @param {string} path
   * @param {string} name
   * @param {boolean} isNumeric
   */
  #header(path, name, isNumeric) {
    const steps = [
      { sort: path, order: 'ascending', title: 'Sort in descending order', next: `-${path}` },
      { sort: `-${path}`, order: 'descending', title: 'Do not sort', next: undefined },
    ];
    const step = steps.find(({ sort }) => sort === this.#page.query.get('sort'));
    const next = step ? step.next : path;
    const sort = () => {
      const query = without(this.#page.query, parameter => parameter === 'sort');
      if (next) {
        query.set('sort', next);
      }

      location.hash = linkWith(this.#page, query);
    };
    const isSortable = path.startsWith('.') || isUsable(path);
    return make('th', { scope: 'col', class: isNumeric && 'number', 'aria-sort': step?.order },
      isSortable ? button(name, sort, { title: step?.title ?? 'Sort', 'data-key': `sort ${path}` }) : name);
  }

  /**
   * @param {Item} item
   * @param {string} timeName
   * @param {boolean} isChanged
   */
  #row(item, timeName, isChanged) {
    const link = documentLink(this.#page.collection, item.id, this.#page);
    /** @param {MouseEvent} event */
    const open = ({ target }) => {
      const isControl = target instanceof Element && target.closest('a, .select');
      if (!isControl && getSelection()?.isCollapsed) { // the user may be selecting text to copy it
        link.click();
      }
    };
    return make('tr', { class: isChanged && 'changed', click: open },
      this.#selection && make('td', { class: 'select' }, this.#selection.boxFor(item)),
      make('td', { class: 'id' }, link, make('span', { class: 'badge fair' })),
      this.#columns.map(path => cellOf(nameOf(path), valueAt(item.document, path))),
      make('td', { 'data-name': timeName, class: 'quiet' },
        timeOf(item.updatedAt),
        item.updatedBy && ` · ${authorOf(item.updatedBy)}`));
  }
}

/** @param {Item} item */
const keyOf = ({ id, version }) => `${id} ${version}`;

/**
 * @param {string} name
 * @param {unknown} value
 */
function cellOf(name, value) {
  const text = summaryOf(value);
  const title = text.length >= TOOLTIP_FROM && shorten(text, MAX_TOOLTIP);
  const kind = typeof value !== 'string' && (isNumber(value) ? 'number' : 'quiet');
  return make('td', { 'data-name': name, class: kind, title }, text !== '' && shorten(text, MAX_CELL));
}

/**
 * Returns a value as one line, without the outer brackets and quotes of JSON.
 * @param {unknown} value
 */
function summaryOf(value) {
  if (Array.isArray(value) && value.length) {
    return value.map(textOf).join(', ');
  }

  if (isObject(value) && Object.keys(value).length) {
    return Object.entries(value).map(([name, inner]) => `${name}: ${textOf(inner)}`).join(', ');
  }

  return textOf(value);
}

/** @param {string} text */
function timeOf(text) {
  const time = new Date(text);
  return make('time', { datetime: text, title: exactTime(text) }, isToday(time) ? clock(time) : date(time));
}
