// Whether a request has a value unchanged, for arguments.test.mjs.
import { Booking } from './values.mjs';

/** @import { Sent } from '../support/stubs.mjs' */
/** @typedef {(value: any, sent: Sent) => boolean} Arrives Whether the request has the value. */

/**
 * Whether parsed JSON is the value: with toJSON applied and undefined members left out, but nothing else changed.
 * @param {any} given
 * @param {any} parsed
 * @returns {boolean}
 */
export function isSameJson(given, parsed) {
  if (given instanceof Date) {
    return given.getTime() === Date.parse(parsed);
  }

  const value = typeof given?.toJSON === 'function' ? given.toJSON() : given;
  if (Array.isArray(value)) {
    return Array.isArray(parsed) && parsed.length === value.length && parsed.every((v, i) => isSameJson(value[i], v));
  }

  if (!isPlain(value)) {
    return typeof value === 'bigint' ? Number(value) === parsed : value === parsed;
  }

  const names = Object.keys(value).filter(name => value[name] !== undefined);
  return isPlain(parsed)
    && String(names) === String(Object.keys(parsed))
    && names.every(name => isSameJson(value[name], parsed[name]));
}

/** @param {any} value */
export function isPlain(value) {
  const prototypes = [null, Object.prototype, Booking.prototype];
  return typeof value === 'object' && value !== null && prototypes.includes(Object.getPrototypeOf(value));
}

/**
 * Whether a text in a URL or a header stands for the value.
 * @param {any} given
 * @param {string | null} text
 */
export function isText(given, text) {
  if (given instanceof Date) {
    return given.getTime() === Date.parse(text ?? '');
  }

  const value = typeof given?.toJSON === 'function' ? given.toJSON() : given;
  const isScalar = value === null || ['string', 'boolean', 'bigint'].includes(typeof value) || Number.isFinite(value);
  return isScalar && String(value) === text;
}

/** @type {Arrives} */
export function isBody(value, sent) {
  return isSameJson(value, bodyOf(sent));
}

/** @type {Arrives} */
export function isFilter(value, { url }) {
  const [text, ...more] = url.searchParams.getAll('n');
  const only = Array.isArray(value) && value.length === 1 ? value[0] : value;
  return Boolean(text) && more.length === 0 && isFilterText(only, text);
}

/**
 * @param {number} index
 * @returns {Arrives}
 */
export function isSegment(index) {
  return (value, { url }) => ['string', 'number', 'bigint'].includes(typeof value)
    && isText(value, decodeURIComponent(url.pathname.split('/')[index]));
}

/**
 * Whether a node reads a filter's text as the value.
 * @param {unknown} value
 * @param {string} text
 */
export function isFilterText(value, text) {
  const unquoted = text.startsWith('"') ? JSON.parse(text) : text;
  return isText(value, unquoted);
}

/** @param {Sent} sent */
export function bodyOf({ body = '' }) {
  return JSON.parse(body);
}
