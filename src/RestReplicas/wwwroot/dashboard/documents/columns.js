// Selects the members of documents that are shown as columns, and lets the user choose others.

import { button, make, write } from '../shared/dom.js';
import { isTop, knownMembers, pathOf, valueAt, withoutId } from './members.js';

const MAX_COLUMNS = 7;

const keyOf = collection => `restreplicas-columns/${collection}`;

/** Returns the paths of the columns: the members that the user chose, or else the most common ones; and those by which the query filters or sorts. */
export function columnsOf(collection, items, asked) {
  const members = Map.groupBy(items.flatMap(item => Object.keys(withoutId(item))).map(pathOf), path => path);
  const most = () => [...members].sort(([, a], [, b]) => b.length - a.length).slice(0, MAX_COLUMNS).map(([path]) => path);
  const isThere = path => items.some(({ document }) => valueAt(document, path) !== undefined);
  const shown = new Set([
    ...JSON.parse(localStorage.getItem(keyOf(collection))) ?? most(),
    ...asked.flatMap(path => /^\[.*\]$/.test(path) ? path.slice(1, -1).split(',') : path).map(path => isThere(path) ? path : path.split(/[.[]/)[0]).filter(isThere),
  ]);
  return [...new Set([...members.keys(), ...shown])].filter(path => shown.has(path)); // in the order of the documents
}

/** A list from which the user chooses. It calls changed after each choice. */
export function columnChooser(collection, changed) {
  const summary = make('summary');
  const list = make('div');
  const element = make('details', { class: 'columns', hidden: true, change: () => choose([...list.querySelectorAll(':checked')].map(box => box.value)) }, summary, list);

  function choose(paths) {
    paths ? localStorage.setItem(keyOf(collection), JSON.stringify(paths)) : localStorage.removeItem(keyOf(collection));
    changed();
  }

  return {
    element,
    update(items, columns) {
      const members = [...knownMembers(collection).keys()].filter(path => path[0] !== '.');
      const more = members.filter(path => isTop(path) && !columns.some(column => column === path || column.startsWith(`${path}.`))).length;
      write(summary, more ? `${more} more ${more === 1 ? 'member' : 'members'}` : 'Columns');
      element.hidden = !items.length;
      if (!list.contains(document.activeElement)) { // otherwise the box that was just used would vanish
        list.replaceChildren(
          ...members.map(path => make('label', {}, make('input', { type: 'checkbox', value: path, checked: columns.includes(path) }), path)),
          button('Default columns', () => { document.activeElement.blur(); choose(); }));
      }
    },
  };
}
