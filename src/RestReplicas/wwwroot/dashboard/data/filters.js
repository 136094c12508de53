// @ts-check
// The filters of a list, and a form that adds one.

import { button, input, make, replace } from '../shared/dom.js';
import { linkWith } from './address.js';
import { isDay, toIso } from './days.js';
import { knownMembers, memberOptions } from './members.js';
import { describeFilter, filtersOf, isSchemaFilter, OPERATORS, pathsIn, withFilter, without } from './query.js';

/** @import { Page } from './address.js' */
/** @import { Filter } from './query.js' */

const COMPARING = ['eq', 'ne', 'gt', 'gte', 'lt', 'lte'];

const METADATA_EXAMPLES = new Map([['.id', 'edda'], ['.updatedBy', 'shop/ann'], ['.updatedAt', '2030-12-31']]);

/** @type {Record<string, string>} */
const PLACEHOLDERS = { in: 'IS, NO', exists: 'true or false' };

export class FilterBar {
  #page;
  #isOperatorChosen = false;
  #members = make('datalist', { id: 'members' });
  #chips = make('ul', { 'aria-label': 'Filters' });
  #value = input({ required: true, placeholder: 'Value', 'aria-label': 'Value' });

  #path = input({
    required: true,
    placeholder: 'Member (field)',
    'aria-label': 'Member',
    list: 'members',
    focus: () => replace(this.#members, memberOptions(this.#page.collection)),
  });

  #operator = make('select', { 'aria-label': 'Comparison' },
    Object.entries(OPERATORS).map(([value, text]) => make('option', { value }, text)));

  #form = make('form', {
    class: 'filter',
    hidden: true,
    input: event => this.#adapt(event.target),
    submit: event => {
      event.preventDefault();
      this.#add();
    },
  }, this.#path, this.#operator, this.#value, make('button', { class: 'main' }, 'Apply'), this.#members);

  toggle = button('Filter', () => this.#setOpen(this.#form.hidden), { class: 'icon funnel', 'aria-expanded': 'false' });
  element = make('div', { class: 'filters' }, this.#form, this.#chips);

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
  }

  /** @param {Page} page */
  show(page) {
    this.#page = page;
    replace(this.#chips, filtersOf(page.query).map(filter => this.#chipOf(filter)));
  }

  /** @param {boolean} isOpen */
  #setOpen(isOpen) {
    this.#form.hidden = !isOpen;
    this.#form.reset();
    this.#isOperatorChosen = false;
    this.toggle.ariaExpanded = String(isOpen);
    (isOpen ? this.#path : this.toggle).focus();
  }

  /** @param {Filter} filter */
  #chipOf(filter) {
    const remove = () => {
      const query = without(this.#page.query, (name, value) => name === filter.name && value === filter.value);
      location.hash = linkWith(this.#page, query);
      this.toggle.focus();
    };
    const comparison = [
      make('bdi', {}, filter.path),
      ` ${OPERATORS[filter.operator] ?? filter.operator} `,
      make('bdi', {}, filter.value),
    ];
    return make('li', { class: 'chip' },
      make('span', {},
        filter.isAlternative && 'or ',
        isSchemaFilter(filter.name) ? describeFilter(filter) : comparison),
      button('✕', remove, { class: 'plain', 'aria-label': `Remove the filter ${describeFilter(filter)}` }));
  }

  /** @param {string} path */
  #exampleOf(path) {
    return METADATA_EXAMPLES.get(path.trim()) ?? knownMembers(this.#page.collection).get(path.trim())?.example;
  }

  /**
   * Chooses a comparison until the user does: people look for a part of a text, and for a whole number or day.
   * @param {EventTarget} changed
   */
  #adapt(changed) {
    if (changed === this.#path && !this.#isOperatorChosen) {
      const examples = pathsIn(this.#path.value).flatMap(path => this.#exampleOf(path));
      const isText = examples.every(example => typeof example === 'string' && !isDay(example));
      this.#operator.value = isText ? 'like' : 'eq';
    }

    this.#isOperatorChosen ||= changed === this.#operator;
    this.#value.placeholder = PLACEHOLDERS[this.#operator.value] ?? 'Value';
    this.#value.setCustomValidity('');
  }

  #add() {
    const path = this.#path.value.trim();
    const operator = this.#operator.value;
    const example = this.#exampleOf(path);
    const value = isDay(example) ? toIso(this.#value.value) : this.#value.value;
    if (isDay(example) && COMPARING.includes(operator) && !/^"?\d{4}(-|$)/.test(value)) {
      this.#value.setCustomValidity(`${path} has dates like ${example.slice(0, 10)}. Write yours in the same way.`);
      this.#value.reportValidity();
      return;
    }

    const query = withFilter(this.#page.query, path, operator, operator === 'in' ? withoutBlanks(value) : value);
    location.hash = linkWith(this.#page, query);
    this.#setOpen(false);
  }
}

/**
 * Removes the spaces between the values of a list, but not those in quotes.
 * @param {string} list
 */
const withoutBlanks = list => list.trim().replace(/("(?:\\.|[^"\\])*")|\s*,\s*/g, (_, quoted) => quoted ?? ',');
