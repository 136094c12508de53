// @ts-check
// Filters on paths that may lead through arrays.

/** @import { Where } from './where.js' */

/**
 * Returns a filter in which one value meets all operators. Otherwise each could hold for another element.
 * Any field on the path may be the last array on it.
 * @param {string} path
 * @param {Where} operators
 */
export function metByOneValue(path, operators) {
  const inArrays = splitsOf(path)
    .map(({ head, tail }) => ({ [head]: { $elemMatch: tail ? outsideArrays(tail, operators) : operators } }));
  return { $or: [outsideArrays(path, operators), ...inArrays] };
}

/**
 * @param {string} path
 * @param {Where} operators
 */
function outsideArrays(path, operators) {
  return { [path]: operators, $nor: splitsOf(path).map(({ head }) => ({ [head]: { $type: 'array' } })) };
}

/**
 * Splits a path after each of its names, except before the position of an element.
 * @param {string} path
 */
function splitsOf(path) {
  return [...path.matchAll(/(?:\\.|[^\\.])+/gs)]
    .map(name => name.index + name[0].length)
    .map(end => ({ head: path.slice(0, end), tail: path.slice(end + 1) }))
    .filter(({ tail }) => !/^\d+(\.|$)/.test(tail));
}
