import { afterToJson, invalid, wellFormed } from './values.js';

/** In a URL, these names lead to other routes. Nodes refuse all other names that are not valid. */
const ROUTE_NAMES = [/^(\.{0,2}|_[a-z]*)$/, /^_(changes|indexes)$/i];

/**
 * Returns a document's id, or the name of a collection, an index or a lease, as a text.
 * @param {unknown} name
 * @param {string} subject
 */
export function nameText(name, subject) {
  const text = textOfName(name);
  if (text === undefined) {
    throw invalid(subject, name, 'Pass a string, or a number of up to 15 digits.');
  }

  if (ROUTE_NAMES.some(pattern => pattern.test(text))) {
    throw invalid(subject, text, "It must not be empty, '.', '..', or '_' with only lower-case letters after it.");
  }

  return wellFormed(text, subject);
}

/**
 * Returns an id as a string, or undefined if no document can have it.
 * @param {unknown} id
 */
export function possibleId(id) {
  const text = typeof id === 'string' ? id : nameText(id, 'An id');
  return /^[\w.~@:|+='-]{1,128}$/.test(text) && !ROUTE_NAMES.some(pattern => pattern.test(text)) ? text : undefined;
}

/**
 * Returns the path of a document.
 * @param {string} collectionPath
 * @param {unknown} id
 */
export function documentPath(collectionPath, id) {
  return `${collectionPath}/${encodeURIComponent(nameText(id, 'The id'))}`;
}

/**
 * Returns an id as the program has passed it, because programs compare the two. The types of results say string.
 * @param {unknown} id
 */
export function idOfResult(id) {
  return /** @type {string} */ (id);
}

/** Returns a new id or idempotency key. It begins with the time, because nodes find similar keys faster. */
export function createName() {
  return `${Date.now().toString(16)}-${crypto.getRandomValues(new Uint32Array(3)).join('-')}`;
}

/** @param {unknown} name */
function textOfName(name) {
  switch (typeof name) {
    case 'string':
    case 'bigint':
      return String(name);
    case 'number':
      return Math.abs(name) <= Number.MAX_SAFE_INTEGER ? String(name) : undefined;
    default: {
      // Classes for ids, such as MongoDB's ObjectId, are the same text in JSON as in a URL.
      const json = afterToJson(name);
      return typeof json === 'string' && json === name?.toString?.() ? json : undefined;
    }
  }
}
