// The filters and the sort order of a list, in the format of the API.

import { button, make, visible } from '../shared/dom.js';
import { isDay, toIso } from './days.js';
import { knownMembers } from './members.js';

const OPERATORS = { eq: 'is', ne: 'is not', gt: '>', gte: '≥', lt: '<', lte: '≤', in: 'is one of', prefix: 'begins with', like: 'contains', contains: 'contains exactly', exists: 'exists' };
const COMPARING = ['eq', 'ne', 'gt', 'gte', 'lt', 'lte'];
const OWN = ['cursor', 'sort', '.at']; // the parameters that are not filters

/** Returns the filters of the query as { name, path, operator, value, text }. */
export const filtersOf = query => [...query].filter(([name]) => !OWN.includes(name)).map(([name, value]) => {
  const [, path, operator = 'eq'] = /^(.*?)(?:\[(\w+)\])?$/s.exec(name);
  return { name, path, operator, value, text: `${path} ${OPERATORS[operator]} ${value}` };
});

/** Returns the query without the position of the page, for requests that have no pages. */
export const selectionOf = query => new URLSearchParams([...query].filter(([name]) => !['cursor', 'sort'].includes(name)));

/**
 * Shows the filters of the query, and a form to add one. Calls change with the new query.
 * @returns the element; typed(), which returns the query including the filter in the form, or undefined if that is incomplete; and suggest(),
 * which offers the known members
 */
export function filterBar(collection, query, change) {
  const chips = filtersOf(query).map(({ name, path, operator: comparison, value, text }) =>
    make('li', { class: 'chip' }, make('span', {}, make('bdi', {}, path), ` ${OPERATORS[comparison]} `, make('bdi', {}, value)), button('✕', () => change(without(query, name)), { 'aria-label': `Remove the filter ${text}` })));

  const input = attributes => make('input', { required: true, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes });
  const path = input({ name: 'path', placeholder: 'Member (field)', 'aria-label': 'Member', list: 'members' });
  const operator = make('select', { name: 'operator', 'aria-label': 'Comparison' }, Object.entries(OPERATORS).map(([value, text]) => make('option', { value }, text)));
  const value = input({ name: 'value', placeholder: 'Value', 'aria-label': 'Value' });
  const members = make('datalist', { id: 'members' });
  let isChosen = false; // whether the user has chosen the comparison
  const form = make('form', {
    class: 'filter',
    input: ({ target }) => {
      if (target === path && !isChosen) { // people look for a part of a text, and for a whole number or day
        const examples = path.value.replace(/^\[|\]$/g, '').split(',').map(member => knownMembers(collection).get(member.trim()));
        operator.value = examples.flat().every(example => typeof example === 'string' && !isDay(example)) ? 'like' : 'eq';
      }

      isChosen ||= target === operator;
      value.placeholder = operator.value === 'in' ? 'IS, NO' : operator.value === 'exists' ? 'true or false' : 'Value';
      value.setCustomValidity('');
    },
    submit: event => {
      event.preventDefault();
      const changed = typed();
      changed && change(changed);
    },
  }, path, operator, value, make('button', {}, 'Filter'), members);

  function typed() {
    if (!path.value.trim() && !value.value) {
      return query;
    }

    const example = knownMembers(collection).get(path.value.trim());
    const text = isDay(example) ? toIso(value.value) : value.value;
    const isOdd = isDay(example) && COMPARING.includes(operator.value) && text && !/^"?\d{4}(-|$)/.test(text);
    value.setCustomValidity(isOdd ? `${path.value.trim()} has dates like ${example.slice(0, 10)}. Write yours in the same way.` : '');
    if (!form.reportValidity()) {
      return undefined;
    }

    const name = `${path.value.trim()}[${operator.value}]`;
    const changed = without(query, name);
    changed.set(name, operator.value === 'in' ? withoutBlanks(text) : text);
    return changed;
  }

  const suggest = () => members.replaceChildren(...[...knownMembers(collection).keys()].filter(member => member === visible(member)).map(member => make('option', { value: member })));
  suggest();
  return { element: make('div', { class: 'filters' }, form, make('ul', { 'aria-label': 'Filters', hidden: !chips.length }, chips)), typed, suggest };
}

/** Removes the spaces between the values of a list, but not those in quotes. */
const withoutBlanks = list => list.trim().replace(/("(?:\\.|[^"\\])*")|\s*,\s*/g, (_, quoted) => quoted ?? ',');

function without(query, name) {
  const changed = new URLSearchParams(query);
  changed.delete(name);
  changed.delete('cursor');
  return changed;
}

/** The header of a column. The first click sorts by the column, the second one reverses the order, and the third one ends the sorting. */
export function sortHeader(path, text, query, change, kind) {
  const sort = query.get('sort');
  const [isUp, isDown] = [sort === path, sort === `-${path}`];
  const changed = without(query, 'sort');
  if (!isDown) {
    changed.set('sort', isUp ? `-${path}` : path);
  }

  return make('th', { class: kind, 'aria-sort': isUp ? 'ascending' : isDown ? 'descending' : false },
    button(text, () => change(changed), { title: isUp ? 'Sort in descending order' : isDown ? 'Do not sort' : 'Sort' }));
}
