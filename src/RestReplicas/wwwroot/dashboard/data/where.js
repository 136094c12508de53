// @ts-check
// Translates the filters and the search in an address to a filter in JSON. The result depends only on the address and
// the viewer's time zone, so a list, its totals and its deletion select the same documents.

import { canonicalNumber, isJsonNumber, numbersIn } from '../values/numbers.js';
import { readPeriod } from '../values/times.js';
import { GENERATED_ID, SHORT_ID_LENGTH } from '../values/titles.js';
import { Refusal } from './api.js';
import { metByOneValue } from './elements.js';
import { parse } from './json.js';
import { isUsable, plainPath } from './fields.js';
import { comparedWithPeriod, IS_INSTANT } from './periods.js';
import { filterGroupsOf, isSchemaFilter, pathsIn, searchFiltersOf, splitValues } from './query.js';
import { isJson } from './spans.js';

/** @import { Filter } from './query.js' */
/** @typedef {Record<string, unknown>} Where */

/** @param {Where[]} filters */
const anyOf = filters => filters.length === 1 ? filters[0] : { $or: filters };

/** @param {Where} filter */
const not = filter => ({ $nor: [filter] });

/** @param {string} detail */
const invalid = detail => new Refusal(400, { title: 'A filter is not valid.', detail: `${detail} Remove the filter.` });

/** @type {Record<string, (path: string, value: string, operator: string) => Where>} */
const CONDITIONS = {
  eq: (path, value) => oneOf(path, [value]),
  ne: (path, value) => not(oneOf(path, [value])),
  in: (path, list) => oneOf(path, splitValues(list)),
  nin: (path, list) => not(oneOf(path, splitValues(list))),
  gt: compared,
  gte: compared,
  lt: compared,
  lte: compared,
  like: (path, value) => ({ [path]: { $like: stringIn(value) } }),
  prefix: (path, value) => ({ [path]: { $prefix: stringIn(value) } }),
  contains: containing,
  exists: (path, value) => ({ [path]: { $exists: booleanIn(value) } }),
  empty: (path, value) => booleanIn(value) ? not(filled(path)) : filled(path),
};

/**
 * Returns the parameters of a request for the documents that an address selects. `.valid` stays outside `where`,
 * because an undo may have to leave it out.
 * @param {URLSearchParams} query
 */
export function selectionOf(query) {
  const selection = new URLSearchParams([...query].filter(([name]) => name === '.at' || isSchemaFilter(name)));
  const groups = filterGroupsOf(query).filter(([{ name }]) => !isSchemaFilter(name));
  const conditions = [
    ...groups.map(group => anyOf(group.flatMap(alternativesOf))),
    ...searchFiltersOf(query).map(({ path, value }) => anyOf(keysOf(path).flatMap(key => searchFor(key, value)))),
  ];
  if (conditions.length) {
    selection.set('where', JSON.stringify({ $and: conditions }));
  }

  return selection;
}

/**
 * Returns the paths of a filter as `where` names them. An unescaped $ would begin an operator.
 * @param {string} paths
 */
export function keysOf(paths) {
  return pathsIn(paths).map(path => plainPath(path).replace(/\\.|\$/gs, match => match === '$' ? '\\$' : match));
}

/** @param {Filter} filter */
function alternativesOf({ path, operator, value }) {
  if (!Object.hasOwn(CONDITIONS, operator)) {
    throw invalid(`There is no comparison “${operator}”.`);
  }

  return keysOf(path).map(key => CONDITIONS[operator](key, value, operator));
}

/**
 * @param {string} value
 * @returns {string}
 */
const stringIn = value => value.startsWith('"') && isJson(value) ? JSON.parse(value) : value;

/** @param {string} value */
function booleanIn(value) {
  if (value !== 'true' && value !== 'false') {
    throw invalid(`“${value}” is neither true nor false.`);
  }

  return value === 'true';
}

/** @param {string} json */
function exactNumber(json) {
  const number = parse(json);
  if (canonicalNumber(JSON.stringify(number)) !== canonicalNumber(json)) {
    throw invalid(`This browser would round ${json}.`);
  }

  return number;
}

/**
 * Returns what a value stands for. As in the API's URLs, 10 is a number or a string, and "10" is only a string.
 * @param {string} path
 * @param {string} value
 */
function meaningsOf(path, value) {
  if (path.startsWith('.')) {
    return [stringIn(value)];
  }

  if (isJsonNumber(value)) {
    return [exactNumber(value), value];
  }

  return ['true', 'false', 'null'].includes(value) ? [JSON.parse(value), value] : [stringIn(value)];
}

/**
 * @param {string} path
 * @param {string} value
 */
const periodIn = (path, value) => path === '.updatedAt' || isUsable(path) ? readPeriod(value) : undefined;

/**
 * @param {string} path
 * @param {string[]} values
 */
function oneOf(path, values) {
  const periods = values.flatMap(value => periodIn(path, value) ?? []);
  const others = values.filter(value => !periodIn(path, value)).flatMap(value => meaningsOf(path, value));
  const alternatives = periods.map(period => comparedWithPeriod(path, 'eq', period));
  return anyOf(others.length ? [{ [path]: { $in: others } }, ...alternatives] : alternatives);
}

/**
 * @param {string} path
 * @param {string} value
 * @param {string} operator
 */
function compared(path, value, operator) {
  const period = periodIn(path, value);
  const [bound] = meaningsOf(path, value);
  return period ? comparedWithPeriod(path, operator, period) : { [path]: { [`$${operator}`]: bound } };
}

/**
 * Matches a part of a string, or a whole element of an array.
 * @param {string} path
 * @param {string} value
 */
function containing(path, value) {
  const part = { $regex: stringIn(value).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&') };
  if (path.startsWith('.')) {
    return { [path]: part };
  }

  const element = { $elemMatch: { $in: meaningsOf(path, value) } };
  return anyOf([{ [path]: { ...part, $not: { $type: 'array' } } }, { [path]: element }]);
}

/**
 * Matches a value, or an element of an array, other than null, "" and {}.
 * @param {string} path
 */
function filled(path) {
  return isUsable(path) ? metByOneValue(path, { $nin: [null, '', {}] }) : { [path]: { $exists: true } };
}

/**
 * Returns the alternatives by which a field has a word of the search.
 * @param {string} path
 * @param {string} word
 * @returns {Where[]}
 */
function searchFor(path, word) {
  const part = { $like: stringIn(word) };
  const period = periodIn(path, word);
  if (period) {
    return [{ [path]: { ...part, $not: IS_INSTANT } }, comparedWithPeriod(path, 'eq', period)];
  }

  if (path.startsWith('.')) { // a short word occurs in generated ids by chance
    return [{ [path]: word.length < SHORT_ID_LENGTH ? { ...part, $not: { $regex: GENERATED_ID.source } } : part }];
  }

  return [{ [path]: part }, ...numbersIn(word.replace(/^#/, '')).map(json => ({ [path]: exactNumber(json) }))];
}
