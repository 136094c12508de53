// @ts-check
// The filters of a list, and a form that adds one.

import { button, input, make, replace } from '../shared/dom.js';
import { Question } from '../values/question.js';
import { linkWith } from './address.js';
import { asRefusal, isAbort } from './api.js';
import { knownMembers, memberOptions, nameOf, plainPath, shownPathOf } from './fields.js';
import { findField } from './finding.js';
import { readOperand } from './operands.js';
import { failure } from './parts.js';
import {
  describeFilter, filterGroupsOf, filtersOf, isSchemaFilter, matchesAny, OPERATORS, withFilter, without,
} from './query.js';

/** @import { Page } from './address.js' */
/** @import { Filter } from './query.js' */

/** The comparisons that take no value. The address has them as [empty]=true and [empty]=false. */
const EMPTINESS = { empty: 'is empty', filled: 'is not empty' };

const METADATA_EXAMPLES = new Map([['.id', 'edda'], ['.updatedBy', 'shop/ann'], ['.updatedAt', '2030-12-31T18:00Z']]);

/** @type {Record<string, string>} */
const PLACEHOLDERS = { in: 'open, paid', nin: 'open, paid', exists: 'true or false' };

export class FilterBar {
  #page;
  #members = make('datalist', { id: 'members' });
  #chips = make('ul', { 'aria-label': 'Filters' });
  #value = input({ required: true, placeholder: 'Value', 'aria-label': 'Value' });
  #question = new Question(this.#value);

  #path = input({
    required: true,
    placeholder: 'Field',
    'aria-label': 'Field',
    list: 'members',
    focus: () => replace(this.#members, memberOptions(this.#page.collection, 'filter')),
  });

  #operator = make('select', { 'aria-label': 'Comparison' },
    Object.entries({ ...OPERATORS, ...EMPTINESS }).map(([value, text]) => make('option', { value }, text)));

  #form = make('form', {
    class: 'filter',
    hidden: true,
    input: () => this.#adaptValue(),
    submit: event => {
      event.preventDefault();
      this.#apply();
    },
  }, this.#path, this.#operator, this.#value, make('button', { class: 'main' }, 'Apply'), this.#members);

  toggle = button(
    'Filter', () => this.#setOpen(Boolean(this.#form.hidden)), { class: 'icon funnel', 'aria-expanded': 'false' });
  element = make('div', { class: 'filters' }, this.#form, this.#question.element, this.#chips);

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
  }

  /** @param {Page} page */
  show(page) {
    this.#page = page;
    const chips = filterGroupsOf(page.query).flatMap(group => group.map((one, index) => this.#chipOf(one, index > 0)));
    const hasChoice = filtersOf(page.query).length > 1 || matchesAny(page.query);
    replace(this.#chips, chips, hasChoice && make('li', {}, this.#matchChooser()));
  }

  #matchChooser() {
    /** @param {{ target: HTMLSelectElement }} event */
    const change = ({ target }) => {
      const query = without(this.#page.query, name => name === '.match');
      if (target.value === 'any') {
        query.set('.match', 'any');
      }

      location.hash = linkWith(this.#page, query);
    };
    return make('select', { 'aria-label': 'Match', 'data-key': 'match', change },
      make('option', { value: 'all' }, 'Match all filters'),
      make('option', { value: 'any', selected: matchesAny(this.#page.query) }, 'Match any filter'));
  }

  /** @param {boolean} isOpen */
  #setOpen(isOpen) {
    this.#form.hidden = !isOpen;
    this.#form.reset();
    this.#adaptValue();
    this.toggle.ariaExpanded = String(isOpen);
    (isOpen ? this.#path : this.toggle).focus();
  }

  /**
   * @param {Filter} filter
   * @param {boolean} isAlternative
   */
  #chipOf(filter, isAlternative) {
    const remove = () => {
      const query = without(this.#page.query, (name, value) => name === filter.name && value === filter.value);
      location.hash = linkWith(this.#page, query);
      this.toggle.focus();
    };
    const comparison = [
      make('bdi', {}, nameOf(filter.path)),
      ` ${OPERATORS[filter.operator] ?? filter.operator} `,
      make('bdi', {}, filter.value),
    ];
    return make('li', { class: 'chip' },
      make('span', {},
        isAlternative && 'or ',
        isSchemaFilter(filter.name) || filter.operator === 'empty' ? describeFilter(filter) : comparison),
      button('✕', remove, { class: 'plain', 'aria-label': `Remove the filter ${describeFilter(filter)}` }));
  }

  /** @param {string} path */
  #exampleOf(path) {
    const plain = plainPath(path.trim());
    return METADATA_EXAMPLES.get(plain) ?? [knownMembers(this.#page.collection).get(plain)?.example].flat()[0];
  }

  #adaptValue() {
    this.#value.placeholder = PLACEHOLDERS[this.#operator.value] ?? 'Value';
    this.#value.disabled = this.#operator.value in EMPTINESS;
    this.#value.hidden = this.#value.disabled;
    this.#question.clear();
  }

  /** The value is read by the field's kind, so a filter is added only when the cluster has answered. */
  async #apply() {
    const typed = this.#path.value.trim();
    try {
      const path = await findField(this.#page, typed);
      if (typed === this.#path.value.trim()) {
        this.#applyTo(path ?? typed);
      }
    } catch (error) {
      replace(this.#question.element, !isAbort(error) && failure(asRefusal(error)));
    }
  }

  /** @param {string} field */
  #applyTo(field) {
    const operator = this.#operator.value;
    const path = operator in EMPTINESS || operator === 'exists' ? field : shownPathOf(this.#page.collection, field);
    if (operator in EMPTINESS) {
      this.#add(path, 'empty', String(operator === 'empty'));
      return;
    }

    const reading = readOperand(this.#value.value, operator, { path, example: this.#exampleOf(path) });
    this.#question.settle(reading, value => this.#add(path, operator, value));
    if ('problem' in reading) {
      this.#value.reportValidity();
    }
  }

  /**
   * @param {string} path
   * @param {string} operator
   * @param {string} value
   */
  #add(path, operator, value) {
    location.hash = linkWith(this.#page, withFilter(this.#page.query, path, operator, value));
    this.#setOpen(false);
  }
}
