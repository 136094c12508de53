// @ts-check
// An array of objects in a form, such as the lines of an order: a table with a control in each cell.

import { readSpan, spanAt, withoutMember } from '../data/spans.js';
import { labelOf } from '../constraints/schemas.js';
import { button, make } from '../shared/dom.js';
import { looksEmpty } from './controls.js';

/** @import { Property } from '../constraints/schemas.js' */

/**
 * @param {object} lines
 * @param {string} lines.title
 * @param {number} lines.length
 * @param {Property[]} lines.columns
 * @param {(index: number, column: Property, label: string) => HTMLElement} lines.fieldFor
 * @param {() => void} lines.add
 * @param {(index: number) => void} lines.remove
 */
export function linesTable({ title, length, columns, fieldFor, add, remove }) {
  const head = make('tr', {}, columns.map(column => make('th', { scope: 'col' }, labelOf(column))), make('td'));
  const rows = Array.from({ length }, (_, index) => {
    const name = `${title} ${index + 1}`;
    /** @param {MouseEvent} event */
    const removeOnce = ({ detail }) => detail < 2 && remove(index); // a double click would take the next row, too
    return make('tr', {},
      columns.map(column => make('td', {}, fieldFor(index, column, `${name} ${labelOf(column)}`))),
      make('td', {}, button('✕', removeOnce, { class: 'plain delete', 'aria-label': `Remove ${name}` })));
  });
  const table = make('table', { class: 'lines' }, make('thead', {}, head), make('tbody', {}, rows));
  return make('fieldset', { class: 'form rows' },
    make('legend', {}, title),
    length > 0 && make('div', { class: 'scroll' }, table),
    button('Add a row', add, { class: 'icon plus', 'aria-label': `Add a row to ${title}` }));
}

/**
 * @param {string} text of a document
 * @param {string[]} names that lead to an array
 * @param {number} added the number of its last rows that the user has added. Stored rows stay
 */
export function withoutEmptyRows(text, names, added) {
  let rest = text;
  for (const [index, row] of [...spanAt(readSpan(text), names)?.children ?? []].reverse().slice(0, added)) {
    const cells = [...row.children.values()].map(({ start, end }) => text.slice(start, end));
    if (text[row.start] === '{' && cells.every(looksEmpty)) {
      rest = withoutMember(rest, [...names, index]);
    }
  }

  return rest;
}
