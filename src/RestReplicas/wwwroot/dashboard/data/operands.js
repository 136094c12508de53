// @ts-check
// Reads the value that the user has typed for a filter, by the kind of values that the field has. A value of another
// kind is refused, because "is not" would select every document.

import { numbersIn, readNumber } from '../values/numbers.js';
import { isInstant, readLocalTime, readPeriod } from '../values/times.js';
import { isDay, toIso } from './days.js';
import { isNumber, isObject, nameOf } from './fields.js';
import { splitValues, withPlainQuotes } from './query.js';

/** @import { Reading } from '../values/question.js' */

const COMPARING = ['eq', 'ne', 'gt', 'gte', 'lt', 'lte'];
const BOOLEANS = new Map([['true', 'true'], ['yes', 'true'], ['false', 'false'], ['no', 'false']]);

/** Quotes around a whole value. Those within a value are part of it. */
const QUOTED_VALUE = /(?<=^|,)\s*[“”„][^“”„]*[“”]\s*(?=,|$)/g;

/** @param {string} kind */
const expected = kind => ({ problem: `Write ${kind}, or put a string in double quotes.` });

/**
 * Returns the value as the address has it.
 * @param {string} input
 * @param {string} operator
 * @param {{ path: string, example: unknown }} field
 * @returns {Reading}
 */
export function readOperand(input, operator, { path, example }) {
  if (isObject(example) && operator !== 'exists') {
    const [name = 'name'] = Object.keys(example);
    return { problem: `Choose a field inside ${nameOf(path)}, such as ${nameOf(path)}.${name}.` };
  }

  const typed = input.replace(QUOTED_VALUE, withPlainQuotes);
  if (operator === 'in' || operator === 'nin') {
    return readList(typed, example);
  }

  if (COMPARING.includes(operator)) {
    return readValue(typed.trim() || typed, example);
  }

  return { value: isDay(example) ? toIso(typed) : typed };
}

/**
 * @param {string} typed
 * @param {unknown} example
 * @returns {Reading}
 */
function readList(typed, example) {
  if (isNumber(example) && /\d,\d/.test(typed)) {
    return { problem: 'Put a space after each comma, and write decimals with a point: 4.50, 12.' };
  }

  const values = [];
  for (const item of splitValues(typed)) {
    const reading = readValue(item, example);
    if ('problem' in reading) {
      return { problem: reading.choices ? `${reading.problem} Give it a filter of its own.` : reading.problem };
    }

    values.push(reading.value);
  }

  return values.length ? { value: values.join(', ') } : { problem: 'Enter values with commas between them.' };
}

/**
 * @param {string} typed
 * @param {unknown} example
 * @returns {Reading}
 */
function readValue(typed, example) {
  if (typed.startsWith('"') || typed === 'null') {
    return { value: typed };
  }

  if (typeof example === 'string' && readPeriod(example.split(/[T ]/)[0])) {
    return readTime(toIso(typed), example);
  }

  if (isNumber(example)) {
    return numbersIn(typed).length ? readNumber(typed) : expected('a number without a unit');
  }

  if (typeof example === 'boolean') {
    const value = BOOLEANS.get(typed.toLowerCase());
    return value ? { value } : expected('true or false');
  }

  return { value: typed };
}

/**
 * @param {string} value
 * @param {string} example
 * @returns {Reading}
 */
function readTime(value, example) {
  const period = readPeriod(value);
  if (!period && !isInstant(value)) {
    return expected(`a date like ${example.slice(0, 10)}`);
  }

  const reading = period && value.includes(':') && isInstant(example) && readLocalTime(period.local[0]);
  return reading && 'problem' in reading ? reading : { value };
}
