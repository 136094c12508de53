// @ts-check
// What a list without documents says, and the filters that it suggests instead.

import { linkWith, momentQuery } from '../data/address.js';
import { knownMembers, nameOf } from '../data/fields.js';
import { allFiltersOf, filtersOf, searchOf, withFilter, without } from '../data/query.js';
import { make } from '../shared/dom.js';

/** @import { Page } from '../data/address.js' */

const EXACT_OPERATORS = ['eq', 'prefix', 'contains'];

/**
 * @param {Page} page
 * @param {boolean} isComplete whether all documents were read
 * @param {string} [hint] from the node
 */
export function emptyList(page, isComplete, hint) {
  const isFiltered = allFiltersOf(page.query).length > 0;
  const isSearch = searchOf(page.query) !== '';
  const missingField = hint?.startsWith('None of the') && hint; // other hints are about the syntax of `where`
  const suggestion = missingField ? otherSpelling(page, missingField) : looserFilter(page);
  return make('div', { class: 'empty' },
    make('h3', {}, isComplete ? verdictOn(page, isFiltered) : 'None of the documents read so far match.'),
    isSearch && make('p', {}, 'Each word is looked for in the shown columns. A number must be complete.'),
    missingField && !isSearch && make('p', {}, nameOf(missingField)),
    make('p', { class: 'actions' },
      suggestion && make('a', { class: 'button main', href: linkWith(page, suggestion.query) }, suggestion.text),
      isFiltered && make('a', { class: 'button', href: linkWith(page, momentQuery(page)) }, 'Show all documents')));
}

/**
 * @param {Page} page
 * @param {boolean} isFiltered
 */
function verdictOn({ collection, query }, isFiltered) {
  if (query.has('cursor')) {
    return 'There are no more documents.';
  }

  return isFiltered ? 'No document matches.' : `There are no documents in ${collection}.`;
}

/**
 * Suggests the member that the documents have in place of a filter's.
 * @param {Page} page
 * @param {string} hint
 */
function otherSpelling(page, hint) {
  const [, asked, stored] = hint.match(/ '(.+)'\. They have '(.+)'\.$/) ?? [];
  if (!stored) {
    return undefined;
  }

  const parameters = [...without(page.query, () => false)].map(([name, value]) => {
    const [, path = name, operator = ''] = /^(.*[^\\])(\[\w+\])$/s.exec(name) ?? [];
    return [nameOf(path) === nameOf(asked) ? stored + operator : name, value];
  });
  return { text: `Filter by ${nameOf(stored)}`, query: new URLSearchParams(parameters) };
}

/**
 * Suggests a filter that ignores case and accents.
 * @param {Page} page
 */
function looserFilter(page) {
  const exact = filtersOf(page.query).find(({ path, operator, value }) => EXACT_OPERATORS.includes(operator)
    && knownMembers(page.collection).get(path)?.hasText && /\p{L}/u.test(value));
  if (!exact) {
    return undefined;
  }

  const { name, path, value } = exact;
  const others = without(page.query, other => other === name);
  return { text: `Filter by ${nameOf(path)} contains ${value}`, query: withFilter(others, path, 'like', value) };
}
