// @ts-check
// A document in the list. Its elements stay when the document changes, because somebody may be clicking on one.

import { isNumber, valueAt } from '../data/fields.js';
import { documentLink } from '../data/parts.js';
import { authorOf, exactTime, shorten, textOf } from '../data/formatting.js';
import { clock, date, isToday, make, partOf, placeChildren, visible, write } from '../shared/dom.js';
import { describeValue, summarizeValue } from '../values/display.js';
import { isInstant } from '../values/times.js';
import { shortId, titleOf } from '../values/titles.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item } from '../data/api.js' */

/** @typedef {{ path: string, name: string }} Column */

/** In characters. The page of the document shows all. */
const MAX_CELL = 200;
const MAX_TOOLTIP = 1_000;

/** A longer value is cut if the window is too narrow for all columns. */
const MAX_UNCUT = 14;

export class Row {
  #collection;
  #version;
  #link;
  #badge = make('span', { class: 'badge fair' });
  #firstCells;

  /** @type {Map<string, HTMLElement>} */
  #cells = new Map();

  element = make('tr', {
    click: event => this.#open(event),
    animationend: event => event.target.classList.remove('changed'),
  });

  /**
   * @param {Page} page
   * @param {Item} item
   * @param {HTMLElement} [checkbox]
   */
  constructor(page, { id, version }, checkbox) {
    this.#collection = page.collection;
    this.#version = version;
    this.#link = documentLink(page.collection, id, page);
    const title = make('td', { class: 'id' }, this.#link, this.#badge);
    this.#firstCells = checkbox ? [make('td', { class: 'select' }, checkbox), title] : [title];
  }

  /**
   * @param {Item} item
   * @param {Column[]} columns after the title
   */
  show(item, columns) {
    if (item.version !== this.#version) {
      this.#version = item.version;
      this.highlight();
    }

    const title = titleOf(this.#collection, item);
    write(this.#link, title);
    placeChildren(this.element, [...this.#firstCells, ...columns.map(column => this.#updateCell(column, item))]);
    this.element.querySelector('input')?.setAttribute('aria-label', visible(`Select ${title}`));
  }

  highlight() {
    this.element.classList.add('changed');
  }

  /** @param {string | undefined} label beside the title */
  mark(label) {
    this.element.classList.toggle('marked', label !== undefined);
    write(this.#badge, label ?? '');
  }

  /**
   * @param {Column} column
   * @param {Item} item
   */
  #updateCell({ path, name }, item) {
    const cell = this.#cells.get(path) ?? make('td', { 'data-name': name }, make('span'));
    this.#cells.set(path, cell);
    const { text, tooltip, kind } = contentOf(item, path);
    const isLong = text.length > MAX_UNCUT && kind !== 'number' && kind !== 'time';
    cell.className = isLong ? `${kind} long` : kind;
    cell.title = isLong || tooltip !== text ? visible(shorten(tooltip, MAX_TOOLTIP)) : '';
    write(partOf(cell, 'span'), shorten(text, MAX_CELL));
    return cell;
  }

  /** @param {MouseEvent} event */
  #open({ target }) {
    const isControl = target instanceof Element && target.closest('a, .select');
    if (!isControl && getSelection()?.isCollapsed) { // the user may be selecting text to copy it
      this.#link.click();
    }
  }
}

/**
 * @param {Item} item
 * @param {string} path
 */
function contentOf({ id, updatedAt, updatedBy, document }, path) {
  if (path === '.id') {
    return { text: shortId(id), tooltip: id, kind: 'quiet' };
  }

  if (path === '.updatedAt') {
    const time = new Date(updatedAt);
    const when = isToday(time) ? clock(time) : date(time);
    const who = updatedBy ? ` · ${authorOf(updatedBy)}` : '';
    return { text: when + who, tooltip: exactTime(updatedAt) + who, kind: 'quiet' };
  }

  const value = valueAt(document, path);
  const tooltip = isInstant(value) ? textOf(value) : describeValue(value);
  return { text: summarizeValue(value), tooltip, kind: kindOf(value) };
}

/** @param {unknown} value */
function kindOf(value) {
  if (isNumber(value)) {
    return 'number';
  }

  if (isInstant(value)) {
    return 'time';
  }

  return value === null || typeof value === 'boolean' ? 'quiet' : '';
}
