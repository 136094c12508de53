// @ts-check
// What the sums group by and add up. The address has it in .group and .sum.

import { isDay } from '../data/days.js';
import { isNumber, isUsable, knownMembers, nameOf, sampleOf, shownPathOf, valueAt } from '../data/fields.js';
import { otherFieldForm } from '../data/finding.js';
import { splitPaths, without } from '../data/query.js';
import { make } from '../shared/dom.js';

/** @import { Page } from '../data/address.js' */

/**
 * @typedef {object} Choice
 * @property {string[]} groups paths, perhaps with a unit of time: arrival[month]
 * @property {string} sum a path; empty if documents are only counted
 */

const GROUP_LABELS = ['Group by', 'Then by', 'And by'];
const UNITS = ['month', 'day', 'year'];
const METADATA_NAMES = new Map([['.updatedAt', 'last change'], ['.updatedBy', 'author of last change']]);

/** @param {string} group */
export const isByTime = group => /\[(month|day|year)\]$/.test(group);

/**
 * Returns a group as people read it: month of arrival.
 * @param {string} group
 */
export function groupName(group) {
  const [, path = group, unit] = /^(.*)\[(month|day|year)\]$/s.exec(group) ?? [];
  const name = METADATA_NAMES.get(path) ?? nameOf(path);
  return unit ? `${unit} of ${name}` : name;
}

/** @param {string} collection */
function plainMembers(collection) {
  return [...knownMembers(collection)]
    .filter(([, { isInArray }]) => !isInArray)
    .filter(([path, { example }]) => isUsable(path) && (isNumber(example) || typeof example !== 'object'));
}

/** @param {string} path */
const byUnits = path => UNITS.map(unit => `${path}[${unit}]`);

/**
 * Without a choice, the documents are counted by the month of their first date, or by the text with the fewest values.
 * @param {Page} page
 * @returns {Choice}
 */
export function choiceOf({ collection, query }) {
  const chosen = query.get('.group');
  const groups = chosen === null ? defaultGroups(collection) : splitPaths(chosen);
  return { groups, sum: query.get('.sum') ?? '' };
}

/** @param {string} collection */
function defaultGroups(collection) {
  const members = plainMembers(collection);
  const day = members.find(([, { example }]) => isDay(example));
  if (day) {
    return [`${day[0]}[month]`];
  }

  const sample = sampleOf(collection);
  return members
    .filter(([, { hasText }]) => hasText)
    .map(([path]) => ({ path, values: new Set(sample.map(({ document }) => valueAt(document, path))).size }))
    .filter(({ values }) => values > 1 && values < sample.length)
    .sort((one, other) => one.values - other.values)
    .slice(0, 1)
    .map(({ path }) => path);
}

/**
 * Returns a select for each group, one for a further group, one for the sum, and a form for other fields.
 * @param {Page} page
 * @param {Choice} choice
 * @param {(query: URLSearchParams) => void} go
 */
export function choosers(page, choice, go) {
  /** @param {Choice} changed */
  const choose = ({ groups, sum }) => {
    const query = without(page.query, name => name === '.group' || name === '.sum');
    query.set('.group', groups.filter(Boolean).join(','));
    if (sum) {
      query.set('.sum', sum);
    }

    go(query);
  };

  const members = plainMembers(page.collection);
  const groupable = [
    ...members.flatMap(([path, { example }]) => isDay(example) ? byUnits(path) : path),
    ...byUnits('.updatedAt'),
    '.updatedBy',
  ];
  const groups = GROUP_LABELS.slice(0, choice.groups.length + 1).map((label, index) => {
    const taken = choice.groups.toSpliced(index, 1).map(withoutUnit); // a path can be in one group only
    const free = groupable.filter(group => !taken.includes(withoutUnit(group)));
    return select(label, free, choice.groups[index] ?? '', group => {
      choose({ ...choice, groups: choice.groups.toSpliced(index, 1, group) });
    });
  });
  const numbers = members.filter(([, { example }]) => isNumber(example)).map(([path]) => path);

  /** @param {string} field */
  const add = field => {
    const path = shownPathOf(page.collection, field);
    const example = knownMembers(page.collection).get(path)?.example;
    const others = choice.groups.filter(group => withoutUnit(group) !== path).slice(0, GROUP_LABELS.length - 1);
    const group = isDay(example) ? byUnits(path)[0] : path;
    choose(isNumber(example) ? { ...choice, sum: path } : { ...choice, groups: [...others, group] });
  };
  const sum = select('Add up', numbers, choice.sum, path => choose({ ...choice, sum: path }));
  return [...groups, sum, otherFieldForm(() => page, add)];
}

/** @param {string} group */
export const withoutUnit = group => group.replace(/\[(month|day|year)\]$/, '');

/**
 * @param {string} label
 * @param {string[]} paths
 * @param {string} selected
 * @param {(path: string) => void} change
 */
function select(label, paths, selected, change) {
  const options = [...new Set(['', ...paths, selected])]
    .map(value => make('option', { value, selected: value === selected }, value ? groupName(value) : 'nothing'));
  const attributes = { 'aria-label': label, 'data-key': label };
  return make('label', { class: 'field' }, label,
    make('select', { ...attributes, change: event => change(event.target.value) }, options));
}
