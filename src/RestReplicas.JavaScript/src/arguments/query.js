import { checkPaths } from './checks.js';
import { afterToJson, checkOrdered, invalid, isRecord, wellFormed } from './values.js';

/** @import { Parameter } from '../types.js' */

/** Parameters that take paths. All other names in a query are filters, or take a single value. */
const PATH_PARAMETERS = ['sort', 'fields', 'group', 'sum', 'min', 'max', '.avg'];

/** Parameters that select no documents, so that leaving one out is harmless. */
const PAGE_PARAMETERS = ['limit', 'cursor', 'sort', 'fields'];

const SUMMARY_PARAMETERS = [...PAGE_PARAMETERS, ...PATH_PARAMETERS];

const LIST_ADVICE = 'Pass an array for several values, or use where(), which takes any string as it is.';
const QUOTES_ADVICE = 'A node would remove its quotes. Use where(), which takes any string as it is.';

/**
 * Returns the parameters of a list. A search for nothing, as with an empty search box, is left out.
 * @param {unknown} query
 * @returns {Parameter[]}
 */
export function readQuery(query) {
  const parameters = queryParameters(query, PAGE_PARAMETERS, withoutEmptySearch);

  // A node refuses a bare 'all' in a list, because it confirms a deletion at the same URL.
  return isRecord(query) ? parameters.map(([name, value]) => [name === 'all' ? 'all[eq]' : name, value]) : parameters;
}

/**
 * Like readQuery, for totals.
 * @param {unknown} query
 */
export function summaryQuery(query) {
  return queryParameters(query, SUMMARY_PARAMETERS, withoutEmptySearch);
}

/**
 * Returns the parameters of a query that selects documents to change.
 * @param {unknown} query
 */
export function changeQuery(query) {
  return queryParameters(query, PAGE_PARAMETERS, (_, value) => value);
}

/**
 * @param {unknown} query
 * @param {string[]} optional the names that are no filters, and so may be undefined
 * @param {(name: string, value: unknown) => unknown} prepare returns a filter's value, or undefined to leave it out
 * @returns {Parameter[]}
 */
function queryParameters(query, optional, prepare) {
  if (query === undefined) {
    return [];
  }

  if (typeof query === 'string') {
    return [...new URLSearchParams(wellFormed(query, 'The query'))];
  }

  if (Object.prototype.toString.call(query) === '[object URLSearchParams]') {
    return [.../** @type {URLSearchParams} */ (query)];
  }

  if (!isRecord(query) || hasSymbolKeys(query)) {
    throw invalid('The query', query, "Pass an object such as { 'pages[gte]': 100 }, a string, or URLSearchParams.");
  }

  return Object.entries(query).flatMap(([name, given]) => {
    if (given === undefined && !optional.includes(name)) {
      throw invalid(`The filter '${name}'`, given, 'Without it, more documents would match: give it a value.');
    }

    const value = prepare(name, given);
    return value === undefined ? [] : parametersOf(wellFormed(name, "A filter's name"), value);
  });
}

/**
 * @param {string} name
 * @param {unknown} value
 */
function withoutEmptySearch(name, value) {
  if (operatorOf(name) !== 'like') {
    return value;
  }

  const words = Array.from(Array.isArray(value) ? value : [value]).filter(word => word !== '');
  return words.length === 0 ? undefined : words;
}

/** @param {string} name a filter's */
function operatorOf(name) {
  return /\[([a-z]+)\]$/.exec(name)?.[1] ?? 'eq';
}

/**
 * Returns the parameters with more of them. Throws if a name has two values, because one would be ignored.
 * @param {Parameter[]} parameters
 * @param {Record<string, string | undefined>} more
 * @returns {Parameter[]}
 */
export function withParameters(parameters, more) {
  const result = [...parameters];
  for (const [name, value] of Object.entries(more)) {
    const inQuery = valueOf(parameters, name);
    if (value === undefined || value === inQuery) {
      continue;
    }

    if (inQuery !== undefined) {
      throw new TypeError(`'${name}' is in the query and in another argument. Give it once.`);
    }

    result.push([name, value]);
  }

  return result;
}

/**
 * @param {Parameter[]} parameters
 * @param {string} name
 */
