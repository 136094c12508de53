// Each function returns an operand of a filter as JSON text, or throws a TypeError.

import { jsonCopy } from '../arguments/json.js';
import { afterToJson, checkOrdered, invalid, isRecord, wellFormed } from '../arguments/values.js';

const JSON_TYPES = ['string', 'number', 'boolean', 'null', 'array', 'object'];

/**
 * @param {unknown} given
 * @param {string} subject
 */
export function valueText(given, subject) {
  const value = typeof given === 'bigint' ? given : afterToJson(given);
  if (value === undefined || value === null) {
    throw invalid(subject, value, 'Pass a value. To select the documents that have none, write isNull().');
  }

  if (typeof value === 'bigint') {
    return String(value);
  }

  if (value instanceof RegExp) {
    throw invalid(subject, value, `For a pattern, write matches(${value}).`);
  }

  const isScalar = typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  if (!isScalar && !Array.isArray(value) && !isRecord(value)) {
    throw invalid(subject, value, 'Pass a string, a finite number, a valid Date, true, false, an array or an object.');
  }

  return JSON.stringify(jsonCopy(value, subject));
}

/**
 * @param {unknown} given
 * @param {string} subject
 */
export function valueTexts(given, subject) {
  const isList = typeof given === 'object' && given !== null && Symbol.iterator in given;
  if (!isList || typeof Object(given).next === 'function') { // an iterator would be empty at its second use
    throw invalid(subject, given, 'Pass an array or a Set of values.');
  }

  const element = `An element of ${subject.replace(/^The/, 'the')}`;
  return Array.from(/** @type {Iterable<unknown>} */ (given), value => valueText(value, element));
}

/**
 * @param {unknown} given
 * @param {string} subject
 */
export function boundText(given, subject) {
  checkOrdered(given, subject);
  const text = valueText(given, subject);
  if (isContainerText(text)) {
    throw invalid(subject, given, 'Pass a number, a string, a Date, true or false.');
  }

  return text;
}

/**
 * @param {unknown} given
 * @param {string} subject
 */
export function stringText(given, subject) {
  if (typeof given !== 'string') {
    throw invalid(subject, given, 'Pass a string.');
  }

  return JSON.stringify(wellFormed(given, subject));
}

/**
 * @param {unknown} given
 * @param {string} subject
 */
export function lengthText(given, subject) {
  if (!Number.isSafeInteger(given) || Number(given) < 0) {
    throw invalid(subject, given, 'Pass a whole number, at least 0.');
  }

  return String(given);
}

/**
 * @param {unknown} given
 * @param {string} subject
 */
export function typeText(given, subject) {
  if (typeof given !== 'string' || !JSON_TYPES.includes(given)) {
    throw invalid(subject, given, `Pass one of these: ${JSON_TYPES.join(', ')}.`);
  }

  return JSON.stringify(given === 'boolean' ? 'bool' : given);
}

/**
 * Returns $regex and $options. A string is refused, because it may be a user's, which like() takes as text.
 * @param {unknown} given
 * @param {string} subject
 * @returns {Record<string, string>}
 */
export function patternOperators(given, subject) {
  if (Object.prototype.toString.call(given) !== '[object RegExp]') {
    throw invalid(subject, given, 'Pass a RegExp. For a part of a string, use like() or startsWith().');
  }

  const { source, flags, ignoreCase } = /** @type {RegExp} */ (given);
  if (/[^iug]/.test(flags)) {
    throw new TypeError(`${subject} has the flags '${flags}'. Nodes know only i, and always match as with u.`);
  }

  return { $regex: JSON.stringify(source), ...ignoreCase && { $options: '"i"' } };
}

/** @param {string} text JSON */
export function isContainerText(text) {
  return text.startsWith('{') || text.startsWith('[');
}
