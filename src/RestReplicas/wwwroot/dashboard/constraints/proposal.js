// @ts-check
// Proposes a schema that describes most of the stored documents. What only a few documents have is taken for a mistake.
// Values are not limited: the next order may have a new customer, or the first price with cents.

import { isNumber } from '../data/fields.js';
import { isDate, isInstant } from '../values/times.js';

/** @import { Schema } from './schemas.js' */

/** A rule is proposed if at least this share of the values obeys it. */
const MOST = 0.95;

/**
 * What the formats look like. A node then counts the strings that do not fit exactly.
 * @type {Record<string, (text: string) => boolean>}
 */
const FORMATS = {
  date: isDate,
  'date-time': text => isInstant(text) && /T\d\d:\d\d:[\d.]+(Z|[+-]\d\d:\d\d)$/.test(text),
  email: text => /^[\w.+'-]+@[\w.-]+$/.test(text),
  uuid: text => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text),
};

const MAX_DEPTH = 4;
const MAX_PROPERTIES = 100;

/**
 * @param {Record<string, unknown>[]} documents
 * @returns {Schema}
 */
export const proposeSchema = documents => ({ type: 'object', ...describeObjects(documents, 0) });

/**
 * Describes one document for a form. Other documents tell what belongs in its empty fields.
 * @param {Record<string, unknown>} document
 * @param {Record<string, unknown>[]} others
 * @returns {Schema}
 */
export function describeDocument(document, others) {
  const properties = Object.entries(document).map(([name, value]) => {
    const isEmpty = value === null || (Array.isArray(value) && !value.length);
    const examples = isEmpty ? others.filter(other => Object.hasOwn(other, name)).map(other => other[name]) : [];
    return [name, describe([value, ...examples], 0)];
  });
  return { required: Object.keys(document), properties: Object.fromEntries(properties) };
}

/** @param {unknown} value */
function jsonTypeOf(value) {
  if (Array.isArray(value)) {
    return 'array';
  }

  return isNumber(value) ? 'number' : typeof value;
}

/**
 * @template Value
 * @param {Value[]} values
 * @param {(value: Value) => boolean} obeys
 */
const holdsForMost = (values, obeys) => values.filter(obeys).length >= MOST * values.length;

/**
 * @param {any[]} values
 * @param {number} depth
 * @returns {Schema}
 */
function describe(values, depth) {
  const present = values.filter(value => value !== null);
  const byType = [...Map.groupBy(present, jsonTypeOf)];
  if (!byType.length) {
    return {};
  }

  const nullType = present.length < values.length ? ['null'] : [];
  const usual = byType.find(([, ofType]) => ofType.length >= MOST * present.length);
  if (!usual) {
    return { type: [...byType.map(([type]) => type), ...nullType] };
  }

  const [type, ofType] = usual;
  return { type: nullType.length ? [type, 'null'] : type, ...detailsOf(type, ofType, depth) };
}

/**
 * @param {string} type
 * @param {any[]} values of that type
 * @param {number} depth
 * @returns {Schema}
 */
function detailsOf(type, values, depth) {
  switch (type) {
    case 'string':
      return describeTexts(values);
    case 'array':
      return depth < MAX_DEPTH ? { items: describe(values.flat(), depth + 1) } : {};
    case 'object':
      return depth < MAX_DEPTH ? describeObjects(values, depth + 1) : {};
    default:
      return {};
  }
}

/** @param {string[]} texts */
function describeTexts(texts) {
  const format = Object.keys(FORMATS).find(name => holdsForMost(texts, FORMATS[name]));
  return format ? { format } : {};
}

/**
 * @param {Record<string, unknown>[]} objects
 * @param {number} depth
 */
function describeObjects(objects, depth) {
  const members = [...Map.groupBy(objects.flatMap(Object.entries), ([name]) => name)].slice(0, MAX_PROPERTIES);
  const properties = members.map(([name, entries]) => [name, describe(entries.map(([, value]) => value), depth)]);
  const required = members.filter(([, entries]) => entries.length >= MOST * objects.length).map(([name]) => name);
  return { required, properties: Object.fromEntries(properties) };
}
