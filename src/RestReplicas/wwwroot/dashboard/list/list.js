// @ts-check
// The documents of a collection, in pages.

import { linkWith } from '../data/address.js';
import { countDocuments, PageReader, pathTo, Refusal } from '../data/api.js';
import { columnsOf } from '../data/columns.js';
import { showFrame } from '../data/frame.js';
import { Updates } from '../data/live.js';
import { learnMembers, loadMembers } from '../data/fields.js';
import { attempt, busy, costOf } from '../data/parts.js';
import { allFiltersOf, without } from '../data/query.js';
import { selectionOf } from '../data/where.js';
import { count, documents } from '../data/formatting.js';
import { button, fill, make, replace } from '../shared/dom.js';
import { indexOffer, slowFilterOffer } from './advice.js';
import { emptyList } from './empty.js';
import { MissingDocuments } from './missing.js';
import { deleteMatching } from './removal.js';
import { DocumentTable } from './table.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item } from '../data/api.js' */
/** @import { Frame } from '../data/frame.js' */

const PAGE_SIZE = 50;

/**
 * The address of the page before the one with a cursor.
 * @type {Map<string | null, string>}
 */
const previousPages = new Map();

/**
 * @param {HTMLElement} root
 * @param {Page} page
 */
export function showList(root, page) {
  return new ListView(showFrame(root, page), page).run();
}

class ListView {
  #frame;
  #page;
  #table;
  #updates = new Updates();
  #total = make('div', { class: 'total', role: 'status' }, busy('Loading …'));
  #actions = make('div', { class: 'actions' });
  #body = make('div');
  #footer = make('div', { class: 'footer' });

  /** Ends a read that a later one has replaced. */
  #reading = new AbortController();

  /** The number of documents that the node has read for the page and its total. */
  #rows = 0;

  /** @type {string | undefined} */
  #position;

  /**
   * @param {Frame} frame
   * @param {Page} page
   */
  constructor(frame, page) {
    this.#frame = frame;
    this.#page = page;
    this.#table = new DocumentTable(page);
  }

