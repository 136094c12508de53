// @ts-check
// Reads numbers as people type them. Numbers stay strings here, so that they keep their digits.

/** @import { Reading } from './question.js' */

const JSON_NUMBER = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/;

/** Digits in groups of three. In India, all groups but the last have two. */
const GROUPED = /^[1-9](\d{0,2}([.,'’\s])(\d{3}\2)*|\d?,(\d\d,)+)\d{3}$/;

/** @param {string} text */
export const isJsonNumber = text => JSON_NUMBER.test(text);

/**
 * Returns the same string for equal numbers, such as 4.50 and 45e-1.
 * @param {string} json
 */
export function canonicalNumber(json) {
  const [, sign, whole, fraction = '', exponent = '0'] = JSON_NUMBER.exec(json) ?? [];
  const digits = (whole + fraction).replace(/^0+/, '');
  const significant = digits.slice(0, [...digits].findLastIndex(digit => digit !== '0') + 1);
  return significant ? `${sign}0.${significant}e${BigInt(exponent) + BigInt(digits.length - fraction.length)}` : '0';
}

/**
 * Returns the numbers that the input may mean, as JSON: one for 4,50 or 1.000,5, and two for 1.000.
 * @param {string} typed
 */
export function numbersIn(typed) {
  const text = typed.trim().replace(/^[−–]/, '-');
  if (/e/i.test(text)) {
    return isJsonNumber(text) ? [text] : [];
  }

  return [...new Set(['.', ','].flatMap(separator => readWith(separator, text) ?? []))];
}

/**
 * @param {string} separator before the decimals
 * @param {string} text
 */
function readWith(separator, text) {
  const [whole, fraction = '', ...rest] = text.replace(/^-/, '').split(separator);
  const digits = GROUPED.test(whole) ? whole.replace(/\D/g, '') : whole;
  if (rest.length || !/^\d+$/.test(digits + fraction)) {
    return undefined;
  }

  const sign = text.startsWith('-') ? '-' : '';
  return `${sign}${BigInt(digits)}${fraction && `.${fraction}`}`;
}

/**
 * Reads a number as JSON. The browser's language does not decide a doubt, because it may not be its user's.
 * @param {string} typed
 * @returns {Reading}
 */
export function readNumber(typed) {
  const numbers = numbersIn(typed);
  if (numbers.length < 2) {
    return numbers.length ? { value: numbers[0] } : { problem: 'Enter a number, such as 1200 or 4.50.' };
  }

  const [decimal, whole] = numbers.map(Number).sort((one, other) => Math.abs(one) - Math.abs(other)).map(String);
  return {
    problem: `Which number is ${typed.trim()}?`,
    choices: [{ label: whole, value: whole }, { label: `${decimal} (decimal)`, value: decimal }],
  };
}
