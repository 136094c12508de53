// @ts-check
// Checks documents against a schema that is not saved yet, which nodes cannot do. It takes the keywords that nodes
// take, but compares numbers as JavaScript does. Writes are checked by nodes only.

import { isObject } from '../data/members.js';
import { follow, isDate } from './schemas.js';

/** @import { Schema } from './schemas.js' */

/** @typedef {(schema: Schema | boolean, value: unknown) => boolean} Fits */

/**
 * Checks one keyword.
 * @template Value
 * @typedef {Record<string, (rule: any, value: Value, schema: Schema, fits: Fits) => boolean>} Keywords
 */

const TIME = /^[Tt]([01]\d|2[0-3]):[0-5]\d:([0-5]\d|60)(\.\d+)?([Zz]|[+-]([01]\d|2[0-3]):[0-5]\d)$/;
const MAILBOX = /^([\w!#$%&'*+/=?^`{|}~-]+(\.[\w!#$%&'*+/=?^`{|}~-]+)*|"([ !#-[\]-~]|\\[ -~])*")$/;
const DOMAIN = /^([a-z\d]([a-z\d-]*[a-z\d])?(\.[a-z\d]([a-z\d-]*[a-z\d])?)*|\[[!-Z^-~]+\])$/i;

/** @type {Map<string, (text: string) => boolean>} */
export const FORMATS = new Map([
  ['date', isDate],
  ['date-time', text => isDate(text.slice(0, 10)) && TIME.test(text.slice(10))],
  ['email', text => {
    const at = text.lastIndexOf('@');
    return at > 0 && MAILBOX.test(text.slice(0, at)) && DOMAIN.test(text.slice(at + 1));
  }],
  ['uuid', text => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text)],
]);

/** @param {unknown} value */
export function jsonTypeOf(value) {
  if (value === null) {
    return 'null';
  }

  return Array.isArray(value) ? 'array' : typeof value;
}

/**
 * Returns the same text for equal values.
 * @param {unknown} value
 */
function canonical(value) {
  return JSON.stringify(value, (_, part) => isObject(part)
    ? Object.fromEntries(Object.keys(part).sort().map(name => [name, part[name]]))
    : part);
}

/**
 * Nodes match code points, as with the flag u, but also take escapes such as \- that this flag forbids.
 * @param {string} pattern
 * @param {string} text
 */
function matches(pattern, text) {
  try {
    return new RegExp(pattern, 'u').test(text);
  } catch {
    return new RegExp(pattern).test(text);
  }
}

/** @type {Keywords<unknown>} */
const FOR_ALL = {
  type: (types, value) => [types].flat()
    .some(type => type === 'integer' ? Number.isInteger(value) : type === jsonTypeOf(value)),
  enum: (values, value) => values.map(canonical).includes(canonical(value)),
  const: (only, value) => canonical(only) === canonical(value),
  allOf: (parts, value, _, fits) => [...parts].every(part => fits(part, value)),
  anyOf: (parts, value, _, fits) => [...parts].some(part => fits(part, value)),
  oneOf: (parts, value, _, fits) => [...parts].filter(part => fits(part, value)).length === 1,
  not: (part, value, _, fits) => !fits(part, value),
  if: (condition, value, schema, fits) => fits((fits(condition, value) ? schema.then : schema.else) ?? true, value),
};

/** @type {Keywords<number>} */
const FOR_NUMBERS = {
  minimum: (bound, number) => number >= bound,
  maximum: (bound, number) => number <= bound,
  exclusiveMinimum: (bound, number) => number > bound,
  exclusiveMaximum: (bound, number) => number < bound,
  // Rounded, because 0.3 ÷ 0.1 is not exactly 3.
  multipleOf: (divisor, number) => Number.isInteger(Number((number / divisor).toPrecision(15))),
};

/** @type {Keywords<string>} */
const FOR_STRINGS = {
  minLength: (length, text) => [...text].length >= length,
  maxLength: (length, text) => [...text].length <= length,
  pattern: matches,
  format: (format, text) => FORMATS.get(format)?.(text) ?? true,
};

/** @type {Keywords<unknown[]>[string]} */
const fitsInOrder = (parts, items, _, fits) => items.every((item, index) => fits(parts[index] ?? true, item));

/** @type {Keywords<unknown[]>} */
const FOR_ARRAYS = {
  minItems: (length, items) => items.length >= length,
  maxItems: (length, items) => items.length <= length,
  uniqueItems: (isUnique, items) => !isUnique || new Set(items.map(canonical)).size === items.length,
  prefixItems: fitsInOrder,
  items: (rule, items, schema, fits) => Array.isArray(rule)
    ? fitsInOrder(rule, items, schema, fits)
    : items.slice(schema.prefixItems?.length ?? 0).every(item => fits(rule, item)),
  additionalItems: (rule, items, schema, fits) => !Array.isArray(schema.items)
    || items.slice(schema.items.length).every(item => fits(rule, item)),
  contains: (rule, items, { minContains = 1, maxContains = Infinity }, fits) => {
    const { length } = items.filter(item => fits(rule, item));
    return length >= minContains && length <= maxContains;
  },
};

/** @type {Keywords<Record<string, unknown>>[string]} */
const fitsDependencies = (rules, object, _, fits) => Object.entries(rules)
  .filter(([name]) => Object.hasOwn(object, name))
  .every(([, rule]) => fits(Array.isArray(rule) ? { required: rule } : rule, object));

/** @type {Keywords<Record<string, unknown>>} */
const FOR_OBJECTS = {
  minProperties: (size, object) => Object.keys(object).length >= size,
  maxProperties: (size, object) => Object.keys(object).length <= size,
  required: (names, object) => [...names].every(name => Object.hasOwn(object, name)),
  properties: (rules, object, _, fits) => Object.keys(rules)
    .every(name => !Object.hasOwn(object, name) || fits(rules[name], object[name])),
  patternProperties: (rules, object, _, fits) => Object.keys(rules)
    .every(pattern => Object.keys(object).every(name => !matches(pattern, name) || fits(rules[pattern], object[name]))),
  additionalProperties: (rule, object, { properties = {}, patternProperties = {} }, fits) => Object.keys(object)
    .filter(name => !Object.hasOwn(properties, name))
    .filter(name => !Object.keys(patternProperties).some(pattern => matches(pattern, name)))
    .every(name => fits(rule, object[name])),
  propertyNames: (rule, object, _, fits) => Object.keys(object).every(name => fits(rule, name)),
  dependencies: fitsDependencies,
  dependentRequired: fitsDependencies,
  dependentSchemas: fitsDependencies,
};

/** @type {Map<string, Map<string, Keywords<any>[string]>>} */
const KEYWORDS_BY_TYPE = new Map(Object.entries({
  null: {},
  boolean: {},
  number: FOR_NUMBERS,
  string: FOR_STRINGS,
  array: FOR_ARRAYS,
  object: FOR_OBJECTS,
}).map(([type, keywords]) => [type, new Map(Object.entries({ ...FOR_ALL, ...keywords }))]));

/**
 * Returns a function that checks a value against a part of the schema. It throws if the schema is malformed.
 * @param {Schema} root
 * @returns {Fits}
 */
export function validatorFor(root) {
  const isDraft7 = String(root.$schema).includes('draft-07');

  /** @type {Fits} */
  function fits(schema, value) {
    if (typeof schema === 'boolean') {
      return schema;
    }

    if ('$ref' in schema) {
      const fitsReferred = fits(follow(schema.$ref, root), value);
      if (!fitsReferred || isDraft7) { // draft 7 ignores the keywords beside a reference
        return fitsReferred;
      }
    }

    const keywords = KEYWORDS_BY_TYPE.get(jsonTypeOf(value));
    return Object.keys(schema).every(keyword => keywords?.get(keyword)?.(schema[keyword], value, schema, fits) ?? true);
  }

  return fits;
}