  async run() {
    const page = this.#page;
    const missing = page.moment === undefined ? undefined : new MissingDocuments(page, this.#table);
    this.#keepEarlierRows();
    const list = make('section', { class: 'panel list' },
      make('div', { class: 'bar' }, this.#total, this.#actions), this.#body, this.#footer);
    replace(this.#frame.content, missing?.element, this.#updates.offer, list, this.#updates.log.element);
    this.#frame.columns.onChoice = () => this.#showRows(this.#table.items);
    page.signal.addEventListener('abort', () => this.#reading.abort());

    await this.#load(() => missing?.compare());
    await this.#updates.follow(page, this.#position, { load: () => this.#load(), rows: () => this.#rows });
  }

  /** Shows a faded copy of the earlier query's rows until the new ones arrive, so that the page does not flicker. */
  #keepEarlierRows() {
    const earlier = this.#frame.content.querySelector('.documents');
    if (earlier) {
      this.#table.focusKey = earlier.querySelector(':focus')?.getAttribute('data-key');
      replace(this.#body, make('div', { class: 'scroll stale', inert: true }, earlier.cloneNode(true)));
    }
  }

  /** @param {() => unknown} [afterRows] */
  #load(afterRows) {
    return attempt(this.#body, async () => {
      this.#page.signal.throwIfAborted();
      this.#reading.abort();
      this.#reading = new AbortController();
      const { signal } = this.#reading;
      try {
        const { items, reader } = await this.#readRows(signal);
        afterRows?.();
        await attempt(this.#total, () => this.#showTotal(items, reader, signal));
      } catch (error) {
        this.#showRefusal(error);
      }
    });
  }

  /**
   * Offers an index if the list needs one, and throws any other error again.
   * @param {unknown} error
   */
  #showRefusal(error) {
    if (!(error instanceof Refusal)) {
      throw error;
    }

    [this.#total, this.#actions, this.#footer].forEach(part => replace(part));
    const offer = indexOffer(this.#page, error.problem, () => this.#load());
    if (!offer) {
      throw error;
    }

    this.#rows = Infinity;
    replace(this.#body, offer);
  }

  /**
   * Fills the page. A node ends a page early at the query's timeout, so the rows are shown as they are found.
   * @param {AbortSignal} signal
   */
  async #readRows(signal) {
    const { collection, query } = this.#page;
    const paging = [...query].filter(([name]) => ['sort', 'fields', 'cursor'].includes(name));
    const asked = new URLSearchParams([...selectionOf(query), ...paging]);
    const reader = new PageReader(pathTo(collection), asked, { signal });
    /** @type {Item[]} */
    const items = [];
    let hint;
    while (reader.mayContinue && items.length < PAGE_SIZE) {
      if (reader.pages) {
        replace(this.#total, busy(`Searching … ${documents(reader.rows)} read.`));
      }

      const found = await reader.read(PAGE_SIZE - items.length);
      items.push(...found.items);
      hint = found.hint;
      if (found.items.length) {
        learnMembers(collection, items);
        this.#showRows([...items]);
      }
    }

    if (!items.length) {
      if (allFiltersOf(query).length) {
        await loadMembers({ ...this.#page, signal }); // the next filter needs to know which fields have numbers
      }

      this.#table.show([], []);
      fill(this.#body, emptyList(this.#page, reader.isAtEnd, hint));
    }

    this.#rows = reader.rows;
    this.#position = reader.position;
    const offer = slowFilterOffer(this.#page, reader, () => this.#load());
    fill(this.#footer, costOf(reader, items.length), offer, pageLinks(this.#page, reader.next));
    return { items, reader };
  }

  /** @param {Item[]} items */
  #showRows(items) {
    this.#frame.columns.show(this.#page);
    if (items.length && !this.#table.element.isConnected) {
      replace(this.#body, this.#table.element);
    }

    this.#table.show(items, columnsOf(this.#page));
  }

  /**
   * @param {Item[]} items
   * @param {PageReader} reader
   * @param {AbortSignal} signal
   */
  async #showTotal(items, reader, signal) {
    const { collection, query, moment } = this.#page;
    const isWhole = reader.isAtEnd && !query.has('cursor');
    if (!isWhole && this.#total.querySelector('.busy')) {
      replace(this.#total, busy('Counting …'));
    }

    const { number, isExact, rows } = isWhole
      ? { number: items.length, isExact: true, rows: 0 }
      : await countDocuments(collection, selectionOf(query), signal);
    this.#rows += rows;

    const isFiltered = allFiltersOf(query).length > 0;
    const total = `${isExact ? '' : 'At least '}${documents(number)}`;
    const verb = number === 1 ? ' matches' : ' match';
    fill(this.#total, make('strong', {}, total), isFiltered && verb);

    const amount = `${count.format(number)}${isExact ? '' : '+'}`;
    const label = isFiltered ? `Delete ${amount} matching …` : `Delete all ${amount} …`;
    const attributes = { class: 'plain delete icon bin', 'data-key': 'delete' };
    const canDelete = number > 0 && moment === undefined;
    fill(this.#actions, canDelete && button(label, () => deleteMatching(this.#page), attributes));
  }
}

/**
 * @param {Page} page
 * @param {string | null} next
 */
function pageLinks(page, next) {
  const cursor = page.query.get('cursor');
  const first = without(page.query, () => false);
  if (next) {
    previousPages.set(next, linkWith(page, page.query));
  }

  const previous = previousPages.get(cursor);
  const following = next && linkWith(page, new URLSearchParams([...first, ['cursor', next]]));
  const links = [['First page', cursor && linkWith(page, first)], ['Previous', previous], ['Next', following]];
  return make('nav', { class: 'actions', 'aria-label': 'Pages of the list' },
    links.map(([name, href]) => href && make('a', { class: 'button', href, 'data-key': name }, name)));
}
