// @ts-check
// Asks a node how many stored documents would not fit a schema.

import { call, IN_PARTS, JSON_BODY, LIST_TIMES, pathTo, QUERY_TIMEOUT } from '../data/api.js';
import { linkInNewTab } from '../data/parts.js';
import { count, documents } from '../data/formatting.js';
import { placeOf } from '../documents/mistakes.js';
import { make } from '../shared/dom.js';
import { namesInPointer } from './schemas.js';

/** @typedef {{ id: string, errors: { pointer: string, detail: string }[] }} Example */

/**
 * @typedef {object} Misfits
 * @property {number} checked
 * @property {number} number
 * @property {Example[]} examples
 * @property {string} [hint] about the schema itself
 */

const MAX_EXAMPLES = 8;

/**
 * @param {string} collection
 * @param {string} schema as JSON, so that its numbers keep their digits
 * @param {AbortSignal} signal
 * @param {(misfits: Misfits) => void} showProgress
 */
export async function findMisfits(collection, schema, signal, showProgress) {
  const options = { method: 'POST', headers: { ...JSON_BODY, ...IN_PARTS }, signal, ...LIST_TIMES };
  /** @type {Misfits} */
  const misfits = { checked: 0, number: 0, examples: [] };
  /** @type {string | null} */
  let cursor = null;
  do {
    showProgress(misfits);
    const body = `{"schema":${schema},"cursor":${JSON.stringify(cursor)}}`;
    const response = await call(`${pathTo(collection, '_validate')}?timeout=${QUERY_TIMEOUT}`, { ...options, body });
    const page = await response.json();
    signal.throwIfAborted();
    misfits.checked += page.checked;
    misfits.number += page.invalid;
    misfits.examples = [...misfits.examples, ...page.examples].slice(0, MAX_EXAMPLES);
    misfits.hint ??= page.hint;
    cursor = page.next;
  } while (cursor);

  return misfits;
}

/** @param {Misfits} misfits */
export function verdictOn({ checked, number }) {
  return number
    ? `${count.format(number)} of ${documents(checked)} would not fit.`
    : `All stored documents fit (${count.format(checked)}).`;
}

/** @param {Example} example */
function reasonOf({ errors: [{ pointer, detail }] }) {
  const place = placeOf({ names: namesInPointer(pointer) });
  return `${place && `, ${place}`}: ${detail}`;
}

/**
 * @param {string} collection
 * @param {Misfits} misfits
 */
export function misfitReport(collection, misfits) {
  const { number, examples, hint } = misfits;
  const lines = examples.map(example => make('li', {}, linkInNewTab(collection, example.id), reasonOf(example)));
  return make('div', { class: number || hint ? 'warning' : 'success' },
    make('h3', {}, verdictOn(misfits)),
    hint && make('p', {}, hint),
    make('ul', {}, lines, number > lines.length && make('li', {}, `And ${count.format(number - lines.length)} more.`)));
}
