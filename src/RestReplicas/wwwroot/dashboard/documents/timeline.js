// @ts-check
// The history of a document: who changed what, from each version to the next one.

import { asRefusal, PageReader, pathTo } from '../data/api.js';
import { coloured, indent } from '../data/json.js';
import { nameOf, valueAt, valuesIn } from '../data/fields.js';
import { attempt } from '../data/parts.js';
import { authorOf, count, exactTime, shorten, textOf } from '../data/formatting.js';
import { button, make, replace } from '../shared/dom.js';
import { isTable } from '../values/display.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item, Stored } from '../data/api.js' */
/** @import { Content } from '../shared/dom.js' */

/** @typedef {Omit<Item, 'id'> & { until: string | null, deletedBy?: string }} Version */

const PAGE_SIZE = 20;
const MAX_CHANGES = 30;
const MAX_VALUE_LENGTH = 300;

/** The number of characters that are shown before the first difference in a long value. */
const CONTEXT = 40;

export class Timeline {
  #page;
  #use;
  #list = make('ol', { class: 'timeline' });
  #more = make('div');
  element = make('section', { class: 'panel', hidden: true }, make('h3', {}, 'History'), this.#list, this.#more);

  /**
   * The version of the document whose history is shown: undefined if there is no document, null before the first read.
   * @type {string | undefined | null}
   */
  #shownFor = null;

  /**
   * @param {Page} page
   * @param {(earlier: Stored) => void} use opens the editor with an earlier version
   */
  constructor(page, use) {
    this.#page = page;
    this.#use = use;
  }

  /** @param {string | undefined} version of the document; undefined if there is none */
  async update(version) {
    const { collection, id, moment, signal } = this.#page;
    if (moment !== undefined || version === this.#shownFor) {
      return;
    }

    this.#shownFor = version;
    const reader = new PageReader(pathTo(collection, id, '_versions'), new URLSearchParams(), { signal });
    try {
      await this.#readMore(reader, [], version);
    } catch (error) {
      const isTemporary = asRefusal(error).status >= 429;
      this.#shownFor = isTemporary ? null : version;
    }
  }

  /**
   * @param {PageReader} reader
   * @param {Version[]} known the newest first
   * @param {string | undefined} current
   */
  async #readMore(reader, known, current) {
    /** @type {Version[]} */
    const versions = [...known, ...(await reader.read(PAGE_SIZE)).items];
    if (current !== this.#shownFor) {
      return;
    }

    // The oldest version of a page is compared when the next page has been read.
    const comparable = reader.isAtEnd ? versions : versions.slice(0, -1);
    replace(this.#list, comparable.flatMap((version, index) => [
      endOf(version, versions[index - 1]),
      this.#entry(version, versions[index + 1]),
    ]));
    const more = () => attempt(this.#more, () => this.#readMore(reader, versions, current));
    replace(this.#more, !reader.isAtEnd && button('Show earlier versions', more, { 'data-key': 'more' }));
    this.element.hidden = !versions.length;
  }

  /**
   * @param {Version} version
   * @param {Version | undefined} previous
   */
  #entry(version, previous) {
    const text = JSON.stringify(version.document);
    const json = make('pre', { class: 'json' });
    const whole = make('details', { toggle: () => replace(json, coloured(indent(text))) },
      make('summary', {}, 'Whole document'), json);
    const canUse = version.until !== null && 'rawJSON' in JSON; // without rawJSON, long numbers would be rounded
    const use = () => this.#use({ text, expires: version.expiresAt });
    let what = 'First stored version';
    const isRestored = previous !== undefined && isRestoredBy(previous, version);
    if (isRestored) {
      what = 'Restored';
    } else if (previous) {
      what = previous.deletedBy ? 'Created again' : 'Changed';
    }

    return entryOf({ what, time: version.updatedAt, author: version.updatedBy, isCurrent: version.until === null },
      previous && !isRestored && changesBetween(previous, version),
      make('div', { class: 'more' }, whole, canUse && button('Use this version …', use, { class: 'word' })));
  }
}

/**
 * Whether a document was gone for a while, and has come back as it was.
 * @param {Version} version
 * @param {Version} next
 */
function isRestoredBy({ until, deletedBy, document }, next) {
  const wasGone = deletedBy !== undefined || until !== next.updatedAt;
  return wasGone && JSON.stringify(document) === JSON.stringify(next.document);
}

