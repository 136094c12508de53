// Sums over the documents that a list selects, by the values of one member.

import { make } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { isDay } from './days.js';
import { selectionOf } from './filters.js';
import { isNumber, knownMembers } from './members.js';
import { busy, costOf, count, documents, failure, readPages, refresh } from './parts.js';
import { nameOf } from './table.js';

const MAX_GROUPS = 100; // the maximum number of groups to show
const MAX_TEXT = 100; // the maximum number of characters to show of a group's value

const chosen = new Map(); // collection → [the path to group by, the path to add up], while its sums are open

/** Sums that a user can open. Call update() when documents have changed. */
export function sumsOf(collection, query, signal) {
  const [by, number] = ['Group by', 'Add up'].map(label => make('select', { 'aria-label': label }));
  const result = make('section');
  const element = make('details', { class: 'columns sums', hidden: true, open: chosen.has(collection), toggle: load, change: load },
    make('summary', {}, 'Sums'), make('div', {}, 'Group by', by, 'and add up', number), result);
  let [last, rows] = []; // the last request, and what it cost

  function offer() {
    const members = [...knownMembers(collection)].filter(([path, value]) => path[0] !== '.' && (isNumber(value) || typeof value !== 'object'));
    const groups = members.flatMap(([path, value]) => isDay(value) ? ['month', 'day', 'year'].map(unit => `${path}[${unit}]`) : path);
    const numbers = [...members.filter(([, value]) => isNumber(value)).map(([path]) => path), ''];
    const selected = chosen.get(collection) ?? [groups.find(path => path.endsWith('[month]')) ?? groups[0], numbers[0]];
    [[by, groups], [number, numbers]].forEach(([select, paths], i) => select.replaceChildren(...paths.map(value =>
      make('option', { value, selected: value === selected[i] }, value ? nameOf(value).replace(/^(.*)\[(\w+)\]$/s, '$2 of $1') : 'nothing'))));
  }

  async function load(event) {
    if (!element.open) {
      chosen.delete(collection);
      return;
    }

    by.length || offer();
    chosen.set(collection, [by.value, number.value]);
    const [asked, groups] = [selectionOf(query), []];
    Object.entries({ group: by.value, sum: number.value }).forEach(([name, path]) => path && asked.set(name, path));
    const wait = (progress = '') => result.replaceChildren(busy(`Adding up … ${progress}`));
    event && wait();
    last = asked;
    const found = await readPages(encoded`/v1/${collection}/_summary`, asked, signal, ({ items }) => void groups.push(...items), wait);
    if (found && last === asked) {
      rows = found.rows;
      result.replaceChildren(...found.response.ok ? show(groups, found) : [await failure(found.response, load)]);
    }
  }

  function show(groups, found) {
    const names = [by, number].map(select => select.selectedOptions[0]?.text);
    const row = (cell, ...texts) => make('tr', {}, texts.slice(0, number.value ? 3 : 2).map((text, i) => make(cell, { class: i > 0 && 'number' }, text)));
    const sums = (text, parts) => row('td', text, total(parts.map(part => part.count)), total(parts.flatMap(part => Object.values(part.sum ?? {}))));
    const values = [...Map.groupBy(groups, group => JSON.stringify(Object.values(group.by)[0] ?? null))].sort(([a], [b]) => a - b || a.localeCompare(b, 'en', { numeric: true }));
    const skipped = total(groups.flatMap(group => Object.values(group.skipped ?? {})));
    return [
      make('table', {}, make('thead', {}, row('th', names[0], 'documents', names[1])), make('tbody', {}, values.slice(0, MAX_GROUPS)
        .map(([value, parts]) => sums(value === 'null' ? 'none' : value[0] === '"' ? JSON.parse(value).slice(0, MAX_TEXT) : value, parts))), make('tfoot', {}, sums('all', groups))),
      values.length > MAX_GROUPS && make('p', {}, `These are the first ${MAX_GROUPS} of ${count.format(values.length)} groups.`),
      found.page.next && make('p', {}, `Only ${documents(found.rows)} were read. Narrow the filters to get complete sums.`),
      skipped !== '0' && make('p', {}, `Documents without a number in ${names[1]}: ${skipped}.`),
      costOf(found, groups.reduce((all, group) => all + group.count, 0)),
    ].filter(Boolean);
  }

  return { element, update: () => element.open && refresh(result, rows, load) };
}

/** Adds decimals without rounding them. */
function total(numbers) {
  const parts = numbers.map(number => (number.rawJSON ?? number.toLocaleString('en', { useGrouping: false, maximumFractionDigits: 20 })).split('.'));
  const places = parts.reduce((most, [, decimals = '']) => Math.max(most, decimals.length), 0);
  const sum = parts.reduce((all, [whole, decimals = '']) => all + BigInt(whole + decimals.padEnd(places, '0')), 0n);
  return new Intl.NumberFormat('en', { minimumFractionDigits: places, maximumFractionDigits: places }).format(`${sum}E-${places}`);
}
