// @ts-check
// The list of collections. It costs the nodes nothing, because they maintain the numbers of documents.

import { fill, input, make, write } from '../shared/dom.js';
import { linkTo, momentQuery } from './address.js';
import { PageReader, pathTo } from './api.js';
import { count } from './formatting.js';

/** @import { Page } from './address.js' */
/** @typedef {{ name: string, count: number | null }} Collection */

const MAX_SHOWN = 200;
const SEARCH_FROM = 10;

/**
 * @param {Page} page
 * @returns {Promise<{ collections: Collection[], reader: PageReader }>}
 */
export async function readCollections(page) {
  const reader = new PageReader(pathTo(), momentQuery(page), { signal: page.signal });
  const { collections } = await reader.read();
  return { collections, reader };
}

/** Links to collections, with their counts, and a search box if they are many. */
export class CollectionLinks {
  #search = input({
    type: 'search',
    placeholder: 'Find a collection',
    'aria-label': 'Find a collection',
    hidden: true,
    input: () => this.#render(),
  });

  #list = make('ul');
  #more = make('p', { class: 'quiet' });
  element = make('div', { class: 'collections' }, this.#search, this.#list, this.#more);

  /** @type {Collection[]} */
  #collections = [];

  /** @type {{ collection: string, moment?: string }} */
  #page = { collection: '' };

  /**
   * @param {Page} page
   * @param {Collection[]} [collections] by default, the same as before
   */
  show(page, collections = this.#collections) {
    this.#page = page;
    this.#collections = collections;
    this.#render();
  }

  #render() {
    this.#search.hidden = this.#collections.length < SEARCH_FROM;
    const wanted = this.#search.hidden ? '' : this.#search.value.trim().toLowerCase();
    const found = this.#collections.filter(({ name }) => name.toLowerCase().includes(wanted));
    fill(this.#list, found.slice(0, MAX_SHOWN).map(collection => make('li', {}, this.#linkTo(collection))));
    const hidden = found.length - MAX_SHOWN;
    write(this.#more, hidden > 0 ? `${count.format(hidden)} more. Search for them by name.` : '');
  }

  /** @param {Collection} collection */
  #linkTo({ name, count: number }) {
    const attributes = {
      href: linkTo([name], momentQuery(this.#page)),
      'aria-current': name === this.#page.collection && 'true',
      'data-key': name,
    };
    return make('a', attributes,
      make('span', { class: 'name' }, name),
      ' ',
      make('span', { class: 'count' }, number === null ? 'many' : count.format(number)));
  }
}
