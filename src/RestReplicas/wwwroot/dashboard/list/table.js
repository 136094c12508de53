// @ts-check
// A page of documents as a table, whose rows can be selected.

import { linkWith } from '../data/address.js';
import { isNumber, isUsable, nameOf, pathOf, shownPathOf, valueAt } from '../data/fields.js';
import { without } from '../data/query.js';
import { button, make, placeChildren } from '../shared/dom.js';
import { titleFieldOf } from '../values/titles.js';
import { Row } from './row.js';
import { Selection } from './selection.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item } from '../data/api.js' */
/** @import { Column } from './row.js' */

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
  #head = make('tr');
  #body = make('tbody', { pointerdown: () => this.#press() });
  #scroll = make('div', { class: 'scroll' },
    make('table', { class: 'documents' }, make('thead', {}, this.#head), this.#body));

  /** @type {Map<string, Row>} */
  #rows = new Map();

  /** @type {Map<string, HTMLElement>} */
  #headers = new Map();

  #isPressed = false;

  /**
   * The update that waits for the end of a click.
   * @type {(() => void) | undefined}
   */
  #postponed;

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
    for (const type of ['pointerup', 'pointercancel', 'contextmenu']) { // the click follows in the same task
      addEventListener(type, () => setTimeout(() => this.#release()), { signal: page.signal });
    }
  }

  /**
   * @param {Item[]} items
   * @param {string[]} paths of the fields to show
   */
  show(items, paths) {
    const movesRows = this.items.some(({ id }, index) => id !== items[index]?.id);
    if (this.#isPressed && movesRows) { // the click would end on another row
      this.#postponed = () => this.show(items, paths);
      return;
    }

    this.#postponed = undefined;
    this.items = items;
    const [title, ...columns] = this.#columnsFor(paths);
    const headers = [
      this.#updateHeader(title, false),
      ...columns.map(column => this.#updateHeader(column, isUsable(column.path) && this.#isNumeric(column.path))),
    ];
    placeChildren(this.#head, this.#selection ? [this.#selection.header, ...headers] : headers);

    this.#rows = new Map(items.map(item => [item.id, this.#updateRow(item, columns)]));
    placeChildren(this.#body, [...this.#rows.values()].map(row => row.element));
    this.#selection?.show(items);
    this.#takeFocus();
  }

  /** @param {Map<string, string>} marks labels by id */
  mark(marks) {
    this.#marks = marks;
    this.#rows.forEach((row, id) => row.mark(marks.get(id)));
  }

  #press() {
    this.#isPressed = true;
  }

  #release() {
    this.#isPressed = false;
    this.#postponed?.();
  }

  /**
   * Returns all columns. The first has the title of each document.
   * @param {string[]} paths
   * @returns {Column[]}
   */
  #columnsFor(paths) {
    const id = { path: '.id', name: paths.includes('id') ? 'document' : 'id' };
    const changed = { path: '.updatedAt', name: paths.includes('changed') ? 'last changed' : 'changed' };
    const fields = paths.map(path => ({ path, name: nameOf(path) }));
    const title = titleFieldOf(this.#page.collection);
    if (title === undefined) {
      return [id, ...fields, changed];
    }

    return [{ path: pathOf(title), name: title }, ...fields.filter(({ path }) => path !== pathOf(title)), id, changed];
  }

  /**
   * @param {Item} item
   * @param {Column[]} columns
   */
  #updateRow(item, columns) {
    const row = this.#rows.get(item.id) ?? new Row(this.#page, item, this.#selection?.boxFor(item.id));
    if (this.#rows.size && !this.#rows.has(item.id)) {
      row.highlight();
    }

    row.show(item, columns);
    row.mark(this.#marks.get(item.id));
    return row;
  }

  /**
   * @param {Column} column
   * @param {boolean} isNumeric
   */
  #updateHeader({ path, name }, isNumeric) {
    const key = JSON.stringify([path, name]);
    const header = this.#headers.get(key) ?? this.#header(shownPathOf(this.#page.collection, path), name);
    this.#headers.set(key, header);
    header.classList.toggle('number', isNumeric);
    return header;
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
   */
  #header(path, name) {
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
    return make('th', { scope: 'col', 'aria-sort': step?.order },
      isSortable ? button(name, sort, { title: step?.title ?? 'Sort', 'data-key': `sort ${path}` }) : name);
  }
}
