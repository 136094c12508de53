// Translates the argument of modify() to the nodes' language (docs/build/updates.md).

import { checkText } from '../arguments/checks.js';
import { jsonCopy } from '../arguments/json.js';
import { UPDATE_OPERATORS } from '../arguments/patches.js';
import { afterToJson, checkOrdered, invalid, isRecord } from '../arguments/values.js';
import { elementFilters } from '../queries/filters.js';
import { isContainerText } from '../queries/operands.js';
import { Condition } from '../queries/operators.js';
import { FieldUpdate } from './operators.js';

/** @typedef {[operator: string, path: string, operand: string]} UpdateEntry The operand is JSON text. */

/** @type {Record<string, (path: string, operands: unknown[], subject: string) => UpdateEntry>} */
const UPDATE_ENTRIES = {
  unset: path => ['$unset', path, '""'],
  setOnInsert: (path, [value], subject) => ['$setOnInsert', path, literalText(value, subject)],
  renameFrom: (path, [source], subject) => ['$rename', updatePath(checkText(source, subject)), JSON.stringify(path)],
  inc: (path, [amount], subject) => ['$inc', path, amountText(amount, subject)],
  min: (path, [bound], subject) => ['$min', path, extremeText(bound, subject)],
  max: (path, [bound], subject) => ['$max', path, extremeText(bound, subject)],
  push: (path, values, subject) => ['$push', path, eachText(values, subject)],
  addToSet: (path, values, subject) => ['$addToSet', path, eachText(values, subject)],
  pull: (path, [value], subject) => ['$pull', path, pulledValueText(value, subject)],
  pullWhere: (path, [condition]) => ['$pull', path, pulledConditionText(condition, path)],
};

/**
 * Returns an update as JSON text. Fields that are undefined are left out, as in a patch.
 * @param {unknown} given
 */
export function updateText(given) {
  const update = afterToJson(given); // throws for an operator without a path
  if (!isRecord(update)) {
    const advice = typeof given === 'function'
      ? 'To change a document with a function, call update().'
      : "Pass an object with paths: { status: 'paid', views: inc(1) }.";
    throw invalid('The update', given, advice);
  }

  /** @type {Record<string, string[]>} */
  const fieldsByOperator = {};
  for (const [key, value] of Object.entries(update)) {
    if (value !== undefined) {
      const [operator, path, operand] = updateEntry(updatePath(key), value);
      fieldsByOperator[operator] ??= [];
      fieldsByOperator[operator].push(`${JSON.stringify(path)}:${operand}`);
    }
  }

  const groups = Object.entries(fieldsByOperator).map(([operator, fields]) => `"${operator}":{${fields.join(',')}}`);
  return groups.length === 0 ? '{"$set":{}}' : `{${groups.join(',')}}`;
}

/**
 * @param {string} path
 * @param {unknown} value a value to set, or an operator
 * @returns {UpdateEntry}
 */
function updateEntry(path, value) {
  if (value instanceof FieldUpdate) {
    return UPDATE_ENTRIES[value.operator](path, value.operands, `The argument of ${value.operator}() for '${path}'`);
  }

  return ['$set', path, literalText(value, `The value for '${path}'`)];
}

/**
 * A path that begins with $ names a field, as in a filter.
 * @param {string} path
 */
function updatePath(path) {
  if (UPDATE_OPERATORS.includes(path)) {
    throw new TypeError(`'${path}' is not a path. In modify(), operators are functions: { paid: true, n: inc(1) }.`);
  }

  return path.startsWith('$') ? `\\${path}` : path;
}

/**
 * @param {unknown} value
 * @param {string} subject
 */
function literalText(value, subject) {
  return JSON.stringify(jsonCopy(value, subject, { isField: true }));
}

/**
 * @param {unknown} amount
 * @param {string} subject
 */
function amountText(amount, subject) {
  if (!Number.isFinite(amount) && typeof amount !== 'bigint') {
    throw invalid(subject, amount, 'Pass a finite number.');
  }

  return String(amount);
}

/**
 * @param {unknown} bound
 * @param {string} subject
 */
function extremeText(bound, subject) {
  checkOrdered(bound, subject);
  const text = literalText(bound, subject);
  if (text === 'null' || isContainerText(text)) {
    throw invalid(subject, bound, 'Pass a number, a string or a Date.');
  }

  return text;
}

/**
 * Inside $each, a node takes every object for a value.
 * @param {unknown[]} values
 * @param {string} subject
 */
function eachText(values, subject) {
  return `{"$each":[${values.map(value => literalText(value, subject)).join(',')}]}`;
}

/**
 * Without $eq, a node would take an object for a filter.
 * @param {unknown} value
 * @param {string} subject
 */
function pulledValueText(value, subject) {
  if (value instanceof Condition) {
    throw new TypeError(`${subject} is a condition. Write pullWhere(${value.operator}(…)).`);
  }

  const text = literalText(value, subject);
  return text.startsWith('{') ? `{"$eq":${text}}` : text;
}

/**
 * @param {unknown} condition
 * @param {string} path
 */
function pulledConditionText(condition, path) {
  const alternatives = elementFilters(condition, path);
  if (alternatives.length > 1) {
    throw new TypeError(
      `pullWhere() for '${path}' has alternatives for a plain value, which the nodes' language cannot say. `
      + 'Use oneOf(), or one update for each alternative.');
  }

  return alternatives[0] ?? '{"$in":[]}';
}
