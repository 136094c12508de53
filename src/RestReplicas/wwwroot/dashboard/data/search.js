// @ts-check
// The search box: each word is looked for in the shown columns.

import { input, make } from '../shared/dom.js';
import { linkWith } from './address.js';
import { asRefusal, isAbort } from './api.js';
import { searchedPaths } from './columns.js';
import { loadMembers } from './fields.js';
import { searchOf, withSearch } from './query.js';

/** @import { Page } from './address.js' */

const TYPING_PAUSE = 300; // milliseconds

export class SearchBox {
  #page;
  #timer = 0;

  /** The search in the address. The box may have more, because the user is typing. */
  #applied = '';

  #box = input({ type: 'search', 'aria-label': 'Search', input: () => this.#searchSoon() });

  element = make('form', {
    class: 'search icon',
    role: 'search',
    submit: event => {
      event.preventDefault();
      this.#search();
    },
  }, this.#box);

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    this.#box.placeholder = `Search ${page.collection}`;
  }

  /** @param {Page} page */
  show(page) {
    this.#page = page;
    const search = searchOf(page.query);
    if (search !== this.#applied) {
      this.#applied = search;
      this.#box.value = search;
    }
  }

  /** Searches again, because other columns are shown. */
  repeat() {
    if (this.#applied) {
      this.#search();
    }
  }

  #searchSoon() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#search(), TYPING_PAUSE);
  }

  async #search() {
    clearTimeout(this.#timer);
    try {
      await loadMembers(this.#page);
    } catch (error) {
      if (!isAbort(error)) {
        asRefusal(error); // the view is refused too, and says why
      }
    }

    const page = this.#page;
    if (page.signal.aborted) {
      return; // the user has left the collection
    }

    const query = withSearch(page.query, this.#box.value, word => searchedPaths(page, word));
    const isRefined = this.#applied !== '';
    this.#applied = searchOf(query);
    if (isRefined) {
      location.replace(linkWith(page, query)); // "Back" does not go through every letter
    } else {
      location.hash = linkWith(page, query);
    }
  }
}
