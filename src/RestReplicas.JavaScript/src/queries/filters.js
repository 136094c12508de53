// Translates the argument of where() to the nodes' language. The result is built as JSON text, which keeps the digits
// of long numbers.

import { documentText } from '../arguments/json.js';
import { afterToJson, invalid, isRecord } from '../arguments/values.js';
import { elementMatches, operatorsText } from './elements.js';
import {
  boundText, isContainerText, lengthText, patternOperators, stringText, typeText, valueText, valueTexts,
} from './operands.js';
import { Condition } from './operators.js';

/** @typedef {Record<string, string>} Operators JSON texts by the names of operators. All of them must hold. */

/**
 * What a program asks of one value, with its operands checked.
 * @typedef {{ logic: 'and' | 'or' | 'not', parts: ValueTest[] } | { operators: Operators }} ValueTest
 */

/** @type {Record<string, (operand: unknown, subject: string) => ValueTest>} */
const VALUE_TESTS = {
  eq: (value, subject) => testWith('$eq', valueText(value, subject)),
  ne: (value, subject) => testWith('$ne', valueText(value, subject)),
  gt: (value, subject) => testWith('$gt', boundText(value, subject)),
  gte: (value, subject) => testWith('$gte', boundText(value, subject)),
  lt: (value, subject) => testWith('$lt', boundText(value, subject)),
  lte: (value, subject) => testWith('$lte', boundText(value, subject)),
  oneOf: (values, subject) => listTest(valueTexts(values, subject), '$in', '$eq', 'or'),
  noneOf: (values, subject) => listTest(valueTexts(values, subject), '$nin', '$ne', 'and'),
  hasAll: (values, subject) => (
    { logic: 'and', parts: valueTexts(values, subject).map(text => testWith('$eq', text)) }),
  hasLength: (length, subject) => testWith('$size', lengthText(length, subject)),
  hasType: (type, subject) => testWith('$type', typeText(type, subject)),
  like: (text, subject) => text === '' ? { logic: 'and', parts: [] } : testWith('$like', stringText(text, subject)),
  startsWith: (text, subject) => testWith('$prefix', stringText(text, subject)),
  equalsIgnoreCase: (text, subject) => testWith('$ieq', stringText(text, subject)),
  matches: (pattern, subject) => ({ operators: patternOperators(pattern, subject) }),
};

/** The filter of a condition that asks for nothing. As an empty alternative, it makes a node refuse a change. */
export const EMPTY_CONDITION = '{"$or":[{}]}';

/**
 * Returns the argument of where() as JSON text.
 * @param {unknown[]} given
 */
export function whereText(given) {
  if (given.length > 1) {
    throw new TypeError('where() takes one filter. Join several with and(), or call where() again.');
  }

  return filterText(given[0]);
}

/**
 * Returns a filter of documents, or of an array's objects, as JSON text.
 * @param {unknown} given
 * @returns {string}
 */
export function filterText(given) {
  if (given instanceof Condition) {
    return combinedFilterText(given);
  }

  const filter = afterToJson(given); // throws for an operator that was spread into the object
  if (!isRecord(filter) || Object.getOwnPropertySymbols(filter).some(Object.prototype.propertyIsEnumerable, filter)) {
    throw invalid('The filter', given, "Pass an object with paths: { status: 'open' }, or {} for all documents.");
  }

  const fields = Object.entries(filter).map(([path, value]) => testText(escapedPath(path), readTest(value, path)));
  return fields.length === 0 ? '{}' : logicText('and', fields);
}

/**
 * @param {'and' | 'or' | 'not'} logic
 * @param {string[]} filters
 */
export function logicText(logic, filters) {
  if (filters.length === 0) {
    return logic === 'and' ? EMPTY_CONDITION : '{"$nor":[{}]}';
  }

  if (filters.length === 1 && logic !== 'not') {
    return filters[0];
  }

  return `{"${logic === 'not' ? '$nor' : `$${logic}`}":[${filters.join(',')}]}`;
}

/** @param {Condition} condition */
function combinedFilterText({ operator, operands }) {
  if (operator === 'jsonFilter') {
    return jsonFilterText(operands[0]);
  }

  if (!isLogic(operator)) {
    throw new TypeError(`${operator}() needs a path: { total: ${operator}(…) }.`);
  }

  return logicText(operator, operands.map(filterText));
}

/** @param {unknown} filter */
function jsonFilterText(filter) {
  const text = documentText(filter, 'The argument of jsonFilter');
  JSON.stringify(filter, (name, value) => {
    if (value === undefined) {
      throw invalid(`'${name}' in jsonFilter`, value, 'Without it, the filter would select more: give it a value.');
    }

    return typeof value === 'bigint' ? null : value; // which JSON.stringify would refuse
  });
  return text;
}

