// @ts-check
// Shows values without the brackets and quotes of JSON, and times by the viewer's clock.

import { isNumber, isObject, nameOf, valuesIn } from '../data/fields.js';
import { count, exactTime, shorten, textOf } from '../data/formatting.js';
import { clock, date, make } from '../shared/dom.js';
import { isInstant } from './times.js';
import { shortId, titleFieldIn } from './titles.js';

/** The JSON beside the values has the rest. */
const MAX_VALUES = 100;
const MAX_VALUE_LENGTH = 2_000;
const MAX_COLUMNS = 20;

const QUANTITY = /^(quantity|qty|count|pieces|n)$/i;

/**
 * Whether the value is an array of objects, such as the lines of an order.
 * @param {unknown} value
 * @returns {value is Record<string, any>[]}
 */
export const isTable = value => Array.isArray(value) && value.length > 0 && value.every(isObject);

/**
 * Returns a value with all its parts. Each object in an array is one line.
 * @param {unknown} value
 * @returns {string}
 */
export function describeValue(value) {
  if (Array.isArray(value) && value.length) {
    return isTable(value) ? value.map(describeValue).join('\n') : value.map(textOf).join(', ');
  }

  if (isObject(value) && Object.keys(value).length) {
    return valuesIn(value).map(([path, inner]) => `${nameOf(path)}: ${textOf(inner)}`).join(', ');
  }

  return isInstant(value) ? exactTime(String(value)) : textOf(value);
}

/**
 * Returns a value in few words, for a list: 2 × Tea, 1 × Mug.
 * @param {unknown} value
 */
export function summarizeValue(value) {
  if (isInstant(value)) {
    const time = new Date(String(value));
    return `${date(time)}, ${clock(time).slice(0, 5)}`;
  }

  if (Array.isArray(value)) {
    return value.slice(0, MAX_VALUES).map(part => isObject(part) ? summarizeLine(part) : textOf(part)).join(', ');
  }

  if (isObject(value) && typeof value.name === 'string') {
    return value.name;
  }

  return typeof value === 'string' ? shortId(value) : describeValue(value);
}

/** @param {Record<string, unknown>} line */
function summarizeLine(line) {
  const title = titleFieldIn([line]);
  if (title === undefined) {
    return describeValue(line);
  }

  const quantity = Object.keys(line).find(name => QUANTITY.test(name) && isNumber(line[name]));
  return quantity ? `${textOf(line[quantity])} × ${textOf(line[title])}` : textOf(line[title]);
}

/** @param {Record<string, any>} document */
export function valueList(document) {
  const rows = valuesIn(document).slice(0, MAX_VALUES).map(([path, value]) => {
    const name = make('dt', {}, nameOf(path).split(/(?=\.)/).flatMap(part => [make('wbr'), part]));
    if (isTable(value)) {
      return make('div', { class: 'wide' }, name, make('dd', { class: 'scroll' }, tableOf(value)));
    }

    const text = Array.isArray(value) && value.length ? value.map(describeValue).join('\n') : describeValue(value);
    return make('div', {}, name, make('dd', {}, shorten(text, MAX_VALUE_LENGTH)));
  });
  return make('dl', { class: 'values' }, rows);
}

/** @param {Record<string, any>[]} objects */
function tableOf(objects) {
  const lines = objects.slice(0, MAX_VALUES).map(object => new Map(valuesIn(object)));
  const paths = [...new Set(lines.flatMap(line => [...line.keys()]))];
  const columns = paths.slice(0, MAX_COLUMNS)
    .map(path => ({ path, kind: lines.some(line => isNumber(line.get(path))) && 'number' }));
  const head = columns.map(({ path, kind }) => make('th', { scope: 'col', class: kind }, nameOf(path)));
  const rows = lines.map(line => make('tr', {}, columns.map(({ path, kind }) =>
    make('td', { class: kind }, shorten(describeValue(line.get(path)), MAX_VALUE_LENGTH)))));
  const isCut = objects.length > lines.length || paths.length > columns.length;
  return [
    make('table', { class: 'lines' }, make('thead', {}, make('tr', {}, head)), make('tbody', {}, rows)),
    isCut && make('p', { class: 'quiet' }, `The JSON has all ${count.format(objects.length)} rows and their fields.`),
  ];
}
