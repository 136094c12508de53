// @ts-check
// Filters for a month, a day or a minute. As in aggregations, a time with an offset counts by the viewer's clock, and
// any other date or time as it is written.

import { INSTANT } from '../values/times.js';
import { metByOneValue } from './elements.js';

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
