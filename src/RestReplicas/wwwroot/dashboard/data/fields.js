// @ts-check
// The members (fields) that documents have, as far as this page has seen them.

import { make, visible } from '../shared/dom.js';
import { momentQuery } from './address.js';
import { PageReader, pathTo } from './api.js';

/** @import { Page } from './address.js' */
/** @import { Item } from './api.js' */

/**
 * @typedef {object} Member
 * @property {any} example the latest value that is not empty, or a number if there was one
 * @property {boolean} hasText whether a value was a text, or an array with one
 * @property {boolean} isInArray whether it is a field of an array's elements
 * @property {string} indexPath the path with [] after each array: lines[].sku
 */

const MAX_MEMBERS = 500;
const MAX_PATH = 256;
const SAMPLE_SIZE = 50;
const SAMPLED_ELEMENTS = 20;

/** @type {Map<string, Map<string, Member>>} */
const membersByCollection = new Map();

/** @type {Map<string, Item[]>} */
const samples = new Map();

/**
 * Escapes a member's name for a path.
 * @param {string} name
 */
export const pathOf = name => name.replace(/[\\.[\],-]/g, '\\$&');

/**
 * Removes the [] from a path. Filters in JSON look into arrays without them.
 * @param {string} path
 */
export const plainPath = path => path.replace(/(\\.)|\[\]/gs, '$1');

/**
 * Returns the names of the members on a path.
 * @param {string} path
 */
export const namesOf = path => (path.match(/(?:\\.|[^\\.])+/gs) ?? []).map(name => name.replace(/\\(.)/gs, '$1'));

/**
 * Whether the path leads to a member of the document itself, and not of an object in it.
 * @param {string} path
 */
export const isTop = path => /^(?:\\.|[^\\.])+$/s.test(path);

/**
 * Returns a path as people read it.
 * @param {string} path
 */
export const nameOf = path => path.replace(/\\(.)/gs, '$1');

/**
 * Whether requests can name the path.
 * @param {string} path
 */
export const isUsable = path => path.length <= MAX_PATH && /^(?:\\.|[^\\.])+(?:\.(?:\\.|[^\\.])+)*$/s.test(path)
  && !/\p{Cc}/u.test(path);

/**
 * Whether a value that was parsed is a number: those that JavaScript would round are objects.
 * @param {unknown} value
 * @returns {boolean}
 */
export const isNumber = value => typeof value === 'number' || Boolean(/** @type {any} */ (JSON).isRawJSON?.(value));

/**
 * @param {unknown} value
 * @returns {value is Record<string, any>}
 */
export function isObject(value) {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !isNumber(value);
}

/**
 * Returns a document without its member 'id' if that only repeats the document's id, as after many imports.
 * @param {Item} item
 */
export function withoutId({ id, document }) {
  const { id: repeated, ...rest } = document;
  return repeated === id ? rest : document;
}

/**
 * Returns the path and the value of each member of a document, and of the objects in it.
 * @param {Record<string, any>} document
 * @param {string} [prefix]
 * @returns {[string, any][]}
 */
function membersIn(document, prefix = '') {
  return Object.entries(document).flatMap(([name, value]) => {
    const path = prefix + pathOf(name);
    return [[path, value], ...isObject(value) ? membersIn(value, `${path}.`) : []];
  });
}

/**
 * Like membersIn, but without the objects whose members are returned.
 * @param {Record<string, any>} document
 */
export function valuesIn(document) {
  return membersIn(document).filter(([, value]) => !isObject(value) || !Object.keys(value).length);
}

/**
 * Returns the value at a path; undefined if there is none.
 * @param {Record<string, any>} document
 * @param {string} path
 */
export function valueAt(document, path) {
  /** @type {any} */
  let value = document;
  for (const name of namesOf(path)) {
    value = value && typeof value === 'object' && Object.hasOwn(value, name) ? value[name] : undefined;
  }

  return value;
}

/**
 * @param {string} collection
 * @returns {Map<string, Member>} by their paths
 */
export const knownMembers = collection => membersByCollection.get(collection) ?? new Map();

/**
 * Returns the path of the value that a column shows, for filters and sorts. An object is shown by its name.
 * @param {string} collection
 * @param {string} column
 */
export function shownPathOf(collection, column) {
  const example = knownMembers(collection).get(column)?.example;
  return isObject(example) && typeof example.name === 'string' ? `${column}.name` : column;
}

/**
 * Returns the documents that were read last.
 * @param {string} collection
 */
export const sampleOf = collection => samples.get(collection) ?? [];

/**
 * @param {string} collection
 * @param {Item[]} items
 */
export function learnMembers(collection, items) {
  if (!items.length) {
    return;
  }

  const known = knownMembers(collection);
  membersByCollection.set(collection, known);
  samples.set(collection, items);
  items.forEach(item => learnObject(known, withoutId(item), ''));
}

/**
 * Learns fields that the user has asked for, also if many others are known.
 * @param {string} collection
 * @param {Item} item
 * @param {string[]} paths
 */
export function learnFieldsOf(collection, { document }, paths) {
  const known = knownMembers(collection);
  membersByCollection.set(collection, known);
  /** @type {Map<string, Member>} */
  const found = new Map();
  const names = paths.map(path => namesOf(path)[0]);
  learnObject(found, Object.fromEntries(Object.entries(document).filter(([name]) => names.includes(name))), '');
  for (const [path, member] of found) {
    if ((known.get(path)?.example ?? null) === null) {
      known.set(path, member);
    }
  }
}

/**
 * @param {Map<string, Member>} known
 * @param {Record<string, any>} object a document, or an element of an array
 * @param {string} prefix the path to the element
 */
function learnObject(known, object, prefix) {
  for (const [indexPath, value] of membersIn(object, prefix)) {
    const path = plainPath(indexPath);
    const member = known.get(path) ?? { example: null, hasText: false, isInArray: prefix !== '', indexPath };
    const parts = [value].flat();
    member.hasText ||= parts.some(part => typeof part === 'string');
    if (parts.some(part => part !== null && part !== '') && !isNumber(member.example)) {
      member.example = value;
    }

    if (known.size < MAX_MEMBERS) {
      known.set(path, member);
    }

    if (Array.isArray(value)) {
      member.indexPath = `${indexPath}[]`;
      const elements = value.slice(0, SAMPLED_ELEMENTS).filter(isObject);
      elements.forEach(element => learnObject(known, element, `${indexPath}[].`));
    }
  }
}

/**
 * Reads some documents of the collection, unless some are known.
 * @param {Page} page
 */
export async function loadMembers(page) {
  if (!samples.has(page.collection)) {
    const reader = new PageReader(pathTo(page.collection), momentQuery(page), { signal: page.signal });
    learnMembers(page.collection, (await reader.read(SAMPLE_SIZE)).items);
  }
}

/**
 * Returns the options of a datalist that suggests paths.
 * @param {string} collection
 * @param {'filter' | 'index'} purpose
 */
export function memberOptions(collection, purpose) {
  const paths = [...knownMembers(collection)]
    .filter(([path]) => isUsable(path) && path === visible(path))
    .map(([path, { indexPath }]) => nameOf(purpose === 'index' ? indexPath : path));
  return [...paths, '.id', '.updatedAt', '.updatedBy'].map(value => make('option', { value }));
}
