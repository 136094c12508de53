import { isRaw, rawNumber } from '../shared/numbers.js';
import { checkMergePatch } from './patches.js';
import { afterToJson, invalid, isRecord, wellFormed } from './values.js';

/** @typedef {(number: number | bigint, holder: object | undefined, path: Path) => unknown} NumberCopier */
/** @typedef {(string | number)[]} Path */

/** Deeper than any document that a node accepts. A value that contains itself gets this deep. */
const MAX_DEPTH = 1_024;

const FIELD_ADVICE = 'JSON cannot store that: use a finite number, a string, null, an array or a plain object.';

/**
 * Returns a document as JSON text. A text is sent unchanged, because it may have more digits than a number.
 * @param {unknown} document
 * @param {string} [subject]
 */
export function documentText(document, subject = 'The document') {
  const content = contentOf(document, subject);
  if (!isRecord(content) || isRaw(content)) {
    throw invalid(subject, document, 'Pass a plain object, or its JSON text.');
  }

  return typeof document === 'string' ? document : JSON.stringify(content);
}

/**
 * Returns a merge patch or a JSON Patch as JSON text.
 * @param {unknown} patch
 */
export function patchText(patch) {
  const content = contentOf(patch, 'The patch');
  if (typeof content !== 'object' || content === null || isRaw(content)) {
    throw invalid('The patch', patch, 'Pass an object to merge, an array of JSON Patch operations, or its JSON text.');
  }

  checkMergePatch(content);
  return typeof patch === 'string' ? patch : JSON.stringify(content);
}

/**
 * Returns a copy that has only what JSON has. Throws for what JSON.stringify would silently change, such as NaN, which
 * becomes null and then removes a member. Members that are undefined are left out, and toJSON is used.
 * @param {unknown} value
 * @param {string} subject
 * @param {object} [options]
 * @param {NumberCopier} [options.copyNumber]
 * @param {boolean} [options.isField] whether the value is that of a field, and so need not be an object
 * @returns {any}
 */
export function jsonCopy(value, subject, { copyNumber = storableNumber, isField = false } = {}) {
  /** @type {(string | number)[]} */
  const path = [];
  return copy(afterToJson(value));

  /**
   * @param {unknown} part
   * @param {object} [holder] the object or array that has the part
   */
  function copy(part, holder) {
    if (part === null || typeof part === 'string' || typeof part === 'boolean' || isRaw(part)) {
      return part;
    }

    const number = typeof part === 'number' || typeof part === 'bigint' ? copyNumber(part, holder, path) : undefined;
    if (number !== undefined) {
      return number;
    }

    if (path.length > MAX_DEPTH) {
      throw new TypeError(`${subject} contains itself, or is nested too deeply, at '${path.slice(0, 8).join('.')}…'.`);
    }

    if (Array.isArray(part)) {
      return Array.from(part, (element, index) => copyAt(part, index, afterToJson(element, String(index))));
    }

    if (isRecord(part)) {
      return copyMembers(part);
    }

    throw notStorable(part);
  }

  /** @param {unknown} part */
  function notStorable(part) {
    if (path.length > 0) {
      return invalid(`${subject}'s field '${path.join('.')}'`, part, FIELD_ADVICE);
    }

    return invalid(subject, part, isField ? FIELD_ADVICE : 'JSON cannot store that: use a plain object.');
  }

  /** @param {Record<string, unknown>} record */
  function copyMembers(record) {
    /** @type {Record<string, unknown>} */
    const members = {};
    for (const name of Object.keys(record)) {
      const member = afterToJson(record[name], name);
      if (member !== undefined) {
        setMember(members, name, copyAt(record, name, member));
      }
    }

    return members;
  }

  /**
   * @param {object} holder
   * @param {string | number} name
   * @param {unknown} part
   * @returns {unknown}
   */
  function copyAt(holder, name, part) {
    path.push(name);
    const result = copy(part, holder);
    path.pop();
    return result;
  }
}

/**
 * Returns what JSON.stringify writes as a number; undefined if JSON has no such number.
 * @param {number | bigint} number
 */
export function storableNumber(number) {
  if (typeof number === 'bigint') {
    return rawNumber(String(number));
  }

  return Number.isFinite(number) ? number : undefined;
}

/**
 * @param {unknown} given a value, or JSON text
 * @param {string} subject
 * @returns {unknown} undefined for a text that is not JSON
 */
function contentOf(given, subject) {
  if (typeof given !== 'string') {
    return given === undefined || isPlainJson(given, 0) ? given : jsonCopy(given, subject);
  }

  wellFormed(given, subject);
  try {
    return JSON.parse(given);
  } catch {
    return undefined;
  }
}

/**
 * Whether a value is like a result of JSON.parse, and so needs no copy. Most documents are.
 * @param {any} value
 * @param {number} depth
 */
function isPlainJson(value, depth) {
  if (typeof value !== 'object' || value === null) {
    return value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  }

  const isArray = Array.isArray(value);
  const isBare = isArray || (Object.getPrototypeOf(value) === Object.prototype && !(Symbol.toStringTag in value));
  if (!isBare || value.toJSON !== undefined || depth > MAX_DEPTH) {
    return false;
  }

  for (const part of isArray ? value : Object.values(value)) {
    if (!isPlainJson(part, depth + 1)) {
      return false;
    }
  }

  return true;
}

/**
 * @param {Record<string, unknown>} record
 * @param {string} name
 * @param {unknown} value
 */
function setMember(record, name, value) {
  if (name === '__proto__') { // an assignment would set the prototype
    Object.defineProperty(record, name, { value, enumerable: true, writable: true, configurable: true });
  } else {
    record[name] = value;
  }
}