/**
 * Returns the entry for the end of a version, unless the next version has replaced it directly.
 * @param {Version} version
 * @param {Version | undefined} next
 */
function endOf(version, next) {
  const { until, deletedBy, expiresAt } = version;
  if (until === null || (until === next?.updatedAt && !deletedBy)) {
    return undefined;
  }

  const isDeleted = deletedBy || !next || isRestoredBy(version, next);
  let what = isDeleted ? 'Deleted' : 'Deleted, or changed to a version that was not kept';
  if (expiresAt && expiresAt <= until) {
    what = 'Expired';
  }

  return entryOf({ what, time: until, author: deletedBy, isEnd: true });
}

/**
 * @param {{ what: string, time: string, author?: string, isCurrent?: boolean, isEnd?: boolean }} event
 * @param {Content[]} content
 */
function entryOf({ what, time, author, isCurrent, isEnd }, ...content) {
  return make('li', { class: isEnd ? 'end' : isCurrent && 'current' },
    make('p', {},
      make('strong', {}, what, author && ` by ${authorOf(author)}`),
      ' ',
      make('time', { datetime: time }, exactTime(time)),
      isCurrent && make('span', { class: 'badge good' }, 'current')),
    ...content);
}

/**
 * @param {Version} earlier
 * @param {Version} later
 */
function changesBetween(earlier, later) {
  const before = valuesOf(earlier, later);
  const after = valuesOf(later, earlier);
  const paths = [...new Set([...after.keys(), ...before.keys()])]
    .filter(path => JSON.stringify(before.get(path)) !== JSON.stringify(after.get(path)));
  if (!paths.length) {
    return make('p', { class: 'quiet' }, 'The values stayed the same.');
  }

  const lines = paths.slice(0, MAX_CHANGES).map(path => changeOf(nameOf(path), before.get(path), after.get(path)));
  const rest = paths.length - MAX_CHANGES;
  return make('ul', { class: 'changes' }, lines, rest > 0 && make('li', {}, `And ${count.format(rest)} more.`));
}

/**
 * @param {Version} version
 * @param {Version} other with which it is compared
 */
function valuesOf({ document, expiresAt }, other) {
  const cells = valuesIn(document).flatMap(([path, value]) => cellsOf(path, value, valueAt(other.document, path)));
  const values = new Map(cells);
  return expiresAt ? values.set('.expiresAt', exactTime(expiresAt)) : values;
}

/**
 * Splits an array of objects into their fields, so that a change shows as "lines 2 price".
 * @param {string} path
 * @param {unknown} value
 * @param {unknown} other the value in the other version
 * @returns {[string, unknown][]}
 */
function cellsOf(path, value, other) {
  if (!isTable(value) || value.some(line => !Object.keys(line).length)) {
    return [[path, value]];
  }

  // Lines that have only moved up or down, because others were added or removed, are left out.
  const others = isTable(other) && other.length !== value.length ? other : [];
  const unmatched = Map.groupBy(others, textOf);
  return value.flatMap((line, index) => unmatched.get(textOf(line))?.pop()
    ? []
    : valuesIn(line).flatMap(([inner, cell]) => cellsOf(`${path} ${index + 1} ${inner}`, cell, undefined)));
}

/**
 * @param {string} name
 * @param {unknown} before undefined if the member was added
 * @param {unknown} after undefined if it was removed
 */
function changeOf(name, before, after) {
  const looksAlike = textOf(before) === textOf(after); // such as 12 and "12"
  /** @param {unknown} value */
  const whole = value => looksAlike || value === '' ? JSON.stringify(value) ?? '' : textOf(value);
  const start = startOfExcerpt(whole(before), whole(after));
  /** @param {unknown} value */
  const show = value => (start > 0 ? '…' : '') + shorten(whole(value).slice(start), MAX_VALUE_LENGTH);
  return make('li', {},
    make('span', { class: 'quiet' }, name),
    ' ',
    make('span', {},
      before !== undefined && make('del', {}, show(before)),
      before !== undefined && after !== undefined && ' → ',
      after !== undefined && make('ins', {}, show(after))));
}

/**
 * Returns 0, unless the first difference would be cut off.
 * @param {string} before
 * @param {string} after
 */
function startOfExcerpt(before, after) {
  let same = 0;
  while (same < before.length && before[same] === after[same]) {
    same++;
  }

  const start = same > MAX_VALUE_LENGTH - CONTEXT ? same - CONTEXT : 0;
  return before.slice(0, start).isWellFormed() ? start : start - 1;
}
