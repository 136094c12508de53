// Parts that several pages about documents share.

import { $, button, make } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { problemOf, request, sourceOf } from '../shared/nodes.js';
import { parse } from './json.js';
import { isPast, momentQuery, spoken } from './moment.js';

const MAX_PAGES = 10; // the maximum number of pages that are read without asking the user
const MAX_NAMED = 100; // the maximum number of conflicts to show
const CHEAP = 1_000; // refreshed automatically only if the node reads at most this many documents

export const count = new Intl.NumberFormat('en');
export const documents = n => `${count.format(n)} ${n === 1 ? 'document' : 'documents'}`;

/** The heading of a page: links to the pages above it, and the page's actions. There are no actions while the past is shown. */
export function heading(path, ...actions) {
  const steps = ['Data', ...path].map((step, i, all) => {
    const href = `#/data${path.slice(0, i).map(name => encoded`/${name}`).join('')}${momentQuery()}`;
    return make('li', {}, i < all.length - 1 ? make('a', { href }, step) : make('span', { 'aria-current': 'page' }, step));
  });
  return make('div', { class: 'heading' }, make('nav', { 'aria-label': 'Path' }, make('ol', {}, steps)), make('div', { class: 'actions' }, !isPast() && actions));
}

export const loading = () => make('p', { class: 'quiet' }, 'Loading …');

/** A progress message. Beside it, the cluster's status shows why the work may take long. */
export const busy = text => make('p', {}, text, ' ', make('span', { class: 'trouble' }, $('summary').dataset.trouble ?? ''));

/** Explains why a request failed. */
export async function failure(response, retry, ...actions) {
  const { title, detail, type, holder, errors } = await problemOf(response);
  const text = type === 'history-gone' ? detail.replace(/\d{4}-\S+Z.*/s, time => `${spoken(time.match(/.*?Z/)[0])}.`) : detail;
  const violations = type === 'schema-violation' ? errors.slice(1) : []; // the detail has the first one
  const more = holder ? [`The document ${holder} has it.`] : violations.map(error => `At ${error.pointer}: ${error.detail}`);
  return make('div', { class: 'failure', role: 'alert' },
    make('h2', {}, title), make('p', {}, text), more.map(line => make('p', {}, line)),
    make('div', { class: 'actions' }, actions, retry && button('Try again', retry)));
}

/** Says which documents cannot be restored, from the answers of a restore or of its preview; undefined if none. */
export function conflictsOf(answers) {
  const number = answers.reduce((sum, { conflicts }) => sum + (conflicts ?? 0), 0);
  const named = answers.flatMap(({ conflicting }) => conflicting ?? []).slice(0, MAX_NAMED);
  const reasonOf = ({ index, holder }) =>
    holder ? `${holder} has its value of ${index}` : `it has too many values of ${index}`;
  return number ? make('div', { class: 'failure', role: 'alert' },
    make('h2', {}, `${documents(number)} cannot be put back.`),
    make('p', {}, 'A unique index forbids it. Change or delete the document that has the value, and try again.'),
    named.map(conflict => make('p', {}, `${conflict.id}: ${reasonOf(conflict)}.`)),
    number > named.length && make('p', {}, `And ${count.format(number - named.length)} more.`)) : undefined;
}

/** Reads pages until take returns true for one. Returns the last one, its response, and what all pages have cost; undefined if the user has left. */
export async function readPages(path, query, signal, take, tell, method = 'GET') {
  const asked = new URLSearchParams(query);
  let [milliseconds, rows] = [0, 0];
  for (let pages = 1; ; pages++) {
    const response = await request(`${path}?${asked}`, { method, signal, timeout: 60_000, wait: 10_000 }).catch(() => {});
    if (!response?.ok) {
      return response && { response };
    }

    const [, duration, read] = /dur=([\d.]+);desc="(\d+)/.exec(response.headers.get('Server-Timing')) ?? [];
    [milliseconds, rows] = [milliseconds + Number(duration ?? 0), rows + Number(read ?? 0)];
    const page = parse(await response.text());
    if (take(page) || !page.next || pages === MAX_PAGES) {
      return { response, page, milliseconds, rows };
    }

    asked.set('cursor', page.next);
    tell(`${documents(rows)} read.`);
  }
}

/** Says which node answered, how many documents it found, and how long that took. */
export function costOf({ response, milliseconds, rows }, found) {
  const cost = `${documents(found)}, ${rows > found ? `found among ${documents(rows)}` : 'read'} in ${milliseconds < 1 ? 'less than 1' : Math.round(milliseconds)} ms`;
  return make('p', { class: 'source' }, [sourceOf(response), rows && cost].filter(Boolean).join('. '));
}

/** Loads something again after a change, or shows a button for that if it takes the node long. */
export const refresh = (element, rows, load) => rows <= CHEAP ? load()
  : rows && !element.querySelector('.again') && element.prepend(make('p', { class: 'again' }, 'Documents have changed since. ', button('Read them again', load)));

/**
 * Changes all documents that the query selects, with as many requests as necessary.
 * @param name of the member of the answer that counts the documents
 * @returns the number of documents; the moment before the change, if there is one; and the error to show, if any
 */
export async function changeAll(method, path, selected, name, doing, status, signal) {
  const query = new URLSearchParams(selected);
  const answers = [];
  let [number, at, next] = [0];
  do {
    status.replaceChildren(busy(`${doing} … ${number ? `${count.format(number)} so far.` : ''}`));
    const response = await request(`${path}?${query}`, { method });
    if (!response.ok) {
      return { number, at, refusal: await failure(response) };
    }

    at ??= response.headers.get('Replica-At');
    const answer = await response.json();
    answers.push(answer);
    [number, next] = [number + answer[name], answer.next];
    query.set('cursor', next);
  } while (next && !signal?.aborted);
  return { number, at, refusal: conflictsOf(answers) };
}
