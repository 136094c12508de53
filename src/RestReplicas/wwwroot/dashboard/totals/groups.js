// @ts-check
// Adds up the groups of several pages. Decimals are added exactly.

import { isNumber, namesOf, pathOf } from '../data/fields.js';
import { shorten, textOf } from '../data/formatting.js';

/**
 * A group as a node returns it.
 * @typedef {object} PageGroup
 * @property {Record<string, unknown>} by
 * @property {number} count
 * @property {Record<string, unknown>} [sum]
 * @property {Record<string, number>} [skipped]
 */

/**
 * A number whose last digits are decimal places.
 * @typedef {{ digits: bigint, places: number }} Decimal
 */

/**
 * @typedef {object} Group
 * @property {unknown[]} values one for each path by which the documents are grouped
 * @property {string[]} labels the values as people read them
 * @property {number} count
 * @property {Decimal} sum
 * @property {number} skipped the number of documents without a number to add
 */

const MAX_LABEL = 100;

const collator = new Intl.Collator('en', { numeric: true });

/**
 * Returns one group for each combination of values, in their order.
 * @param {PageGroup[]} parts
 * @param {string[]} paths by which the documents are grouped, without units of time
 * @returns {Group[]}
 */
export function merge(parts, paths) {
  const groups = parts.map(({ by, count, sum = {}, skipped = {} }) => {
    const values = valuesAt(by, paths);
    const [added = 0] = Object.values(sum);
    const [left = 0] = Object.values(skipped);
    return { values, labels: values.map(labelOf), count, sum: decimalOf(added), skipped: left };
  });
  const merged = combine(groups, ({ values }) => JSON.stringify(values));
  return merged.sort((one, other) => compare(one.values, other.values));
}

/**
 * Finds values by their paths, and not by their order, because JavaScript moves names that are numbers to the front.
 * @param {Record<string, unknown>} by
 * @param {string[]} paths
 */
function valuesAt(by, paths) {
  const values = new Map(Object.entries(by).map(([path, value]) => [withUsualEscapes(path), value]));
  return paths.map(path => values.get(withUsualEscapes(path)));
}

/** @param {string} path */
const withUsualEscapes = path => path.startsWith('.') ? path : namesOf(path).map(pathOf).join('.');

/**
 * Adds up the groups with the same key. Each result has the values of its first group.
 * @param {Group[]} groups
 * @param {(group: Group) => string} keyOf
 */
export function combine(groups, keyOf) {
  return [...Map.groupBy(groups, keyOf).values()].map(totalOf);
}

/**
 * @param {Group[]} groups
 * @returns {Group}
 */
export function totalOf(groups) {
  const { values = [], labels = [] } = groups[0] ?? {};
  const total = { values, labels, count: 0, sum: decimalOf(0), skipped: 0 };
  for (const { count, sum, skipped } of groups) {
    total.count += count;
    total.sum = add(total.sum, sum);
    total.skipped += skipped;
  }

  return total;
}

/** @param {unknown} value */
function labelOf(value) {
  if (value === null) {
    return 'none';
  }

  return value === '' ? 'empty' : shorten(textOf(value), MAX_LABEL);
}

/**
 * @param {unknown[]} values
 * @param {unknown[]} others
 */
function compare(values, others) {
  return values.map((value, index) => compareValues(value, others[index])).find(Boolean) ?? 0;
}

/**
 * Missing values come last.
 * @param {unknown} one
 * @param {unknown} other
 */
function compareValues(one, other) {
  if (one === null || other === null) {
    return Number(one === null) - Number(other === null);
  }

  return isNumber(one) && isNumber(other)
    ? Number(textOf(one)) - Number(textOf(other))
    : collator.compare(textOf(one), textOf(other));
}

/**
 * @param {unknown} number
 * @returns {Decimal}
 */
function decimalOf(number) {
  const [mantissa, exponent = '0'] = textOf(number).split(/e/i);
  const [whole, decimals = ''] = mantissa.split('.');
  const places = decimals.length - Number(exponent);
  return withPlaces({ digits: BigInt(whole + decimals), places }, Math.max(places, 0));
}

/**
 * @param {Decimal} decimal
 * @param {number} places at least as many as it has
 */
const withPlaces = (decimal, places) => ({ digits: decimal.digits * 10n ** BigInt(places - decimal.places), places });

/**
 * @param {Decimal} one
 * @param {Decimal} other
 */
function add(one, other) {
  const places = Math.max(one.places, other.places);
  return { digits: withPlaces(one, places).digits + withPlaces(other, places).digits, places };
}

/** @param {Decimal} decimal */
export const toNumber = ({ digits, places }) => Number(`${digits}e-${places}`);

/** @param {Decimal} decimal */
export function formatDecimal({ digits, places }) {
  const magnitude = digits < 0n ? -digits : digits;
  const scale = 10n ** BigInt(places);
  const fraction = places ? `.${String(magnitude % scale).padStart(places, '0')}` : '';
  return `${digits < 0n ? '-' : ''}${(magnitude / scale).toLocaleString('en')}${fraction}`;
}
