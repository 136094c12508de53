// @ts-check
// The addresses of pages: #/data/{collection}/{id}?{query}. Filters are written as in the API's URLs.

import { namesIn } from '../shared/names.js';

/**
 * What a view is asked to show.
 * @typedef {object} Page
 * @property {string} collection empty if the page is not about one
 * @property {string} id of a document, or the name of a tab; otherwise empty
 * @property {URLSearchParams} query
 * @property {string | undefined} moment the time whose documents are shown; undefined for the present
 * @property {AbortSignal} signal aborts when the user leaves
 */

/** @typedef {'overview' | 'list' | 'sums' | 'schema' | 'indexes' | 'document' | 'new'} View */

/**
 * No document can have these ids.
 * @type {Map<string | undefined, View>}
 */
const TABS = new Map([['_sums', 'sums'], ['_schema', 'schema'], ['_indexes', 'indexes']]);

const VIEWS_OF_THE_PAST = ['overview', 'list', 'sums', 'document'];

/** @param {string} hash */
export function readAddress(hash) {
  const [path, text] = hash.slice(1).split(/\?(.*)/s);
  const [, section, ...segments] = path.split('/');
  const query = new URLSearchParams(text);
  const { view, collection = '', id = '' } = findView(section, segments.filter(Boolean));
  const moment = VIEWS_OF_THE_PAST.includes(view) ? query.get('.at') ?? undefined : undefined;
  return { view, collection, id, query, moment };
}

/**
 * @param {string | undefined} section
 * @param {string[]} segments
 * @returns {{ view: View | 'cluster' | 'nowhere', collection?: string, id?: string }}
 */
function findView(section, segments) {
  if (section !== 'data') {
    return { view: section === 'new' ? 'new' : 'cluster' };
  }

  const tab = segments.length === 2 ? TABS.get(segments[1]) : undefined;
  const names = namesIn(tab ? [segments[0]] : segments);
  if (!names) {
    return { view: 'nowhere' };
  }

  const [collection, id] = names;
  if (tab) {
    return { view: tab, collection, id: segments[1] };
  }

  if (id) {
    return { view: 'document', collection, id };
  }

  return { view: collection ? 'list' : 'overview', collection };
}

/**
 * @param {string[]} names none, a collection, or a collection and an id or a tab
 * @param {URLSearchParams} [query]
 */
export function linkTo(names, query) {
  const path = ['#/data', ...names.filter(Boolean).map(encodeURIComponent)].join('/');
  return query?.size ? `${path}?${query}` : path;
}

/**
 * Returns the address of the same view with another query.
 * @param {Page} page
 * @param {URLSearchParams} query
 */
export const linkWith = (page, query) => linkTo([page.collection, page.id], query);

/**
 * Returns a query that keeps the time of the page, and nothing else.
 * @param {{ moment?: string }} page
 */
export const momentQuery = ({ moment }) => new URLSearchParams(moment === undefined ? {} : { '.at': moment });
