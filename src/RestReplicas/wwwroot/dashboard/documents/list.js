// The documents of a collection, in pages.

import { button, make, pause, write } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { problemOf, request } from '../shared/nodes.js';
import { changeLog, follow } from './changes.js';
import { columnChooser, columnsOf } from './columns.js';
import { filterBar, filtersOf } from './filters.js';
import { learnMembers } from './members.js';
import { isPast, momentButton } from './moment.js';
import { busy, costOf, failure, heading, loading, readPages, refresh } from './parts.js';
import { missingDocuments } from './past.js';
import { deleteAll, keptDocuments } from './removal.js';
import { sumsOf } from './sums.js';
import { tableOf } from './table.js';

const PAGE = 50;
const INDEX_PAUSE = 500;

const backwards = new Map(); // cursor of a page → URL of the page before it

export async function showDocuments(root, { collection, query, signal }) {
  const panel = make('section', { class: 'panel' }, loading());
  const go = changed => location.hash = urlOf(collection, changed);
  const bar = filterBar(collection, query, go);
  const log = changeLog();
  const doing = make('div', { role: 'status' });
  const chooser = columnChooser(collection, showTable);
  const sums = sumsOf(collection, query, signal);
  const deleted = keptDocuments(collection, load);
  const remove = button('Delete all …', askToDelete);
  root.replaceChildren(
    heading([collection], momentButton(), make('a', { class: 'button', href: encoded`#/new?collection=${collection}` }, 'New document'), remove),
    doing, deleted.element, bar.element, sums.element, chooser.element, panel, log.element);
  let last; // the response with the present page

  async function load() {
    const asked = new URLSearchParams(query);
    asked.set('limit', PAGE);
    const found = await readPages(encoded`/v1/${collection}`, asked, signal, ({ items }) => items.length, progress => write(panel.firstChild, `Searching … ${progress}`));
    if (!found) {
      return; // the user is elsewhere
    }

    if (!found.response.ok) {
      const problem = await problemOf(found.response.clone());
      const path = !isPast() && problem.type?.endsWith('needs-index') && !query.get('sort').includes(',') ? query.get('sort').replace(/^-/, '') : undefined;
      panel.replaceChildren(await failure(found.response, load, path && button(`Create an index on ${path}`, () => createIndex(path), { class: 'main' })));
      return;
    }

    const { items, next, hint } = found.page;
    learnMembers(collection, items);
    bar.suggest();
    const focused = document.activeElement?.getAttribute('href');
    const before = last?.page.items;
    last = { ...found, isChanged: item => before && !before.some(({ id, version }) => id === item.id && version === item.version) };
    panel.replaceChildren(
      items.length ? make('div') : emptyText(collection, query, next, hint),
      pagesOf(collection, query, next),
      costOf(found, items.length));
    sums.element.hidden = !items.length;
    showTable();
    [...panel.querySelectorAll('tbody a')].find(link => link.getAttribute('href') === focused)?.focus();
  }

  function showTable() {
    const { page: { items }, isChanged } = last;
    const sorted = query.get('sort')?.split(',').map(path => path.replace(/^-/, '')) ?? [];
    const asked = [...filtersOf(query).map(({ path }) => path), ...sorted].filter(path => path[0] !== '.');
    const columns = columnsOf(collection, items, asked);
    chooser.update(items, columns);
    items.length && panel.firstChild.replaceWith(tableOf(collection, items, columns, query, go, isChanged));
  }

  async function askToDelete() {
    const selected = bar.typed(); // a filter that was typed counts, whether or not it was applied
    if (selected) {
      remove.disabled = true;
      doing.replaceChildren(await deleteAll(collection, selected, signal, doing) ?? '');
      remove.disabled = false;
      deleted.update();
      await load();
    }
  }

  /** Creates an index, and shows the page as soon as the index is complete. */
  async function createIndex(path) {
    const url = encoded`/v1/${collection}/_indexes/${`by-${path.replace(/[^A-Za-z0-9]+/g, '-')}`.slice(0, 60)}`;
    panel.replaceChildren(make('div', { role: 'status' }, busy('Creating the index …')));
    let response = await request(url, { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ path }) });
    for (let index = {}; response.ok && index.state !== 'ready' && !signal.aborted; await pause(INDEX_PAUSE, signal)) {
      response = await request(url, { signal });
      index = response.ok ? await response.json() : {};
      write(panel.firstChild, `Creating the index … ${Math.floor(100 * (index.progress ?? 0))} %`);
    }

    response.ok ? await load() : panel.replaceChildren(await failure(response, load));
  }

  await load();
  if (isPast()) {
    last?.page.items.length && doing.replaceChildren(missingDocuments(collection, query, signal));
    return;
  }

  await follow(encoded`/v1/${collection}`, last?.response.headers.get('Replica-Position') ?? 'now', signal, async (changes, isMore) => {
    log.add(changes, isMore);
    await Promise.all([refresh(panel, last?.rows, load), sums.update()]);
  });
}

const urlOf = (collection, query) => encoded`#/data/${collection}` + (String(query) && `?${query}`);

function emptyText(collection, query, next, hint) {
  const [, asked, stored] = hint?.match(/ member '(.+)'\. They have '(.+)'\.$/) ?? [];
  const exact = filtersOf(query).find(({ path }) => hint?.includes(` ${path}[like]=`));
  const part = exact && hint.split(` ${exact.path}[like]=`)[1].replace(/( finds it)?\.$/, '');
  const changed = [...query, ...exact ? [[`${exact.path}[like]`, part]] : []].filter(([name]) => name !== 'cursor' && name !== exact?.name)
    .map(([name, value]) => [name === asked || name.startsWith(`${asked}[`) ? stored + name.slice(asked.length) : name, value]);
  return make('div', { class: 'empty' },
    make('p', {}, next ? 'None of the documents read so far match.' : filtersOf(query).length ? 'No document matches.'
      : query.get('cursor') ? 'There are no more documents.' : `There are no documents in ${collection}.`),
    hint && make('p', {}, `${hint} `, (stored || exact) && make('a', { href: urlOf(collection, new URLSearchParams(changed)) }, `Filter by ${stored ?? `${exact.path} contains ${part}`}`)));
}

function pagesOf(collection, query, next) {
  const cursor = query.get('cursor');
  const withCursor = value => {
    const changed = new URLSearchParams(query);
    value ? changed.set('cursor', value) : changed.delete('cursor');
    return urlOf(collection, changed);
  };
  if (next) {
    backwards.set(next, withCursor(cursor));
  }

  return make('nav', { class: 'pages', 'aria-label': 'Pages', hidden: !cursor && !next },
    cursor && make('a', { class: 'button', href: withCursor() }, 'First page'),
    backwards.has(cursor) && make('a', { class: 'button', href: backwards.get(cursor) }, 'Previous'),
    next && make('a', { class: 'button', href: withCursor(next) }, 'Next'));
}
