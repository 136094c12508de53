// @ts-check
// The controls of a form. Each shows a value, and turns what the user enters into JSON. The node judges the result.

import { compact, indent, parse } from '../data/json.js';
import { isJson } from '../data/spans.js';
import { textOf } from '../data/formatting.js';
import { choicesOf, itemsOf, typeOf } from '../constraints/schemas.js';
import { input, make, visible } from '../shared/dom.js';
import { numbersIn, readNumber } from '../values/numbers.js';
import { Question } from '../values/question.js';
import { hasUsualYear, isDate, isInstant } from '../values/times.js';
import { timeControl } from './time.js';

/** @import { Property } from '../constraints/schemas.js' */

/**
 * Takes the new value as JSON, or undefined if the field is empty.
 * @typedef {(json: string | undefined) => void} Change
 */

/**
 * @typedef {object} Control
 * @property {HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement} control
 * @property {Question} [question]
 * @property {string} [tip]
 * @property {string} [cleared] the JSON of the member while the field is empty; without it, the member is removed
 */

const LONG_TEXT = 60;
const SHOWN_AS_EMPTY = ['""', '[]', 'null'];
const NO_CHOICE = '–';

/**
 * @param {Property} property
 * @param {string | undefined} json the present value
 * @param {Change} change
 * @returns {Control}
 */
export function controlFor(property, json, change) {
  const value = json === undefined || json === 'null' ? undefined : parse(json);
  const choices = choicesOf(property.schema);
  if (choices) {
    return choice(property, choices, json, change);
  }

  const cleared = looksEmpty(json) ? json : emptyValue(property); // typing and erasing changes nothing
  const type = typeOf(property.schema);
  if (type === 'number' || type === 'integer') {
    return { ...number(value, change), cleared };
  }

  if (type === 'string' && isPlainText(value ?? '')) {
    return { ...text(property, value ?? '', change), cleared };
  }

  if (hasTextItems(property) && isListOfLines(value ?? [])) {
    return { ...lines(value ?? [], change), cleared };
  }

  return raw(json, change);
}

/** @param {string | undefined} json */
export const looksEmpty = json => SHOWN_AS_EMPTY.includes(compact(json ?? ''));

/**
 * Returns the value of an empty field: none, unless the schema requires the member and allows an empty value.
 * @param {Property} property
 */
function emptyValue({ schema, isRequired, isNullable }) {
  if (!isRequired) {
    return undefined;
  }

  if (isNullable) {
    return 'null';
  }

  if (typeOf(schema) === 'array') {
    return '[]';
  }

  return typeOf(schema) === 'string' && !schema.format && !schema.enum ? '""' : undefined;
}

/**
 * Whether a field shows the value as it is. Other texts are edited as JSON, which has escapes.
 * @param {unknown} value
 * @returns {value is string}
 */
const isPlainText = value => typeof value === 'string' && value === visible(value) && !value.includes('\r');

/** @param {Property} property */
const hasTextItems = property => typeOf(property.schema) === 'array' && typeOf(itemsOf(property)) === 'string';

/** @param {unknown} value */
function isListOfLines(value) {
  return Array.isArray(value) && value.every(item => isPlainText(item) && item !== '' && !item.includes('\n'));
}

/**
 * @param {Property} property
 * @param {unknown[]} choices
 * @param {string | undefined} json
 * @param {Change} change
 */
function choice(property, choices, json, change) {
  const present = json === undefined ? [] : [parse(json)];
  const all = new Map([...choices, ...present].map(one => [JSON.stringify(one), labelOf(one)]));
  const areDistinct = new Set([NO_CHOICE, '', ...all.values()]).size === all.size + 2; // unlike 1 and "1"
  const options = [...all].map(([value, label]) => make('option', { value }, areDistinct ? label : value));
  const cleared = all.has('null') ? undefined : emptyValue(property);
  const control = make('select', { change: event => change(event.target.value || undefined) },
    make('option', { value: '' }, NO_CHOICE), options);
  control.value = JSON.stringify(present[0]) ?? '';
  return { control, cleared };
}

/** @param {unknown} value */
function labelOf(value) {
  if (typeof value === 'boolean') {
    return value ? 'yes' : 'no';
  }

  return textOf(value);
}

/**
 * A text input keeps all digits, which an input for numbers does not.
 * @param {unknown} value
 * @param {Change} change
 */
function number(value, change) {
  const control = input({ class: 'number', value: visible(textOf(value)) });
  const question = new Question(control);
  control.addEventListener('input', () => {
    question.clear();
    if (control.value.trim() === '') {
      change(undefined);
      return;
    }

    const reading = readNumber(control.value);
    change(JSON.stringify(value)); // an open question leaves the stored number, and not the 1.00 on the way to 1.000
    question.settle(reading, json => {
      if ('problem' in reading) {
        control.value = json;
      }

      change(json);
    });
  });
  return { control, question };
}

/**
 * @param {Property} property
 * @param {string} value
 * @param {Change} change
 */
function text({ schema }, value, change) {
  if (schema.format === 'date-time' || ('pattern' in schema && isInstant(value))) {
    return timeControl(schema, value, change);
  }

  if (schema.format === 'date' && (value === '' || isDate(value))) {
    return day(value, change);
  }

  /** @param {{ target: { value: string } }} event */
  const read = ({ target }) => change(quoted(target.value));
  const control = value.length > LONG_TEXT || value.includes('\n')
    ? make('textarea', { input: read })
    : input({ type: 'text', inputmode: schema.format === 'email' && 'email', input: read });
  control.value = value;
  return { control };
}

/**
 * @param {string} stored empty if there is none
 * @param {Change} change
 */
function day(stored, change) {
  const control = input({ type: 'date', value: stored });
  control.addEventListener('input', () => {
    const isMistyped = control.value !== '' && control.value !== stored && !hasUsualYear(control.value);
    control.setCustomValidity(isMistyped ? 'The year has four digits.' : '');
    change(quoted(isMistyped ? stored : control.value));
  });
  return { control };
}

/** @param {string} entered */
const quoted = entered => entered === '' ? undefined : JSON.stringify(entered);

/**
 * @param {string[]} items
 * @param {Change} change
 */
function lines(items, change) {
  const read = () => {
    const entered = control.value.split('\n').filter(Boolean).map(quoted);
    change(entered.length ? `[${entered.join(', ')}]` : undefined);
  };
  const control = make('textarea', { input: read });
  control.value = items.join('\n');
  return { control, tip: 'One on each line' };
}

/**
 * @param {string | undefined} json
 * @param {Change} change
 */
function raw(json, change) {
  const read = () => {
    const entered = control.value.trim();
    control.setCustomValidity(problemInJson(entered));
    if (control.validity.valid) {
      change(entered || undefined);
    }
  };
  const control = make('textarea', { class: 'json', spellcheck: 'false', autocapitalize: 'off', input: read });
  control.value = indent(json ?? '');
  return { control, tip: 'As JSON', cleared: looksEmpty(json) ? json : undefined };
}

/** @param {string} entered */
function problemInJson(entered) {
  if (numbersIn(entered).length > 1) {
    return `Write ${entered.replace(/[.,]/, '')} for a whole number, or ${entered.replace(',', '.')}0 for a decimal.`;
  }

  return entered === '' || isJson(entered) ? '' : 'This is not valid JSON. A string needs double quotes.';
}
