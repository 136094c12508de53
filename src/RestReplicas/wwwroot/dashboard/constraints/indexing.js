// @ts-check
// Creates indexes, and waits for them.

import { asRefusal, call, JSON_BODY, pathTo } from '../data/api.js';
import { pause } from '../shared/dom.js';

/** @import { Page } from '../data/address.js' */

/**
 * @typedef {{ paths: string[], unique?: boolean, ignoreCase?: boolean, where?: string, filter?: object }} Definition
 */

/**
 * @typedef {object} IndexState
 * @property {string} name
 * @property {'building' | 'ready' | 'checking' | 'failed'} state
 * @property {number} progress from 0 to 1
 * @property {string} [hint] why the index may not do what was meant
 * @property {string[]} [ids] of documents that break a unique index
 */

/** @typedef {Definition & IndexState} Index */

export const INDEX_POLL = 500; // milliseconds

const MAX_NAME = 56;

/** @param {IndexState} index */
export const isInProgress = ({ state }) => state === 'building' || state === 'checking';

/** @param {IndexState} index */
export const percentOf = ({ progress }) => Math.floor(100 * progress);

/**
 * @param {Page} page
 * @returns {Promise<Index[]>}
 */
export async function readIndexes({ collection, signal }) {
  const response = await call(pathTo(collection, '_indexes'), { signal });
  return (await response.json()).indexes;
}

/**
 * Creates an index under a name that is free, so that it replaces no other one. The same definition keeps its name.
 * @param {Page} page
 * @param {Definition} definition
 * @returns {Promise<{ name: string }>}
 */
export async function createIndex(page, definition) {
  const indexes = await readIndexes(page);
  const same = indexes.find(index => keyOf(index) === keyOf(definition));
  const name = same?.name ?? freeName(definition, indexes);
  const body = bodyOf(same ?? definition);
  await call(pathTo(page.collection, '_indexes', name), { method: 'PUT', headers: JSON_BODY, body });
  return { name };
}

/**
 * Returns the same text for the same definition. A hyphen inside a path means the same with and without a backslash.
 * @param {Definition} definition
 */
const keyOf = definition => bodyOf({
  ...definition,
  paths: definition.paths.map(path => path.replace(/\\./gs, (escape, at) => escape === '\\-' && at ? '-' : escape)),
});

/** @param {Definition} definition */
function bodyOf({ paths, unique, ignoreCase, where, filter }) {
  const rule = Object.fromEntries(Object.entries({ unique, ignoreCase, where, filter }).filter(([, value]) => value));
  return JSON.stringify(paths.length === 1 ? { path: paths[0], ...rule } : { paths, ...rule });
}

/**
 * @param {Definition} definition
 * @param {Index[]} indexes
 */
function freeName({ paths, unique }, indexes) {
  const words = [unique ? 'unique' : 'by', ...paths.join(' ').match(/[A-Za-z0-9]+/g) ?? []];
  const stem = words.join('-').slice(0, MAX_NAME);
  const taken = new Set(indexes.map(({ name }) => name));
  let name = stem;
  for (let number = 2; taken.has(name); number++) {
    name = `${stem}-${number}`;
  }

  return name;
}

/**
 * Returns the index when it is ready, or has failed.
 * @param {Page} page
 * @param {string} name
 * @param {(percent: number) => void} showProgress
 */
export async function waitForIndex({ collection, signal }, name, showProgress) {
  for (;;) {
    /** @type {Index} */
    const index = await (await call(pathTo(collection, '_indexes', name), { signal })).json();
    if (!isInProgress(index)) {
      return index;
    }

    showProgress(percentOf(index));
    await pause(INDEX_POLL, signal);
  }
}

/**
 * @param {string} collection
 * @param {string} index
 * @returns {Promise<string[]>} none if the index cannot be read
 */
export async function pathsOfIndex(collection, index) {
  try {
    const response = await call(pathTo(collection, '_indexes', index));
    return (await response.json()).paths;
  } catch (error) {
    asRefusal(error);
    return [];
  }
}
