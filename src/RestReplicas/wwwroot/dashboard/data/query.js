// @ts-check
// The filters and the search in the query of a page. Functions that change a query return a copy for its first page.

import { toIso } from './days.js';

/**
 * @typedef {object} Filter
 * @property {string} name of the parameter
 * @property {string} path
 * @property {string} operator
 * @property {string} value
 * @property {boolean} isAlternative whether it widens an earlier filter, as a second "is" on the same member does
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
  in: 'is one of',
  contains: 'contains exactly',
  exists: 'exists',
};

const NOT_FILTERS = ['cursor', 'sort', 'limit', 'fields', '.at', '.group', '.sum'];

/** Lists take these names for members, but other routes for parameters of their own. */
const AMBIGUOUS = ['group', 'sum', 'min', 'max', 'all', 'preview'];

/** A search is a filter for each word, on the id and the shown texts. So a link finds the same for everybody. */
const SEARCH = /^\[\.id,.*\]\[like\]$/s;
const MAX_SEARCHED_PATHS = 15;

/**
 * Returns the filters, including those of the search.
 * @param {URLSearchParams} query
 * @returns {Filter[]}
 */
export function allFiltersOf(query) {
  const parameters = [...query].filter(([name]) => !NOT_FILTERS.includes(name));
  return parameters.map(([name, value], index) => {
    const [, path = name, operator = 'eq'] = /^(.*)\[(\w+)\]$/s.exec(name) ?? [];
    const isRepeated = parameters.findIndex(([other]) => other === name) < index;
    return { name, path, operator, value, isAlternative: isRepeated && ['eq', 'in'].includes(operator) };
  });
}

/**
 * Returns the filters without those of the search. Alternatives follow the filter that they widen.
 * @param {URLSearchParams} query
 */
export function filtersOf(query) {
  const filters = allFiltersOf(query).filter(({ name }) => !SEARCH.test(name));
  return [...Map.groupBy(filters, ({ name }) => name).values()].flat();
}

/**
 * Whether a parameter selects the documents that fit the schema, or those that do not.
 * @param {string} name
 */
export const isSchemaFilter = name => name === '.valid' || name === '.valid[eq]';

/** @param {Filter} filter */
export function describeFilter({ name, path, operator, value }) {
  if (isSchemaFilter(name) && ['true', 'false'].includes(value)) {
    return `${value === 'true' ? 'no' : 'a'} rule of the schema is broken`;
  }

  return `${path} ${OPERATORS[operator] ?? operator} ${value}`;
}

/**
 * Describes the search and the filters for a sentence: "ida" is found, and room is 12.
 * @param {URLSearchParams} query
 */
export function describeSelection(query) {
  const search = searchOf(query);
  let text = search && `“${search}” is found`;
  for (const filter of filtersOf(query)) {
    const joint = filter.isAlternative ? ' or ' : ', and ';
    text += (text && joint) + describeFilter(filter);
  }

  return text;
}

/**
 * Returns the filters and the time, for requests that have no order and no pages.
 * @param {URLSearchParams} query
 */
export function selectionOf(query) {
  const selected = [...query].filter(([name]) => name === '.at' || !NOT_FILTERS.includes(name));
  return new URLSearchParams(selected.map(([name, value]) => [AMBIGUOUS.includes(name) ? `${name}[eq]` : name, value]));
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
  return allFiltersOf(query).filter(({ name }) => SEARCH.test(name)).map(({ value }) => value).join(' ');
}

/**
 * Replaces the search. Words in double quotes are looked for together.
 * @param {URLSearchParams} query
 * @param {string} text
 * @param {string[]} paths of the texts to search
 */
export function withSearch(query, text, paths) {
  const changed = without(query, name => SEARCH.test(name));
  const searched = paths.length ? paths.slice(0, MAX_SEARCHED_PATHS) : ['.id']; // a list of paths needs two
  const plain = text.replace(/[“”„]/g, '"'); // as phones type them
  for (const [word, phrase] of plain.matchAll(/"([^"]*[^"\s][^"]*)"|[^\s"]+/g)) {
    changed.append(`[.id,${searched.join(',')}][like]`, phrase ? JSON.stringify(phrase) : toIso(word));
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
 * Returns the paths of a filter, which may have several: [title,author].
 * @param {string} path
 */
export const pathsIn = path => /^\[.*\]$/s.test(path) ? splitPaths(path.slice(1, -1)) : [path];
