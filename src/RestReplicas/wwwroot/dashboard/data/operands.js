// @ts-check
// Reads the value that the user has typed for a filter, by the kind of values that the field has.

import { numbersIn, readNumber } from '../values/numbers.js';
import { isInstant, readLocalTime, readPeriod } from '../values/times.js';
import { isDay, toIso } from './days.js';
import { isNumber } from './members.js';
import { splitValues } from './query.js';

/** @import { Reading } from '../values/question.js' */

const COMPARING = ['eq', 'ne', 'gt', 'gte', 'lt', 'lte'];

/**
 * Returns the value as the address has it.
 * @param {string} typed
 * @param {string} operator
 * @param {unknown} example a value of the field
 * @returns {Reading}
 */
export function readOperand(typed, operator, example) {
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

  return isNumber(example) && numbersIn(typed).length ? readNumber(typed) : { value: typed };
}

/**
 * @param {string} value
 * @param {string} example
 * @returns {Reading}
 */
function readTime(value, example) {
  const period = readPeriod(value);
  if (!period && !isInstant(value)) {
    return { problem: `Write a date like ${example.slice(0, 10)}, or put any other string in double quotes.` };
  }

  const reading = period && value.includes(':') && isInstant(example) && readLocalTime(period.local[0]);
  return reading && 'problem' in reading ? reading : { value };
}
