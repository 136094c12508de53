import { isRaw } from '../shared/numbers.js';

/** @typedef {{ op: string, path: string, value?: unknown }} PatchOperation */

/** Nodes refuse longer patches. */
const MAX_PATCH_OPERATIONS = 1_000;

/**
 * Returns the JSON Patch (RFC 6902) that changes an old value into a new one.
 * @param {any} old
 * @param {any} value
 * @param {string} [path]
 * @returns {PatchOperation[]}
 */
export function differences(old, value, path = '') {
  if (!areSameKind(old, value)) {
    return areEqual(old, value) ? [] : [{ op: 'replace', path, value }];
  }

  const patch = Array.isArray(old) ? arrayDifferences(old, value, path) : memberDifferences(old, value, path);
  return patch.length > MAX_PATCH_OPERATIONS ? [{ op: 'replace', path, value }] : patch;
}

/**
 * Returns the JSON Pointer (RFC 6901) to a member.
 * @param {string} path the pointer to the object or array that has the member
 * @param {string | number} name
 */
export function pointerTo(path, name) {
  return `${path}/${String(name).replaceAll('~', '~0').replaceAll('/', '~1')}`;
}

/**
 * @param {Record<string, unknown>} old
 * @param {Record<string, unknown>} value
 * @param {string} path
 */
function memberDifferences(old, value, path) {
  const names = new Set([...Object.keys(old), ...Object.keys(value)]);
  return [...names].flatMap(name => {
    const pointer = pointerTo(path, name);
    if (!Object.hasOwn(value, name)) {
      return [{ op: 'remove', path: pointer }];
    }

    if (!Object.hasOwn(old, name)) {
      return [{ op: 'add', path: pointer, value: value[name] }];
    }

    return differences(old[name], value[name], pointer);
  });
}

/**
 * Adds or removes elements at the first differences, until the lengths are equal. So the elements behind them are not
 * written.
 * @param {unknown[]} old
 * @param {unknown[]} value
 * @param {string} path
 */
function arrayDifferences(old, value, path) {
  /** @type {PatchOperation[]} */
  const resizing = [];
  const resized = [...old];
  let index = 0;
  while (resized.length !== value.length && resizing.length <= MAX_PATCH_OPERATIONS) {
    if (areEqual(resized[index], value[index])) {
      index++;
    } else if (resized.length < value.length) {
      resizing.push({ op: 'add', path: pointerTo(path, index), value: value[index] });
      resized.splice(index, 0, value[index]);
    } else {
      resizing.push({ op: 'remove', path: pointerTo(path, index) });
      resized.splice(index, 1);
    }
  }

  return [...resizing, ...value.flatMap((element, at) => differences(resized[at], element, pointerTo(path, at)))];
}

/**
 * @param {any} one
 * @param {any} other
 * @returns {boolean}
 */
export function areEqual(one, other) {
  if (!areSameKind(one, other)) {
    return isRaw(one) && isRaw(other) ? one.rawJSON === other.rawJSON : one === other;
  }

  const names = Object.keys(one);
  return names.length === Object.keys(other).length
    && names.every(name => Object.hasOwn(other, name) && areEqual(one[name], other[name]));
}

/**
 * Whether both values are arrays, or both are objects.
 * @param {unknown} one
 * @param {unknown} other
 */
function areSameKind(one, other) {
  return isContainer(one) && isContainer(other) && Array.isArray(one) === Array.isArray(other);
}

/** @param {unknown} value */
function isContainer(value) {
  return typeof value === 'object' && value !== null && !isRaw(value);
}
