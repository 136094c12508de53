// @ts-check
// The filters and the search in the query of a page. Functions that change a query return a copy for its first page.

import { toIso } from './days.js';
import { nameOf } from './fields.js';

/**
 * @typedef {object} Filter
 * @property {string} name of the parameter
 * @property {string} path
 * @property {string} operator
 * @property {string} value
 */

/** @type {Record<string, string>} */
export const OPERATORS = {
  eq: 'is',
  ne: 'is not',
  like: 'contains',
  prefix: 'begins with',
  gt: '>',
  gte: '≥',
  lt: '<',
  lte: '≤',
  in: 'is any of',
  nin: 'is none of',
  contains: 'contains exactly',
  exists: 'exists',
};

const NOT_FILTERS = ['cursor', 'sort', 'limit', 'fields', '.at', '.group', '.sum', '.match'];

/** A search is a filter for each word, on the id and the shown fields. So a link finds the same for everybody. */
const SEARCH = /^\[\.id,.*\]\[like\]$/s;
const MAX_SEARCHED_PATHS = 30;

/**
 * Returns the filters, including those of the search.
 * @param {URLSearchParams} query
 * @returns {Filter[]}
 */
export function allFiltersOf(query) {
  const parameters = [...query].filter(([name]) => !NOT_FILTERS.includes(name));
  return parameters.map(([name, value]) => {
    const [, path = name, operator = 'eq'] = /^(.*)\[(\w+)\]$/s.exec(name) ?? [];
    return { name, path, operator, value };
  });
}

/**
 * Returns the filters without those of the search.
 * @param {URLSearchParams} query
 */
export const filtersOf = query => allFiltersOf(query).filter(({ name }) => !SEARCH.test(name));

/**
 * Returns a filter for each word of the search.
 * @param {URLSearchParams} query
 */
export const searchFiltersOf = query => allFiltersOf(query).filter(({ name }) => SEARCH.test(name));

/**
 * Whether one matching filter is enough.
 * @param {URLSearchParams} query
 */
export const matchesAny = query => query.get('.match') === 'any';

/**
 * Returns the filters in groups of alternatives. A document must match one filter of each group.
 * @param {URLSearchParams} query
 */
export function filterGroupsOf(query) {
  const groups = Map.groupBy(filtersOf(query), ({ name, operator }, index) => {
    if (matchesAny(query) && !isSchemaFilter(name)) {
      return 'any';
    }

    return ['eq', 'in'].includes(operator) ? name : index;
  });
  return [...groups.values()];
}

/**
 * Whether a parameter selects the documents that fit the schema, or those that do not.
 * @param {string} name
 */
export const isSchemaFilter = name => name === '.valid' || name === '.valid[eq]';

/** @param {Filter} filter */
export function describeFilter({ name, path, operator, value }) {
  if (isSchemaFilter(name) && ['true', 'false'].includes(value)) {
    return `the schema is ${value === 'true' ? 'met' : 'violated'}`;
  }

  if (operator === 'empty') {
    return `${nameOf(path)} is ${value === 'true' ? 'empty' : 'not empty'}`;
  }

  return `${nameOf(path)} ${OPERATORS[operator] ?? operator} ${value}`;
}

/**
 * Describes the search and the filters for a sentence: "ida" is found, and room is 12.
 * @param {URLSearchParams} query
 */
export function describeSelection(query) {
  const search = searchOf(query);
  const groups = filterGroupsOf(query).map(group => group.map(describeFilter).join(' or '));
  return (search ? [`“${search}” is found`, ...groups] : groups).join(', and ');
}

/**
 * Returns the part of an address that selects documents, for a link to another view of them.
 * @param {URLSearchParams} query
 */
export function selectingPartOf(query) {
  return without(query, name => NOT_FILTERS.includes(name) && name !== '.at' && name !== '.match');
}

/**
 * @param {URLSearchParams} query
 * @param {(name: string, value: string) => boolean} isRemoved
 */
export function without(query, isRemoved) {
  return new URLSearchParams([...query].filter(([name, value]) => name !== 'cursor' && !isRemoved(name, value)));
}

/**
 * Adds a filter. Earlier filters on the same member stay.
 * @param {URLSearchParams} query
 * @param {string} path
 * @param {string} operator
 * @param {string} value
 */
export function withFilter(query, path, operator, value) {
  const similar = filtersOf(query).find(filter => filter.path === path && filter.operator === operator);
  const name = similar?.name ?? `${path}[${operator}]`;
  const changed = without(query, (otherName, otherValue) => otherName === name && otherValue === value);
  changed.append(name, value);
  return changed;
}

/**
 * Returns the text of the search box.
 * @param {URLSearchParams} query
 */
export function searchOf(query) {
  return searchFiltersOf(query).map(({ value }) => value).join(' ');
}

/**
 * Replaces the double quotes that phones type.
 * @param {string} text
 */
export const withPlainQuotes = text => text.replace(/[“”„]/g, '"');

/**
 * Replaces the search. Words in double quotes are looked for together.
 * @param {URLSearchParams} query
 * @param {string} text
 * @param {(word: string) => string[]} pathsFor returns the fields in which to look for a word
 */
export function withSearch(query, text, pathsFor) {
  const changed = without(query, name => SEARCH.test(name));
  const plain = withPlainQuotes(text).replaceAll('…', ''); // a shortened id may have been copied
  for (const [word, phrase] of plain.matchAll(/"([^"]*[^"\s][^"]*)"|[^\s"]+/g)) {
    const value = phrase ? JSON.stringify(phrase) : toIso(word);
    changed.append(`[.id,${pathsFor(value).slice(0, MAX_SEARCHED_PATHS).join(',')}][like]`, value);
  }

  return changed;
}

/**
 * Splits paths at the commas that are not escaped.
 * @param {string} list
 * @returns {string[]}
 */
export const splitPaths = list => list.match(/(?:\\.|[^\\,])+/gs) ?? [];

/**
 * Splits values at the commas that are not in double quotes.
 * @param {string} list
 */
export function splitValues(list) {
  return (list.match(/\s*"(?:\\.|[^"\\])*"\s*(?=,|$)|[^,]+/gs) ?? []).map(value => value.trim()).filter(Boolean);
}

/**
 * Returns the paths of a filter, which may have several: [title,author].
 * @param {string} path
 */
export const pathsIn = path => /^\[.*\]$/s.test(path) ? splitPaths(path.slice(1, -1)) : [path];