/**
 * @param {string} operator
 * @returns {operator is 'and' | 'or' | 'not'}
 */
function isLogic(operator) {
  return operator === 'and' || operator === 'or' || operator === 'not';
}

/**
 * A path that begins with $ names a field, such as the $type that .NET writes.
 * @param {string} path
 */
function escapedPath(path) {
  if (['$and', '$or', '$nor'].includes(path)) {
    throw new TypeError(`'${path}' is not a path. Use the functions and(), or() and not(), or jsonFilter().`);
  }

  if (/[^\\]\[[a-z]+\]$/.test(path)) {
    throw new TypeError(`'${path}' is not a path. In where(), an operator is a function: { total: gt(10) }.`);
  }

  return path.startsWith('$') ? `\\${path}` : path;
}

/**
 * @param {unknown} given a value or a condition
 * @param {string} path for messages
 * @returns {ValueTest}
 */
function readTest(given, path) {
  if (!(given instanceof Condition)) {
    return VALUE_TESTS.eq(given, `The value for '${path}'`);
  }

  const { operator, operands } = given;
  if (isLogic(operator)) {
    if (operands.length === 1 && Array.isArray(operands[0])) {
      throw new TypeError(
        `${operator}() for '${path}' has only an array. For its values, write oneOf() or noneOf(); for its conditions, `
        + 'and(...array) or or(...array); and to compare the whole array, eq(array).');
    }

    return { logic: operator, parts: operands.map(operand => readTest(operand, path)) };
  }

  switch (operator) {
    case 'some':
      return elementTest(operands[0], path);
    case 'isNull':
    case 'exists':
      if (operands.length > 0) {
        throw new TypeError(`${operator}() takes no argument. For the opposite, write not(${operator}()).`);
      }

      return operator === 'isNull' ? testWith('$eq', 'null') : testWith('$exists', 'true');
    case 'jsonFilter':
      throw new TypeError(`jsonFilter() is a whole filter, so it cannot stand after the path '${path}'.`);
    default:
      return VALUE_TESTS[operator](operands[0], `The argument of ${operator}() for '${path}'`);
  }
}

/**
 * @param {string} operator
 * @param {string} text
 * @returns {ValueTest}
 */
function testWith(operator, text) {
  return { operators: { [operator]: text } };
}

/**
 * In a list, a node refuses an object that looks like operators. So each of these is compared by itself.
 * @param {string[]} texts
 * @param {string} listOperator
 * @param {string} singleOperator
 * @param {'and' | 'or'} logic
 * @returns {ValueTest}
 */
function listTest(texts, listOperator, singleOperator, logic) {
  const mayLookLikeOperators = (/** @type {string} */ text) => text.startsWith('{') && text.includes('"$');
  const listed = texts.filter(text => !mayLookLikeOperators(text));
  const singles = texts.filter(mayLookLikeOperators).map(text => testWith(singleOperator, text));
  const list = testWith(listOperator, `[${listed.join(',')}]`);
  return { logic, parts: listed.length === 0 && singles.length > 0 ? singles : [list, ...singles] };
}

/**
 * Returns the filter that applies a test to a field.
 * @param {string} path
 * @param {ValueTest} test
 * @returns {string}
 */
function testText(path, test) {
  if ('logic' in test) {
    return logicText(test.logic, test.parts.map(part => testText(path, part)));
  }

  const { $eq } = test.operators;
  const isScalar = $eq !== undefined && !isContainerText($eq); // .valid takes no $eq
  return `{${JSON.stringify(path)}:${isScalar ? $eq : operatorsText(test.operators)}}`;
}

/**
 * @param {unknown} operand that of some()
 * @param {string} path
 * @returns {ValueTest}
 */
function elementTest(operand, path) {
  return { logic: 'or', parts: elementFilters(operand, path).map(text => testWith('$elemMatch', text)) };
}

/**
 * Returns conditions for an element of an array as JSON texts, of which any must hold.
 * @param {unknown} operand that of some() or pullWhere()
 * @param {string} path
 */
export function elementFilters(operand, path) {
  return namesFields(operand) ? [filterText(operand)] : elementMatches(readTest(operand, path), path);
}

/**
 * Whether the operand of some() is a filter of objects, and not a test of the elements themselves.
 * @param {unknown} operand
 * @returns {boolean}
 */
function namesFields(operand) {
  if (!(operand instanceof Condition)) {
    return isRecord(operand) && typeof operand.toJSON !== 'function';
  }

  return operand.operator === 'jsonFilter' || (isLogic(operand.operator) && operand.operands.some(namesFields));
}
