// The numbers of JSON that a number of JavaScript would change.

import { Decimal } from './decimals.js';

/** @typedef {(this: any, name: string, value: any, context?: { source?: string }) => unknown} Reviver */

/**
 * Matches every JSON text that has an integer of 16 digits or more. A reviver is slow, so other texts get none. The
 * digits are spelled out and come first, because V8 can then skip most characters.
 */
const LONG_INTEGER = /\d\d\d\d\d\d\d\d\d\d\d\d\d\d\d\d(?<=[\s:,[-]\d{16})/;

/** @type {{ rawJSON?(text: string): object, isRawJSON?(value: unknown): boolean }} */
const sourceAccess = Object(JSON);

/**
 * Parses JSON. An integer beyond those that numbers tell apart becomes a BigInt, whatever its last digits are.
 * @param {string} text
 */
export function parseJson(text) {
  return LONG_INTEGER.test(text) ? JSON.parse(text, reviveLongInteger) : JSON.parse(text);
}

/** @type {Reviver} */
export function reviveLongInteger(_, value, context) {
  const isLong = typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return isLong ? parseNumber(sourceOf(context)) : value;
}

/** @param {string} text a number of JSON */
export function parseNumber(text) {
  return /^-?\d+$/.test(text) && !Number.isSafeInteger(Number(text)) ? BigInt(text) : Number(text);
}

/**
 * Whether JavaScript would write another value for a number that it has read.
 * @param {string} text a number of JSON
 */
export function isRounded(text) {
  const number = Number(text);
  if (number === 0 || !Number.isFinite(number)) {
    return /^[^e]*[1-9]/i.test(text);
  }

  return String(number) !== text && !Decimal.parse(text).equals(Decimal.parse(String(number)));
}

/**
 * Returns the text of the value that a reviver has got.
 * @param {{ source?: string } | undefined} context
 */
export function sourceOf(context) {
  return context?.source ?? refuseOldRuntime();
}

/**
 * Returns what JSON.stringify writes as these digits.
 * @param {string} digits
 */
export function rawNumber(digits) {
  return sourceAccess.rawJSON?.(digits) ?? refuseOldRuntime();
}

/**
 * @param {unknown} value
 * @returns {value is { rawJSON: string }}
 */
export function isRaw(value) {
  return sourceAccess.isRawJSON?.(value) === true;
}

/**
 * Like JSON.stringify, but writes a BigInt.
 * @param {unknown} value
 */
export function stringifyJson(value) {
  return JSON.stringify(value, (_, part) => typeof part === 'bigint' ? rawNumber(String(part)) : part);
}

/** @returns {never} */
function refuseOldRuntime() {
  throw new RangeError('This runtime would round a long number. Use Node.js 26, or a browser that has JSON.rawJSON.');
}
