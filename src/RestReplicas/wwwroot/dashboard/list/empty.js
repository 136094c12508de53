// @ts-check
// What a list without documents says, and the filters that it suggests instead.

import { linkWith, momentQuery } from '../data/address.js';
import { allFiltersOf, filtersOf, searchOf, withFilter, without } from '../data/query.js';
import { make } from '../shared/dom.js';

/** @import { Page } from '../data/address.js' */

/**
 * @param {Page} page
 * @param {boolean} isComplete whether all documents were read
 * @param {string} [hint] from the node
 */
export function emptyList(page, isComplete, hint) {
  const isFiltered = allFiltersOf(page.query).length > 0;
  const isSearch = searchOf(page.query) !== '';
  const suggestion = hint && (otherSpelling(page, hint) ?? looserFilter(page, hint));
  return make('div', { class: 'empty' },
    make('h3', {}, isComplete ? verdictOn(page, isFiltered) : 'None of the documents read so far match.'),
    isSearch && make('p', {}, 'Each word is looked for in the texts of the shown columns. For a number, use a filter.'),
    hint && !isSearch && make('p', {}, hint),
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
  const [, asked, stored] = hint.match(/ (?:member|field) '(.+)'\. They have '(.+)'\.$/) ?? [];
  if (!stored) {
    return undefined;
  }

  const parameters = [...without(page.query, () => false)].map(([name, value]) => {
    const isMisspelt = name === asked || name.startsWith(`${asked}[`);
    return [isMisspelt ? stored + name.slice(asked.length) : name, value];
  });
  return { text: `Filter by ${stored}`, query: new URLSearchParams(parameters) };
}

/**
 * Suggests a filter that ignores case and accents.
 * @param {Page} page
 * @param {string} hint
 */
function looserFilter(page, hint) {
  const exact = filtersOf(page.query)
    .find(({ path, operator }) => operator !== 'like' && hint.includes(` ${path}[like]=`));
  if (!exact) {
    return undefined;
  }

  const part = hint.split(` ${exact.path}[like]=`)[1].replace(/( finds it)?\.$/, '');
  const others = without(page.query, name => name === exact.name);
  return { text: `Filter by ${exact.path} contains ${part}`, query: withFilter(others, exact.path, 'like', part) };
}
