import { replaceParameter, valueOf } from '../arguments/query.js';
import { Decimal, parseKeepingDigits } from '../shared/decimals.js';
import { parseNumber, stringifyJson } from '../shared/numbers.js';
import { readPages } from './pages.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options, Parameter, QueryRoute } from '../types.js' */
/** @typedef {Omit<api.Group, 'sum' | 'avg'> & { sum: Record<string, Decimal> }} ExactGroup */

/** @type {Record<string, number>} */
const RANKS_OF_TYPES = { object: 0, boolean: 1, number: 2, bigint: 2, string: 3 };

/**
 * Returns the options of summarize by the names of their parameters.
 * @param {Options} options
 */
export function summaryParameters({ group, sum, min, max, avg, zone, sort, limit }) {
  return { group, sum, min, max, '.avg': avg, '.zone': zone, '.sort': sort, '.limit': limit };
}

/**
 * Reads all pages of sums, and adds up their groups. The averages of pages cannot be added, so they are computed from
 * the sums. Each page may repeat all groups, so few long pages are much quicker than many short ones.
 * @param {Connection} connection
 * @param {QueryRoute} route
 * @param {Parameter[]} parameters
 * @param {Options} options
 * @returns {Promise<api.Summary>}
 */
export async function readSummary(connection, route, parameters, options) {
  const summed = splitPaths(valueOf(parameters, 'sum'));
  const averaged = splitPaths(valueOf(parameters, '.avg'));
  const isSorted = valueOf(parameters, '.sort') !== undefined; // perhaps by an average, which the node then needs
  const query = averaged.length === 0 || isSorted ? parameters : withSums(parameters, [...summed, ...averaged]);

  /** @type {Map<string, ExactGroup>} */
  const groups = new Map();
  let pages = 0;
  let hint;
  for await (const { page, text } of readPages(connection, route, query, options)) {
    pages++;
    hint = page.hint;
    const exactItems = parseKeepingDigits(text).items;
    for (const [index, item] of page.items.entries()) {
      const sums = Object.entries(exactItems[index].sum ?? {}).map(([path, digits]) => [path, Decimal.parse(digits)]);
      const key = stringifyJson(Object.values(item.by));
      groups.set(key, addGroups(groups.get(key), { ...item, sum: Object.fromEntries(sums) }));
    }
  }

  const items = [...groups.values()];
  if (pages > 1) {
    items.sort(compareGroups);
  }

  return { items: items.map(group => finishGroup(group, summed, averaged)), ...hint && { hint } };
}

/** @param {string | undefined} paths separated by commas that no backslash escapes */
function splitPaths(paths) {
  return paths?.match(/(?:[^,\\]|\\.)+/gs) ?? [];
}

/**
 * @param {Parameter[]} parameters
 * @param {string[]} paths
 */
function withSums(parameters, paths) {
  return replaceParameter(replaceParameter(parameters, '.avg', undefined), 'sum', [...new Set(paths)].join(','));
}

/**
 * @param {ExactGroup | undefined} earlier the same group on earlier pages
 * @param {Partial<ExactGroup> & Pick<ExactGroup, 'by' | 'count'>} item
 * @returns {ExactGroup}
 */
function addGroups(earlier, item) {
  return {
    by: item.by,
    count: (earlier?.count ?? 0) + item.count,
    sum: combine(earlier?.sum, item.sum, (one, other) => one.plus(other)),
    min: combine(earlier?.min, item.min, (one, other) => other < one ? other : one),
    max: combine(earlier?.max, item.max, (one, other) => other > one ? other : one),
    skipped: combine(earlier?.skipped, item.skipped, (one, other) => one + other),
  };
}

/**
 * @template T
 * @param {Record<string, T> | undefined} totals by path
 * @param {Record<string, T> | undefined} others
 * @param {(one: T, other: T) => T} operation for the paths that both have
 */
function combine(totals, others, operation) {
  const result = new Map(Object.entries(totals ?? {}));
  for (const [path, number] of Object.entries(others ?? {})) {
    const earlier = result.get(path);
    result.set(path, earlier === undefined ? number : operation(earlier, number));
  }

  return Object.fromEntries(result);
}

/**
 * Computes the averages of a group, and converts its totals to the numbers of JavaScript.
 * @param {ExactGroup} group
 * @param {string[]} summed
 * @param {string[]} averaged
 * @returns {api.Group}
 */
function finishGroup({ by, count, sum, min, max, skipped }, summed, averaged) {
  const skippedAt = new Map(Object.entries(skipped));
  const countAt = (/** @type {string} */ path) => count - (skippedAt.get(path) ?? 0);
  const averages = Object.entries(sum)
    .filter(([path]) => includesPath(averaged, path) && countAt(path) > 0)
    .map(([path, total]) => [path, Number(total.dividedBy(countAt(path)).toString())]);
  const sums = Object.entries(sum)
    .filter(([path]) => averaged.length === 0 || includesPath(summed, path))
    .map(([path, total]) => [path, parseNumber(total.toString())]);
  return { by, count, sum: Object.fromEntries(sums), min, max, avg: Object.fromEntries(averages), skipped };
}

/**
 * Whether the paths include a path, ignoring escapes: a node may escape other characters than the program did.
 * @param {string[]} paths
 * @param {string} path
 */
function includesPath(paths, path) {
  const plain = (/** @type {string} */ text) => text.replace(/\\([^.\\])/gs, '$1');
  return paths.some(each => plain(each) === plain(path));
}

/**
 * Orders groups as nodes do: null, false, true, numbers, texts.
 * @param {ExactGroup} one
 * @param {ExactGroup} other
 */
function compareGroups(one, other) {
  const rank = (/** @type {unknown} */ value) => RANKS_OF_TYPES[typeof value];
  for (const [path, value] of Object.entries(one.by)) {
    const otherValue = other.by[path];
    if (value !== otherValue) {
      return rank(value) - rank(otherValue) || ((value ?? 0) < (otherValue ?? 0) ? -1 : 1);
    }
  }

  return 0;
}
