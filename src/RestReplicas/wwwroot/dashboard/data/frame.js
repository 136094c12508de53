// @ts-check
// What the views of a collection have in common: the heading, the tabs, and the tools that select documents.

import { fill, make, replace } from '../shared/dom.js';
import { linkTo } from './address.js';
import { ColumnChooser } from './columns.js';
import { FilterBar } from './filters.js';
import { heading, momentButton, newDocumentLink } from './parts.js';
import { selectingPartOf } from './query.js';
import { SearchBox } from './search.js';

/** @import { Page } from './address.js' */

const TABS = [
  { id: '', name: 'Documents', hasFilters: true },
  { id: '_sums', name: 'Totals', hasFilters: true },
  { id: '_schema', name: 'Schema', hasFilters: false },
  { id: '_indexes', name: 'Indexes', hasFilters: false },
];

/** @type {Frame | undefined} */
let current;

/**
 * Shows the frame for a page. If only the tab or the query has changed, the frame stays, and so does the focus in it.
 * @param {HTMLElement} root
 * @param {Page} page
 */
export function showFrame(root, page) {
  if (!current?.fits(page)) {
    current = new Frame(page);
    replace(root, current.element);
  }

  current.show(page);
  return current;
}

export class Frame {
  /** For the view. */
  content = make('div', { class: 'content' });

  #page;
  #tabs = make('nav', { class: 'tabs', 'aria-label': 'Views' });
  #search;
  #filters;
  #tools;

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    this.#search = new SearchBox(page);
    this.#filters = new FilterBar(page);
    this.columns = new ColumnChooser(page, () => this.#search.repeat());
    this.#tools = make('div', { class: 'tools' },
      make('div', { class: 'toolbar' }, this.#search.element, this.#filters.toggle, this.columns.element),
      this.#filters.element);
    const head = heading([page.collection], page, momentButton(), newDocumentLink(page.collection));
    this.element = make('div', { class: 'collection' }, head, this.#tabs, this.#tools, this.content);
  }

  /** @param {Page} page */
  fits({ collection, moment }) {
    return this.element.isConnected && collection === this.#page.collection && moment === this.#page.moment;
  }

  /** @param {Page} page */
  show(page) {
    this.#page = page;
    const tabs = TABS.filter(tab => tab.hasFilters || page.moment === undefined);
    fill(this.#tabs, tabs.map(({ id, name, hasFilters }) => make('a', {
      href: linkTo([page.collection, id], hasFilters ? selectingPartOf(page.query) : undefined),
      'aria-current': id === page.id && 'page',
      'data-key': name,
    }, name)));
    this.#tools.hidden = !TABS.some(tab => tab.id === page.id && tab.hasFilters);
    this.#search.show(page);
    this.#filters.show(page);
    this.columns.show(page);
  }
}
