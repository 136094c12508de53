import { jsonCopy } from '../arguments/json.js';
import { invalid, isReadResult, isRecord } from '../arguments/values.js';
import { isRaw } from '../shared/numbers.js';
import { areEqual, differences } from './differences.js';

/** @import { StoredDigits } from './digits.js' */

const EDIT_ADVICE = 'Return the whole document, or nothing: book => { book.pages = 300; }. Nothing was written.';

/**
 * Runs the function of an update on a document. Returns the new content, and a JSON Patch of what differs.
 * @param {StoredDigits} document
 * @param {(value: any) => unknown} change
 */
export async function edit(document, change) {
  const { stored, draft } = document;
  const formerParts = partsOf(draft);
  const result = await change(draft) ?? draft;

  // Without braces, `book => book.author = { name }` returns the author, and `book => book.notes.pop()` a note.
  if (result !== draft && (formerParts.has(result) || partsOf(draft).has(result))) {
    throw new TypeError(`The function of update has returned a part of the document. ${EDIT_ADVICE}`);
  }

  const exact = document.exactCopy(result);
  if (!isRecord(exact) || isRaw(exact)) {
    throw invalid("The result of update's function", result, EDIT_ADVICE);
  }

  if (result !== draft) {
    checkReplacement(stored, document.exactCopy(draft), exact);
  }

  const value = jsonCopy(result, 'The updated document', { copyNumber: number => number });
  return { value, patch: JSON.stringify(differences(stored, exact)) };
}

/**
 * Throws if the object that the function has returned in place of its argument is not meant as the document.
 * @param {Record<string, unknown>} stored
 * @param {Record<string, unknown>} draft the argument, as the function has left it
 * @param {Record<string, unknown>} returned
 */
function checkReplacement(stored, draft, returned) {
  if (isReadResult(returned) && !isReadResult(stored)) {
    throw new TypeError(`The function of update has returned { id, value, version }, as get does. ${EDIT_ADVICE}`);
  }

  const names = [...new Set([...Object.keys(stored), ...Object.keys(draft)])];
  const changed = names.filter(name => !haveEqualMember(stored, draft, name));
  if (changed.length === 0) {
    return;
  }

  const isDropped = (/** @type {string} */ name) => Object.hasOwn(draft, name) && !Object.hasOwn(returned, name);
  const lost = changed.find(name => isDropped(name) || haveEqualMember(stored, returned, name));
  if (lost !== undefined) {
    throw new TypeError(
      `The function of update has changed '${lost}', and returned an object without that change. ${EDIT_ADVICE}`);
  }

  const unchanged = names.filter(name => haveEqualMember(stored, draft, name));
  if (unchanged.length > 0 && unchanged.every(isDropped)) {
    throw new TypeError(
      `The function of update has changed its argument, and returned none of its other fields. ${EDIT_ADVICE}`);
  }
}

/**
 * Whether two objects have the same value for a member, or both lack it.
 * @param {Record<string, unknown>} one
 * @param {Record<string, unknown>} other
 * @param {string} name
 */
function haveEqualMember(one, other, name) {
  const [first, second] = [one, other].map(record => Object.hasOwn(record, name) ? record[name] : undefined);
  return areEqual(first, second);
}

/**
 * Returns all objects and arrays in a value, and the value itself.
 * @param {object} value
 */
function partsOf(value) {
  /** @type {Set<unknown>} */
  const parts = new Set([value]);
  for (const part of parts) { // also visits what is added meanwhile
    for (const member of Object.values(/** @type {object} */ (part))) {
      if (typeof member === 'object' && member !== null) {
        parts.add(member);
      }
    }
  }

  return parts;
}
