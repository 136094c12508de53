// @ts-check
// The rows that the user has selected, and the bar that deletes them.

import { count } from '../data/formatting.js';
import { button, make, write } from '../shared/dom.js';
import { deleteSelected } from './removal.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item } from '../data/api.js' */

export class Selection {
  #page;

  /** @type {Item[]} */
  #items = [];

  /** @type {Set<string>} */
  #ids = new Set();

  /** @type {Map<string, HTMLInputElement>} */
  #boxes = new Map();

  /**
   * The row that was clicked last. With Shift, a click selects the rows from there on.
   * @type {string | undefined}
   */
  #anchor;

  #number = make('strong');
  #delete = button('', () => this.#deleteRows(), { class: 'grave' });

  #allBox = make('input', {
    type: 'checkbox',
    'aria-label': 'Select all on this page',
    'data-key': 'select all',
    change: event => this.#select(this.#items, event.target.checked),
  });

  header = make('td', { class: 'select' }, make('label', {}, this.#allBox));

  element = make('div', { class: 'selection', role: 'group', 'aria-label': 'Selection', hidden: true },
    this.#number,
    button('Clear', () => this.#select(this.#items, false)),
    this.#delete);

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
  }

  /**
   * Takes the rows of the table. Selected rows stay selected if they are still among them.
   * @param {Item[]} items
   */
  show(items) {
    this.#items = items;
    this.#boxes = new Map([...this.#boxes].filter(([id]) => items.some(item => item.id === id)));
    this.#ids = new Set([...this.#ids].filter(id => this.#boxes.has(id)));
    this.#update();
  }

  /** @param {string} id */
  boxFor(id) {
    const box = make('input', {
      type: 'checkbox',
      'data-key': `select ${id}`,
      click: event => this.#click(id, event.target.checked, event.shiftKey),
    });
    this.#boxes.set(id, box);
    return make('label', {}, box);
  }

  #update() {
    const { size } = this.#ids;
    for (const [id, box] of this.#boxes) {
      box.checked = this.#ids.has(id);
    }

    this.#allBox.checked = size > 0 && size === this.#items.length;
    this.#allBox.indeterminate = size > 0 && size < this.#items.length;
    this.element.hidden = size === 0;
    write(this.#number, `${count.format(size)} selected`);
    write(this.#delete, `Delete ${count.format(size)} selected …`);
  }

  /**
   * @param {string} clickedId
   * @param {boolean} isSelected
   * @param {boolean} isRange
   */
  #click(clickedId, isSelected, isRange) {
    const clicked = this.#items.findIndex(({ id }) => id === clickedId);
    const anchor = isRange ? this.#items.findIndex(({ id }) => id === this.#anchor) : -1;
    const other = anchor < 0 ? clicked : anchor;
    this.#anchor = clickedId;
    this.#select(this.#items.slice(Math.min(clicked, other), Math.max(clicked, other) + 1), isSelected);
  }

  /**
   * @param {Item[]} items
   * @param {boolean} isSelected
   */
  #select(items, isSelected) {
    for (const { id } of items) {
      if (isSelected) {
        this.#ids.add(id);
      } else {
        this.#ids.delete(id);
      }
    }

    this.#update();
  }

  async #deleteRows() {
    const selected = this.#items.filter(({ id }) => this.#ids.has(id));
    if (await deleteSelected(this.#page, selected)) {
      this.#select(selected, false);
    }
  }
}
