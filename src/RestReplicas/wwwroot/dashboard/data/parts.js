// @ts-check
// Parts that several pages about documents share.

import { $, ask, button, make, replace, write } from '../shared/dom.js';
import { shortId } from '../values/titles.js';
import { linkTo, momentQuery } from './address.js';
import { asRefusal, isAbort } from './api.js';
import { documents, spoken } from './formatting.js';

/** @import { Content } from '../shared/dom.js' */
/** @import { PageReader, Refusal } from './api.js' */

/**
 * The heading of a page: links to the pages above it, and the page's actions. The past has no actions.
 * @param {string[]} names
 * @param {{ moment?: string }} [page]
 * @param {Content[]} actions
 */
export function heading(names, page = {}, ...actions) {
  const steps = ['Data', ...names].map((name, index) => make('li', {}, index < names.length
    ? make('a', { href: linkTo(names.slice(0, index), momentQuery(page)) }, name)
    : make('h2', {}, name)));
  return make('div', { class: 'heading' },
    make('nav', { 'aria-label': 'Path' }, make('ol', {}, steps)),
    page.moment === undefined && make('div', { class: 'actions' }, ...actions));
}

export const momentButton = () => make('button', { popovertarget: 'then', class: 'icon clock' }, 'As it was …');

/** @param {string} collection empty if the user has to name one */
export function newDocumentLink(collection) {
  const href = collection ? `#/new?${new URLSearchParams({ collection })}` : '#/new';
  return make('a', { class: 'button main icon plus', href }, 'New document');
}

/**
 * Links to a document.
 * @param {string} collection
 * @param {string} id
 * @param {{ moment?: string }} [page] by default, today's document
 */
export function documentLink(collection, id, page = {}) {
  const href = linkTo([collection, id], momentQuery(page));
  return make('a', { href, title: id, 'data-key': `open ${id}` }, shortId(id));
}

/**
 * Links to a document from an editor. The link opens another tab, which gets a copy of the key from its opener.
 * @param {string} collection
 * @param {string} id
 */
export function linkInNewTab(collection, id) {
  return make('a', { href: linkTo([collection, id]), target: '_blank', rel: 'opener', title: id }, shortId(id));
}

/**
 * A progress message. Beside it, the cluster's status shows why the work may take long.
 * @param {string} text
 */
export function busy(text) {
  return make('p', { class: 'busy' }, text, ' ', make('span', { class: 'trouble' }, $('summary').dataset.trouble));
}

/**
 * Says that something went wrong.
 * @param {string} title
 * @param {Content} detail
 * @param {Content[]} actions
 */
export function notice(title, detail, ...actions) {
  return make('div', { class: 'failure', role: 'alert' },
    make('h3', {}, title),
    typeof detail === 'string' ? make('p', {}, detail) : detail,
    make('div', { class: 'actions' }, ...actions));
}

/**
 * Explains why a request failed.
 * @param {Refusal} refusal
 * @param {() => unknown} [retry]
 */
export function failure({ problem }, retry) {
  const detail = problem.type === 'history-gone'
    ? problem.detail.replace(/(\d{4}-\S+?Z).*/s, (_, time) => `${spoken(time)}.`)
    : problem.detail.replace(/If you mean \w+, add "all".*/s, 'Correct or remove that filter.');
  return notice(problem.title, detail, retry && button('Try again', retry));
}

/**
 * Does some work. If a request is refused, the element says why, and offers to try again.
 * @param {Element} element
 * @param {() => Promise<unknown>} work
 */
export async function attempt(element, work) {
  try {
    await work();
  } catch (error) {
    if (!isAbort(error)) {
      replace(element, failure(asRefusal(error), () => {
        replace(element, busy('Trying again …'));
        return attempt(element, work);
      }));
    }
  }
}

let isAsking = false;

// A question is about the page on which it was asked.
addEventListener('hashchange', () => /** @type {HTMLDialogElement} */ ($('confirming')).close(''));

/**
 * Asks before a change, and returns whether the user agrees. While another question is open, the answer is no: one
 * click must not confirm two changes.
 * @param {{ question: string, explanation: string, action: string, isGrave?: boolean }} words
 */
export async function confirmChange({ question, explanation, action, isGrave = false }) {
  if (isAsking) {
    return false;
  }

  write($('confirmed'), action);
  $('confirmed').className = isGrave ? 'grave' : 'main';
  isAsking = true;
  const isAgreed = await ask('confirming', question, explanation);
  isAsking = false;
  return isAgreed;
}

/**
 * Says which node answered, how many documents it found, and how long that took.
 * @param {PageReader} reader
 * @param {number} found
 */
export function costOf({ source, milliseconds, rows }, found) {
  const work = rows > found ? `found among ${documents(rows)}` : 'read';
  const time = milliseconds < 1 ? 'less than 1' : Math.round(milliseconds);
  const sentences = [source, rows > 0 && `${documents(found)}, ${work} in ${time} ms`];
  return make('p', { class: 'source' }, sentences.filter(Boolean).join('. '));
}
