// @ts-check
// Proposes a schema that describes most of the stored documents. What only a few documents have is taken for a mistake.

import { FORMATS, jsonTypeOf } from './validator.js';

/** @import { Schema } from './schemas.js' */

/** A rule is proposed if at least this share of the values obeys it. */
const MOST = 0.95;

/** Texts become a list of choices if there are few different ones, and each occurs often. */
const MAX_CHOICES = 6;
const MIN_USES_PER_CHOICE = 10;

const MAX_DEPTH = 4;
const MAX_PROPERTIES = 100;

/**
 * @param {Record<string, unknown>[]} documents
 * @returns {Schema}
 */
export const proposeSchema = documents => ({ type: 'object', ...describeObjects(documents, 0) });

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
  const schema = { type, ...detailsOf(type, ofType, depth) };
  if (!nullType.length) {
    return schema;
  }

  return { ...schema, type: [schema.type, 'null'], ...'enum' in schema && { enum: [schema.enum, null].flat() } };
}

/**
 * @param {string} type
 * @param {any[]} values of that type
 * @param {number} depth
 * @returns {Schema}
 */
function detailsOf(type, values, depth) {
  switch (type) {
    case 'number':
      return values.every(Number.isInteger) ? { type: 'integer' } : {};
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
  const [format] = [...FORMATS].find(([, fits]) => holdsForMost(texts, fits)) ?? [];
  if (format) {
    return { format };
  }

  const choices = [...new Set(texts)].sort();
  const areFew = choices.length > 1 && choices.length <= MAX_CHOICES && !choices.includes('');
  if (areFew && texts.length >= MIN_USES_PER_CHOICE * choices.length) {
    return { enum: choices };
  }

  return choices.includes('') ? {} : { minLength: 1 };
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
