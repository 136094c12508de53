// @ts-check
// Explains why a unique index has failed.

import { asRefusal, find, pathTo } from '../data/api.js';
import { isObject, nameOf, namesOf, plainPath } from '../data/fields.js';
import { shorten, textOf } from '../data/formatting.js';
import { parse } from '../data/json.js';
import { linkInNewTab } from '../data/parts.js';
import { make } from '../shared/dom.js';

/** @import { Index } from './indexing.js' */

const MAX_VALUE_LENGTH = 100;

/**
 * Names the documents that break the index, with their common value.
 * @param {string} collection
 * @param {Index} index
 */
export async function explainFailure(collection, index) {
  const { ids = [], paths } = index;
  const links = ids.flatMap(id => [' and ', linkInNewTab(collection, id)]).slice(1);
  if (ids.length < 2) {
    return make('p', {}, 'Not enforced. ', links, ids.length > 0 && ' has too many values.');
  }

  const documents = await Promise.all(ids.map(id => read(collection, id)));
  const values = paths.map(path => commonValue(documents, path, index));
  const named = paths.map((path, at) => `${nameOf(path)} “${shorten(values[at] ?? '', MAX_VALUE_LENGTH)}”`);
  const fact = values.includes(undefined) ? ' had the same value.' : ` both have ${named.join(' and ')}.`;
  return make('p', {}, 'Not enforced. ', links, fact, ' Correct one of them, and check again. There may be more.');
}

/**
 * Returns undefined for a document that is gone, or cannot be read now.
 * @param {string} collection
 * @param {string} id
 */
async function read(collection, id) {
  try {
    const response = await find(pathTo(collection, id));
    return response && parse(await response.text());
  } catch (error) {
    asRefusal(error);
    return undefined;
  }
}

/**
 * @param {unknown[]} documents
 * @param {string} path
 * @param {Index} index
 */
function commonValue(documents, path, { ignoreCase }) {
  /** @param {string} text */
  const keyOf = text => ignoreCase ? text.toLowerCase() : text;
  const [first, second] = documents.map(document => valuesAt(document, namesOf(plainPath(path))).map(textOf));
  return first.find(value => second.map(keyOf).includes(keyOf(value)));
}

/**
 * Returns the values at a path, also in arrays.
 * @param {unknown} value
 * @param {string[]} names
 * @returns {unknown[]}
 */
function valuesAt(value, [name, ...rest]) {
  return [value ?? []].flat().flatMap(part => {
    if (name === undefined) {
      return [part];
    }

    return isObject(part) && Object.hasOwn(part, name) ? valuesAt(part[name], rest) : [];
  });
}
