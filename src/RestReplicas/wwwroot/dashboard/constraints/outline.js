// @ts-check
// A schema as a table of its fields, in words.

import { shorten, textOf } from '../data/formatting.js';
import { make } from '../shared/dom.js';
import { itemsOf, propertiesOf, typeOf } from './schemas.js';

/** @import { Property, Schema } from './schemas.js' */

/**
 * The changes that the user can make by clicks.
 * @typedef {object} Edits
 * @property {(name: string, isRequired: boolean) => void} setRequired
 * @property {(property: Property) => unknown[] | undefined} valuesFor returns the values of a closed list to offer
 * @property {(property: Property, isClosed: boolean) => void} setClosed
 */

const MAX_PATTERN = 40;
const MAX_LIST = 300;

const KINDS = new Map([
  ['integer', 'whole number'], ['boolean', 'yes or no'],
  ['date', 'date'], ['date-time', 'date and time'], ['email', 'e-mail address'], ['uuid', 'UUID'],
]);

/** @type {Record<string, (rule: any) => string>} */
const LIMITS = {
  enum: values => `one of: ${[values].flat().map(textOf).join(', ')}`,
  minimum: bound => `at least ${textOf(bound)}`,
  maximum: bound => `at most ${textOf(bound)}`,
  exclusiveMinimum: bound => `more than ${textOf(bound)}`,
  exclusiveMaximum: bound => `less than ${textOf(bound)}`,
  minLength: length => length === 1 ? 'not empty' : `at least ${textOf(length)} characters`,
  maxLength: length => `at most ${textOf(length)} characters`,
  minItems: length => length === 1 ? 'not empty' : `at least ${textOf(length)} elements`,
  maxItems: length => `at most ${textOf(length)} elements`,
  pattern: pattern => textOf(pattern).length > MAX_PATTERN ? 'matches a pattern' : `matches ${textOf(pattern)}`,
};

/**
 * @param {Schema} schema
 * @param {Edits} [edits]
 */
export function outlineOf(schema, edits) {
  const properties = propertiesOf(schema, schema);
  if (!properties.length) {
    return make('p', { class: 'quiet' }, 'The schema names no fields.');
  }

  const rows = properties.map(property => make('tr', {},
    make('th', { scope: 'row' }, property.name),
    make('td', {}, kindOf(property), constraintsOf(property, edits)),
    make('td', {}, edits ? requiredBox(property, edits.setRequired) : property.isRequired && 'yes')));
  const head = make('tr', {}, ['Field', 'Type', 'Required'].map(name => make('th', { scope: 'col' }, name)));
  return make('div', { class: 'scroll' }, make('table', {}, make('thead', {}, head), make('tbody', {}, rows)));
}

/**
 * @param {Property} property
 * @param {(name: string, isRequired: boolean) => void} setRequired
 */
function requiredBox({ name, isRequired }, setRequired) {
  return make('input', {
    type: 'checkbox',
    checked: isRequired,
    'aria-label': `${name} is required`,
    'data-key': name,
    change: event => setRequired(name, event.target.checked),
  });
}

/**
 * @param {Property} property
 * @param {Edits} [edits]
 */
function constraintsOf(property, edits) {
  const values = edits?.valuesFor(property);
  if (!edits || !values) {
    const inner = [property.schema, itemsOf(property)].flatMap(({ required = [] }) => required).map(textOf);
    const requirement = inner.length > 0 && make('p', {}, `requires ${inner.join(', ')}`);
    return make('div', { class: 'quiet' }, limitsOf(property.schema), requirement);
  }

  const { enum: list, ...others } = property.schema;
  const listed = shorten(values.map(textOf).join(', '), MAX_LIST);
  const box = make('input', {
    type: 'checkbox',
    checked: list !== undefined,
    'aria-label': `${property.name}: allow only ${listed}`,
    'data-key': `values of ${property.name}`,
    change: event => edits.setClosed(property, event.target.checked),
  });
  const offer = make('label', { class: 'check' }, box, `Allow only ${listed}`);
  return make('div', { class: 'quiet' }, limitsOf(others), offer);
}

/** @param {Property} property */
function kindOf(property) {
  if ('enum' in property.schema) {
    return 'choice';
  }

  const items = typeOf(property.schema) === 'array' && itemsOf(property);
  return items && items.type ? `${kindsIn(property.schema)} (${kindsIn(items)})` : kindsIn(property.schema);
}

/** @param {Schema} schema */
function kindsIn({ type = [], format }) {
  const kinds = [type].flat().map(one => (one === 'string' && KINDS.get(format)) || KINDS.get(one) || textOf(one));
  return kinds.join(' or ') || 'any value';
}

/** @param {Schema} schema */
function limitsOf(schema) {
  const keywords = Object.keys(LIMITS).filter(keyword => keyword in schema);
  return keywords.map(keyword => LIMITS[keyword](schema[keyword])).join('; ');
}
