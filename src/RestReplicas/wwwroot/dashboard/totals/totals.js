// @ts-check
// Counts and sums of the documents that the filters select, in groups.

import { linkWith } from '../data/address.js';
import { PageReader, pathTo, Refusal } from '../data/api.js';
import { showFrame } from '../data/frame.js';
import { Updates } from '../data/live.js';
import { loadMembers } from '../data/fields.js';
import { attempt, busy, costOf } from '../data/parts.js';
import { selectionOf } from '../data/where.js';
import { count, documents } from '../data/formatting.js';
import { make, replace } from '../shared/dom.js';
import { viewerZone } from '../values/times.js';
import { chartOf } from './chart.js';
import { choiceOf, choosers, groupName, isByTime, withoutUnit } from './choice.js';
import { formatDecimal, merge, totalOf } from './groups.js';

/** @import { Page } from '../data/address.js' */
/** @import { Choice } from './choice.js' */
/** @import { Group, PageGroup } from './groups.js' */

/** @typedef {{ parts: PageGroup[], reader: PageReader, note?: string }} Result */

const MAX_ROWS = 200;

/**
 * @param {HTMLElement} root
 * @param {Page} page
 */
export async function showSums(root, page) {
  const frame = showFrame(root, page);
  const updates = new Updates();
  const controls = make('div', { class: 'choosers' });
  const result = make('div', {}, busy('Adding up …'));
  const view = make('section', { class: 'panel sums' }, controls, result);

  // The earlier view stays until the members are known, so that its focus can move to the new controls.
  if (!frame.content.querySelector('.sums')) {
    replace(frame.content, updates.offer, view);
  }

  /** @type {PageReader | undefined} */
  let reader;
  let reading = new AbortController();
  page.signal.addEventListener('abort', () => reading.abort());
  const load = () => attempt(result, async () => {
    page.signal.throwIfAborted();
    reading.abort(); // or its older sums might arrive last
    reading = new AbortController();
    const { signal } = reading;
    await loadMembers(page);
    const choice = choiceOf(page);
    if (!reader) {
      replace(controls, choosers(page, choice, query => location.assign(linkWith(page, query))));
    }

    if (!view.isConnected) {
      replace(frame.content, updates.offer, view);
    }

    const found = await readSums({ ...page, signal }, choice, text => replace(result, busy(text)));
    reader = found.reader;
    replace(result, present(found, choice));
  });

  await load();
  await updates.follow(page, reader?.position, { load, rows: () => reader?.rows ?? 0 });
}

/**
 * Groups times by the viewer's days, if the node knows that time zone.
 * @param {Page} page
 * @param {Choice} choice
 * @param {(text: string) => void} showProgress
 * @returns {Promise<Result>}
 */
async function readSums(page, choice, showProgress) {
  const parameters = Object.entries({ group: choice.groups.join(','), sum: choice.sum }).filter(([, value]) => value);
  if (!choice.groups.some(isByTime)) {
    return readPages(page, parameters, showProgress);
  }

  const zone = viewerZone();
  try {
    const result = await readPages(page, [...parameters, ['.zone', zone]], showProgress);
    return { ...result, note: `Times are grouped in your time zone, ${zone}.` };
  } catch (error) {
    if (!(error instanceof Refusal && ['.zone', 'zone'].includes(error.problem.parameter ?? ''))) {
      throw error;
    }

    const result = await readPages(page, parameters, showProgress);
    return { ...result, note: `Times are grouped as they are written: the node does not know the zone ${zone}.` };
  }
}

/**
 * @param {Page} page
 * @param {string[][]} parameters
 * @param {(text: string) => void} showProgress
 * @returns {Promise<Result>}
 */
async function readPages({ collection, query, signal }, parameters, showProgress) {
  const asked = new URLSearchParams([...selectionOf(query), ...parameters]);
  const reader = new PageReader(pathTo(collection, '_summary'), asked, { signal });
  /** @type {PageGroup[]} */
  const parts = [];
  while (reader.mayContinue) {
    if (reader.pages) {
      showProgress(`Adding up … ${documents(reader.rows)} read.`);
    }

    parts.push(...(await reader.read()).items);
  }

  return { parts, reader };
}

/**
 * @param {Result} result
 * @param {Choice} choice
 */
function present({ parts, reader, note }, choice) {
  const groups = merge(parts, choice.groups.map(withoutUnit));
  const total = totalOf(groups);
  const isGrouped = choice.groups.length > 0 && groups.length > 0;
  const notes = [
    !reader.isAtEnd && `Only ${documents(reader.rows)} were read. Narrow the filters to get complete totals.`,
    groups.length > MAX_ROWS && `The table has the first ${MAX_ROWS} of ${count.format(groups.length)} groups.`,
    total.skipped > 0 && `Documents without a number in ${groupName(choice.sum)}: ${count.format(total.skipped)}.`,
    note,
  ];
  return [
    make('dl', { class: 'figures' },
      figure('documents', count.format(total.count)),
      choice.sum !== '' && figure(`sum of ${groupName(choice.sum)}`, formatDecimal(total.sum))),
    isGrouped && make('div', { class: 'beside' }, chartOf(groups, choice), tableOf(groups, total, choice)),
    ...notes.map(text => text && make('p', { class: 'source' }, text)),
    costOf(reader, total.count),
  ];
}

/**
 * @param {string} name
 * @param {string} value
 */
const figure = (name, value) => make('div', {}, make('dt', {}, name), make('dd', {}, value));

/**
 * @param {Group[]} groups
 * @param {Group} total
 * @param {Choice} choice
 */
function tableOf(groups, total, { groups: paths, sum }) {
  /** @param {Group} group */
  const numbers = group => [count.format(group.count), ...sum ? [formatDecimal(group.sum)] : []]
    .map(text => make('td', { class: 'number' }, text));
  const head = make('tr', {},
    paths.map(path => make('th', { scope: 'col' }, groupName(path))),
    ['documents', ...sum ? [groupName(sum)] : []].map(name => make('th', { scope: 'col', class: 'number' }, name)));
  const rows = groups.slice(0, MAX_ROWS)
    .map(group => make('tr', {}, group.labels.map(label => make('td', {}, label)), numbers(group)));
  return make('div', { class: 'scroll', tabindex: 0 }, make('table', {},
    make('thead', {}, head),
    make('tbody', {}, rows),
    make('tfoot', {}, make('tr', {}, make('td', { colspan: paths.length }, 'all'), numbers(total)))));
}
