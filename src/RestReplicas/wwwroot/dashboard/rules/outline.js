// @ts-check
// A schema as a table of its members, in words.

import { textOf } from '../data/words.js';
import { make } from '../shared/dom.js';
import { itemsOf, propertiesOf, typeOf } from './schemas.js';

/** @import { Property, Schema } from './schemas.js' */

const KINDS = new Map([
  ['string', 'text'], ['integer', 'whole number'], ['number', 'number'], ['boolean', 'yes or no'], ['array', 'list'],
  ['object', 'object'], ['null', 'null'],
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
  minItems: length => length === 1 ? 'not empty' : `at least ${textOf(length)} items`,
  maxItems: length => `at most ${textOf(length)} items`,
  pattern: pattern => `matches ${textOf(pattern)}`,
};

/**
 * @param {Schema} schema
 * @param {(name: string, isRequired: boolean) => void} [setRequired] if the user may change that
 */
export function outlineOf(schema, setRequired) {
  const properties = propertiesOf(schema, schema);
  if (!properties.length) {
    return make('p', { class: 'quiet' }, 'The schema names no members.');
  }

  const rows = properties.map(property => make('tr', {},
    make('th', { scope: 'row' }, property.name),
    make('td', {}, kindOf(property), make('div', { class: 'quiet' }, limitsOf(property.schema))),
    make('td', {}, setRequired ? requiredBox(property, setRequired) : property.isRequired && 'yes')));
  const head = make('tr', {}, ['Member', 'Kind', 'Required'].map(name => make('th', { scope: 'col' }, name)));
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
