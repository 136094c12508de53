import { jsonCopy } from '../arguments/json.js';
import { invalid, isReadResult, isRecord } from '../arguments/values.js';
import { areEqual, differences } from './differences.js';

const EDIT_ADVICE = 'Return the whole document, or nothing: book => { book.pages = 300; }. Nothing was written.';

/**
 * Runs the function of an update on a copy of a document. Returns the new content, and a JSON Patch of what differs:
 * JavaScript rounds long numbers, so the rest must not be written.
 * @param {Record<string, unknown>} stored
 * @param {string} storedText the JSON that contains the stored document
 * @param {(value: any) => unknown} change
 */
export async function edit(stored, storedText, change) {
  const draft = jsonCopy(stored, 'The document', { keepsInfinity: true });
  const formerParts = partsOf(draft);
  const result = await change(draft) ?? draft;

  // Without braces, `book => book.author = { name }` returns the author, and `book => book.notes.pop()` a note.
  if (result !== draft && (formerParts.has(result) || partsOf(draft).has(result))) {
    throw new TypeError(`The function of update has returned a part of the document. ${EDIT_ADVICE}`);
  }

  const value = jsonCopy(result, 'The updated document', { keepsInfinity: true });
  if (!isRecord(value)) {
    throw invalid("The result of update's function", result, EDIT_ADVICE);
  }

  if (result !== draft) {
    checkReplacement(stored, jsonCopy(draft, "The argument of update's function", { keepsInfinity: true }), value);
  }

  const patch = JSON.stringify(differences(stored, value), (_, part) => checkNotRounded(part, stored, storedText));
  return { value, patch };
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

/**
 * Returns a part of a patch. Throws if it is a number that was rounded when the document was parsed.
 * @param {unknown} part
 * @param {unknown} stored
 * @param {string} storedText
 */
function checkNotRounded(part, stored, storedText) {
  if (typeof part !== 'number') {
    return part;
  }

  if (!Number.isFinite(part)) {
    throw invalid('A number of the updated document', part, 'JSON cannot store that. Nothing was written.');
  }

  const digits = String(part);
  if (/^-?\d{16,}$/.test(digits) && !storedText.includes(digits) && JSON.stringify(stored).includes(digits)) {
    throw new TypeError(
      `JavaScript has rounded a number of the document to ${digits}, which this change would write. `
      + 'Use patch() for it, with JSON text.');
  }

  return part;
}
