// Each check returns the value of an option as it is sent, or throws a TypeError.

import { afterToJson, invalid, isRecord, wellFormed } from './values.js';

/** @typedef {(value: unknown, subject: string) => unknown} Check */

/**
 * @param {number} least
 * @returns {Check}
 */
export function milliseconds(least) {
  return (value, subject) => {
    const number = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value; // from the environment
    if (typeof number !== 'number' || !(number >= least)) {
      throw invalid(subject, value, `Pass a number of milliseconds, at least ${least}.`);
    }

    return number;
  };
}

/**
 * @param {unknown[]} values
 * @returns {Check}
 */
export function among(...values) {
  return (value, subject) => {
    if (!values.includes(value)) {
      throw invalid(subject, value, `Pass one of these: ${values.join(', ')}.`);
    }

    return value;
  };
}

/**
 * Returns a check that takes null for "not given".
 * @param {Check} check
 * @returns {Check}
 */
export function orNull(check) {
  return (value, subject) => value === null ? undefined : check(value, subject);
}

/**
 * @param {unknown} value
 * @param {string} subject
 */
export function checkText(value, subject) {
  if (typeof value !== 'string' || value === '') {
    throw invalid(subject, value, 'Pass a string that is not empty.');
  }

  return wellFormed(value, subject);
}

/**
 * A version, which is also a position in the log. Not a number, because 7.10 and 7.1 are different versions.
 * @param {unknown} value
 * @param {string} subject
 */
export function checkVersion(value, subject) {
  if (typeof value !== 'string' || !/^(\*|\d[\w.-]*)$/.test(value)) {
    throw invalid(subject, value, "Pass a version as the store has returned it, such as '7.48213'.");
  }

  return value;
}

/**
 * A moment: a Date, a text, or Unix time.
 * @param {unknown} value
 * @param {string} subject
 */
export function checkMoment(value, subject) {
  const moment = afterToJson(value);
  if (Number.isFinite(moment)) {
    return String(moment);
  }

  if (typeof moment !== 'string' || moment === '') {
    throw invalid(subject, value, "Pass a Date, or a string such as '2026-12-22T18:27Z'.");
  }

  return wellFormed(moment, subject);
}

/** @type {Check} */
export function checkExpiry(value, subject) {
  const expiry = afterToJson(value);
  if (typeof expiry !== 'string' || expiry === '') {
    throw invalid(subject, value, "Pass a Date, or a duration with its unit: '90s', '15m', '12h' or '30d'.");
  }

  return wellFormed(expiry, subject);
}

/**
 * Paths of members, in an array or separated by commas.
 * @param {unknown} value
 * @param {string} subject
 */
export function checkPaths(value, subject) {
  if (!Array.isArray(value)) {
    return checkText(value, subject);
  }

  if (value.length === 0) {
    throw invalid(subject, value, 'Pass at least one path, or undefined.');
  }

  return Array.from(value, path => checkText(path, `${subject}'s path`)).join(',');
}

/** @type {Check} */
export function checkCount(value, subject) {
  if ((typeof value !== 'number' && typeof value !== 'string') || !/^\d+$/.test(String(value))) {
    throw invalid(subject, value, 'Pass a whole number, at least 0.');
  }

  return String(value);
}

/** @type {Check} */
export function checkIdempotencyKey(value, subject) {
  const key = Number.isSafeInteger(value) || typeof value === 'bigint' ? String(value) : value;
  if (typeof key !== 'string' || !/^[!-~]{1,255}$/.test(key)) {
    throw invalid(subject, value, 'Pass 1 to 255 visible ASCII characters; encodeURIComponent converts other strings.');
  }

  return key;
}

/**
 * The messages never contain the key. Returns undefined for an empty one.
 * @param {unknown} value
 */
export function checkApiKey(value) {
  if (value === undefined || value === null) {
    return undefined;
  }

  if (typeof value !== 'string') {
    throw new TypeError('The apiKey is not a string. If it comes from a file, read the file as UTF-8.');
  }

  const key = value.trim(); // files end with a line break
  if (/[^ -~]/.test(key)) {
    throw new TypeError('The apiKey contains a character that is not ASCII, or an invisible one. Copy it again.');
  }

  return key || undefined;
}

/** @type {Check} */
export function checkActor(value, subject) {
  return Number.isSafeInteger(value) ? String(value) : checkText(value, subject);
}

/** @type {Check} */
export function checkSignal(value, subject) {
  const { aborted, addEventListener } = Object(value); // no instanceof: frames and test runners have their own class
  if (typeof aborted !== 'boolean' || typeof addEventListener !== 'function') {
    throw invalid(subject, value, 'Pass an AbortSignal, such as the signal of an AbortController.');
  }

  return value;
}

/** @type {Check} */
export function checkFunction(value, subject) {
  if (typeof value !== 'function') {
    throw invalid(subject, value, 'Pass a function.');
  }

  return value;
}

/** @type {Check} */
export function checkMethod(value, subject) {
  if (typeof value !== 'string' || !/^(GET|HEAD|OPTIONS|PUT|POST|PATCH|DELETE)$/i.test(value)) {
    throw invalid(subject, value, 'Pass GET, HEAD, OPTIONS, PUT, POST, PATCH or DELETE.');
  }

  return value.toUpperCase();
}

/** @type {Check} */
export function checkHeaders(value, subject) {
  if (!isRecord(value) && !Array.isArray(value) && !(value instanceof Headers)) {
    throw invalid(subject, value, 'Pass an object, or Headers.');
  }

  const headers = new Headers();
  for (const [name, given] of isRecord(value) ? Object.entries(value) : value) {
    const text = Number.isFinite(given) ? String(given).trim() : given;
    if (typeof text !== 'string' || /[^\t -~]/.test(text.trim())) {
      throw new TypeError(`The value of the header '${String(name)}' is not a string of visible ASCII characters.`);
    }

    headers.append(name, text);
  }

  return Object.fromEntries(headers);
}

/** @type {Check} */
export function checkBody(value, subject) {
  if (typeof value === 'string') {
    return wellFormed(value, subject);
  }

  if (ArrayBuffer.isView(value)) {
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  }

  if (value instanceof ArrayBuffer) {
    return new Uint8Array(value);
  }

  if (!(value instanceof Blob)) {
    throw invalid(subject, value, 'Pass a string, as from JSON.stringify, or bytes.');
  }

  return value;
}
