import { isRaw } from '../shared/numbers.js';
import { isRecord } from './values.js';

/** Other names that begin with $, such as $type, are ordinary fields. */
export const UPDATE_OPERATORS = [
  '$set', '$unset', '$inc', '$mul', '$min', '$max', '$rename', '$currentDate', '$setOnInsert', '$push', '$pop', '$pull',
  '$pullAll', '$addToSet', '$bit',
];

const OPERATION_FIELDS = ['op', 'path', 'from', 'value'];

/**
 * Throws if a merge patch is meant as instructions or paths. A node would store them as fields of the document.
 * @param {unknown} patch parsed JSON
 */
export function checkMergePatch(patch) {
  if (!isRecord(patch)) {
    return;
  }

  if (isPatchOperation(patch)) {
    throw new TypeError(
      'A JSON Patch is an array, even with one operation: an object would be stored as fields. '
      + `Write [{ op: '${patch.op}', path: ${JSON.stringify(patch.path)}, … }].`);
  }

  const names = Object.keys(patch);
  const stored = names.find(name => patch[name] !== null); // null removes an operator that was stored by mistake
  if (stored && names.every(name => UPDATE_OPERATORS.includes(name))) {
    throw new TypeError(
      `A patch has no operators of MongoDB, and would store ${stored} as a field. `
      + "Write the new values, nested as in the document, and null to remove one: { customer: { name: 'Ann' } }. "
      + "To add to a number or an array, use modify(id, { total: inc(1) }), "
      + "or a JSON Patch: [{ op: 'increment', path: '/total', value: 1 }].");
  }

  const dotted = names.find(name => name.includes('.')); // keys further down are often addresses or file names
  if (dotted) {
    throw new TypeError(
      `A patch would take '${dotted}' for the name of one field, with the dot. `
      + `To change a nested field, use modify(id, { '${dotted}': … }). If the name has a dot, use a JSON Patch.`);
  }
}

/** @param {Record<string, unknown>} patch */
function isPatchOperation(patch) {
  const { op, path, from, value } = patch;
  const isPointer = (/** @type {unknown} */ text) => typeof text === 'string' && /^(\/|$)(?!.*~(?![01]))/s.test(text);
  if (!isPointer(path) || !Object.keys(patch).every(name => OPERATION_FIELDS.includes(name))) {
    return false;
  }

  switch (op) {
    case 'add':
    case 'replace':
    case 'test':
      return value !== undefined;
    case 'increment':
      return typeof value === 'number' || isRaw(value);
    case 'move':
    case 'copy':
      return isPointer(from);
    default:
      return op === 'remove';
  }
}
