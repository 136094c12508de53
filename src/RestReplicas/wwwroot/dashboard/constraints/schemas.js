// @ts-check
// Reads the JSON Schema of a collection, and what it says about members.

import { asRefusal, find, pathTo } from '../data/api.js';
import { parse } from '../data/json.js';
import { isObject } from '../data/fields.js';
import { textOf } from '../data/formatting.js';

/** @typedef {Record<string, any>} Schema */

/**
 * A member that a schema names.
 * @typedef {object} Property
 * @property {string} name
 * @property {Schema} schema without references, and without an alternative that only allows null
 * @property {Schema} root the whole schema
 * @property {boolean} isRequired
 * @property {boolean} isNullable
 */

const MAX_REFERENCES = 8;

/** @param {string} collection */
export const schemaPath = collection => pathTo(collection, '_schema');

/**
 * Returns undefined if there is no schema, or it cannot be read: documents can still be edited as JSON.
 * @param {string} collection
 * @param {AbortSignal} signal
 * @returns {Promise<Schema | undefined>}
 */
export async function schemaForForm(collection, signal) {
  try {
    const response = await find(schemaPath(collection), { signal });
    const schema = response && parse(await response.text());
    return isObject(schema) ? schema : undefined;
  } catch (error) {
    asRefusal(error);
    return undefined;
  }
}

/**
 * Returns the part of the schema to which a reference leads; undefined if there is none.
 * @param {string} reference such as #/$defs/night
 * @param {Schema} root
 */
function follow(reference, root) {
  /** @type {any} */
  let target = root;
  for (const name of namesInPointer(reference)) {
    target = target?.[name];
  }

  return target;
}

/** @param {string} pointer such as #/nights/0 */
export function namesInPointer(pointer) {
  let decoded = pointer;
  try {
    decoded = decodeURIComponent(pointer);
  } catch {
    // A % that encodes nothing stands for itself.
  }

  return decoded.split('/').slice(1).map(name => name.replaceAll('~1', '/').replaceAll('~0', '~'));
}

/**
 * Returns an array as it is, and no items for anything else: the user may be in the middle of writing the schema.
 * @param {unknown} value
 * @returns {any[]}
 */
const listIn = value => Array.isArray(value) ? value : [];

/**
 * Joins a schema with those that it refers to. "Something or null" becomes a list of two types.
 * @param {unknown} schema
 * @param {Schema} root
 * @param {number} [depth]
 * @returns {Schema}
 */
function flatten(schema, root, depth = 0) {
  if (!isObject(schema) || depth > MAX_REFERENCES) {
    return {};
  }

  const alternatives = listIn(schema.anyOf ?? schema.oneOf);
  const notNull = alternatives.filter(alternative => alternative?.type !== 'null');
  const isOptional = alternatives.length === 2 && notNull.length === 1;
  const referred = typeof schema.$ref === 'string' ? [follow(schema.$ref, root)] : [];
  const others = [...referred, ...listIn(schema.allOf), ...isOptional ? notNull : []];
  const parts = [...others.map(other => flatten(other, root, depth + 1)), schema];
  /** @type {Schema} */
  const joined = Object.assign({}, ...parts);
  joined.properties = Object.fromEntries(parts.flatMap(part => Object.entries(part.properties ?? {})));
  joined.required = parts.flatMap(part => listIn(part.required));
  return isOptional && joined.type ? { ...joined, type: [joined.type, 'null'].flat() } : joined;
}

/**
 * @param {Schema} schema of an object
 * @param {Schema} root
 * @returns {Property[]}
 */
export function propertiesOf(schema, root) {
  const { properties = {}, required = [] } = flatten(schema, root);
  const names = new Set([...Object.keys(properties), ...required.map(textOf)]);
  return [...names].filter(name => properties[name] !== false).map(name => {
    const flat = flatten(properties[name], root);
    const isNullable = [flat.type].flat().includes('null') || listIn(flat.enum).includes(null);
    return { name, schema: flat, root, isRequired: required.includes(name), isNullable };
  });
}

/** @param {Property} property of an array */
export const itemsOf = ({ schema, root }) => flatten(schema.items, root);

/**
 * Returns the one type other than null that the schema allows; undefined if there are several.
 * @param {Schema} schema
 * @returns {string | undefined}
 */
export function typeOf(schema) {
  const types = [schema.type].flat().filter(type => type !== 'null');
  return types.length === 1 ? types[0] : undefined;
}

/**
 * Returns the values that the schema allows, if they can be listed.
 * @param {Schema} schema
 * @returns {unknown[] | undefined}
 */
export function choicesOf(schema) {
  if (Array.isArray(schema.enum)) {
    return schema.enum;
  }

  if ('const' in schema) {
    return [schema.const];
  }

  return typeOf(schema) === 'boolean' ? [true, false] : undefined;
}

/**
 * @param {Property} property
 * @returns {string}
 */
export const labelOf = ({ name, schema }) => typeof schema.title === 'string' ? schema.title : name;
