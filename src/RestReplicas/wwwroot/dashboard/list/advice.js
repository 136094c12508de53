// @ts-check
// Offers to create the index that a list needs.

import { knownMembers, nameOf } from '../data/fields.js';
import { attempt, busy } from '../data/parts.js';
import { filtersOf, matchesAny, pathsIn } from '../data/query.js';
import { createIndex, waitForIndex } from '../constraints/indexing.js';
import { button, make, replace } from '../shared/dom.js';

/** @import { Page } from '../data/address.js' */
/** @import { PageReader, Problem } from '../data/api.js' */

/** A filter is slow if the node reads this many documents for a page. */
const SLOW_ROWS = 20_000;

const SERVED_OPERATORS = ['eq', 'in', 'gt', 'gte', 'lt', 'lte', 'prefix'];

/**
 * Returns the offer for a sort that the node has refused; undefined if no index would help. The node's advice names
 * the paths.
 * @param {Page} page
 * @param {Problem} problem
 * @param {() => unknown} reload
 */
export function indexOffer(page, { type, detail }, reload) {
  if (!type?.endsWith('needs-index')) {
    return undefined;
  }

  const element = make('div', { class: 'empty', role: 'status' });
  const [, building] = /The index '(.+?)' will serve/.exec(detail) ?? [];
  if (building) {
    build(element, page, async () => ({ name: building }), reload);
    return element;
  }

  const [, body] = / the body (\{.*\}) makes/s.exec(detail) ?? [];
  if (!body) {
    return undefined;
  }

  const { path, paths = [path] } = JSON.parse(body);
  const create = () => build(element, page, () => createIndex(page, { paths }), reload);
  const fields = nameOf(paths.join(', '));
  replace(element,
    make('h3', {}, 'This list needs an index.'),
    make('p', {}, 'There are too many documents to sort them without one. Nobody has to wait while it is created.'),
    make('p', { class: 'actions' }, button(`Create an index on ${fields}`, create, { class: 'main' })));
  return element;
}

/**
 * Returns the offer for a filter that made the node read many documents; undefined if there is none.
 * @param {Page} page
 * @param {PageReader} reader
 * @param {() => unknown} reload
 */
export function slowFilterOffer(page, reader, reload) {
  const filter = filtersOf(page.query).find(({ path, operator }) =>
    SERVED_OPERATORS.includes(operator) && !path.startsWith('.') && pathsIn(path).length === 1);
  if (!filter || matchesAny(page.query) || reader.rows < SLOW_ROWS || reader.usesIndex || page.moment !== undefined) {
    return undefined;
  }

  const element = make('div', { role: 'status' });
  const path = knownMembers(page.collection).get(filter.path)?.indexPath ?? filter.path;
  const create = () => build(element, page, () => createIndex(page, { paths: [path] }), reload);
  replace(element, button(`Speed this up with an index on ${nameOf(filter.path)}`, create));
  return element;
}

/**
 * Shows the progress of an index, and reads the list again as soon as the index is complete.
 * @param {HTMLElement} element
 * @param {Page} page
 * @param {() => Promise<{ name: string }>} begin
 * @param {() => unknown} reload
 */
function build(element, page, begin, reload) {
  return attempt(element, async () => {
    replace(element, busy('Creating the index …'));
    const { name } = await begin();
    await waitForIndex(page, name, percent => replace(element, busy(`Creating the index … ${percent} %`)));
    await reload();
  });
}
