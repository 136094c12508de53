// @ts-check
// Filters for a month, a day or a minute. As in aggregations, a time with an offset counts by the viewer's clock, and
// any other date or time as it is written.

import { INSTANT } from '../values/times.js';

/** @import { Period } from '../values/times.js' */
/** @import { Where } from './where.js' */

export const IS_INSTANT = { $regex: INSTANT.source };
const IS_LOCAL = { $regex: /^\d{4}-\d\d($|-\d\d($|[Tt ]))/.source, $not: IS_INSTANT };

/** @type {Record<string, (limits: string[]) => Where>} */
const BOUNDS = {
  eq: ([start, end]) => ({ $gte: start, $lt: end }),
  gt: ([, end]) => ({ $gte: end }),
  gte: ([start]) => ({ $gte: start }),
  lt: ([start]) => ({ $lt: start }),
  lte: ([, end]) => ({ $lt: end }),
};

/**
 * @param {string} path
 * @param {string} operator eq, gt, gte, lt or lte
 * @param {Period} period
 * @returns {Where}
 */
export function comparedWithPeriod(path, operator, period) {
  const instants = BOUNDS[operator](period.instants);
  if (path === '.updatedAt') {
    return { [path]: instants };
  }

  const local = BOUNDS[operator](period.local);
  return {
    $or: [ // the outer bounds narrow an index
      { [path]: instants, ...metByOneValue(path, { ...instants, ...IS_INSTANT }) },
      { [path]: local, ...metByOneValue(path, { ...local, ...IS_LOCAL }) },
    ],
  };
}

/**
 * Returns a filter in which one value meets all operators. Otherwise an array with the day before and the day after
 * would match. Any field on the path may be the last array on it.
 * @param {string} path
 * @param {Where} operators
 */
function metByOneValue(path, operators) {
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