export function valueOf(parameters, name) {
  return parameters.find(([each]) => each === name)?.[1];
}

/**
 * Returns the parameters, with one value or none for a name.
 * @param {Parameter[]} parameters
 * @param {string} name
 * @param {string | undefined} value
 * @returns {Parameter[]}
 */
export function replaceParameter(parameters, name, value) {
  const others = parameters.filter(([each]) => each !== name);
  return value === undefined ? others : [...others, [name, value]];
}

/**
 * @param {string} path
 * @param {Parameter[]} parameters
 */
export function withQuery(path, parameters) {
  const query = parameters.map(([name, value]) => `${encodeURIComponent(name)}=${encodeURIComponent(value)}`);
  return query.length > 0 ? `${path}?${query.join('&')}` : path;
}

/**
 * Other libraries write operators as symbols, which Object.entries would skip.
 * @param {object} query
 */
function hasSymbolKeys(query) {
  return Object.getOwnPropertySymbols(query).some(key => Object.prototype.propertyIsEnumerable.call(query, key));
}

/**
 * @param {string} name
 * @param {unknown} value
 * @returns {Parameter[]}
 */
function parametersOf(name, value) {
  if (PATH_PARAMETERS.includes(name) && (Array.isArray(value) || typeof value === 'string')) {
    return [[name, checkPaths(value, `'${name}'`)]];
  }

  const operator = operatorOf(name);
  if (!Array.isArray(value)) {
    if (takesList(operator) && typeof value === 'string' && /^$|,/.test(value)) {
      throw invalid(`The filter '${name}'`, value, `A node would read it as a list. ${LIST_ADVICE}`);
    }

    return [[name, filterValue(name, operator, value)]];
  }

  if (value.length === 0) {
    throw invalid(`The filter '${name}'`, value, 'It needs at least one value: skip the call if there is none.');
  }

  const texts = Array.from(value, element => filterValue(name, operator, element));
  if (takesList(operator)) {
    return [[name, texts.join(',')]];
  }

  if (texts.length > 1 && !['ne', 'like', 'contains'].includes(operator)) {
    const path = name.replace(/\[[a-z]+\]$/, '');
    throw invalid(`The filter '${name}'`, value, `For any of its values, write '${path}[in]'.`);
  }

  return texts.map(text => [name, text]);
}

/**
 * @param {string} name
 * @param {string} operator
 * @param {unknown} given
 */
function filterValue(name, operator, given) {
  const subject = `The filter '${name}'`;
  if (['gt', 'gte', 'lt', 'lte'].includes(operator)) {
    checkOrdered(given, subject);
  }

  const value = typeof given === 'bigint' ? given : afterToJson(given);
  if (value === null || typeof value === 'boolean' || typeof value === 'bigint' || Number.isFinite(value)) {
    return String(value);
  }

  if (isRecord(value)) {
    throw invalid(subject, value, `Operators and fields belong to the name: '${name}[gte]', '${name}.city'.`);
  }

  if (typeof value !== 'string') {
    throw invalid(subject, value, 'Pass a string, a finite number, true, false, null or a Date.');
  }

  if (value === '' && !['eq', 'ne', 'in', 'nin', 'gt'].includes(operator)) {
    throw invalid(subject, value, `An empty string is no bound for '${operator}': leave the filter out.`);
  }

  if (isJsonString(wellFormed(value, subject))) {
    throw invalid(subject, value, QUOTES_ADVICE);
  }

  return needsQuotes(value, operator) ? JSON.stringify(value) : value;
}

/** @param {string} operator */
function takesList(operator) {
  return operator === 'in' || operator === 'nin';
}

/**
 * Whether a node would take the text for something else.
 * @param {string} text
 * @param {string} operator
 */
function needsQuotes(text, operator) {
  return text === '' || text === 'null' || text.startsWith('"') || (takesList(operator) && /,|^ | $/.test(text));
}

/**
 * Whether a text is quoted as in a URL. It may be a user's input, or the program may have quoted it.
 * @param {string} text
 */
function isJsonString(text) {
  try {
    return text.startsWith('"') && text.endsWith('"') && typeof JSON.parse(text) === 'string';
  } catch {
    return false;
  }
}
