// @ts-check
// Deletes or restores all documents that filters select.

import { asRefusal, callWithQuery, IN_PARTS, pathTo, Refusal } from '../data/api.js';
import { nameOf } from '../data/fields.js';
import { announceChange } from '../data/live.js';
import { busy, documentLink, notice } from '../data/parts.js';
import { count, documents } from '../data/formatting.js';
import { pathsOfIndex } from '../constraints/indexing.js';
import { generateId, isUnsettled } from '../shared/action.js';
import { make } from '../shared/dom.js';

/** @typedef {{ id: string, index: string, holder: string | null }} Conflict */
/** @typedef {{ conflicts: number, conflicting: Conflict[] }} Conflicts */

/**
 * @typedef {object} Period
 * @property {string} [before] the moment before a change
 * @property {string} [request] the name that undoes it alone; missing if nothing was changed
 */

/**
 * @typedef {object} Progress
 * @property {number} number of the documents that were changed
 * @property {number} skipped documents that a restore has left out, because they exist with other content or expired
 * @property {Refusal} [refusal] why it ended early
 * @property {() => Promise<Result>} [resume] repeats the request that has failed, and continues; the numbers are totals
 */

/** @typedef {Progress & Period & Conflicts} Result */

const MAX_CONFLICTS = 100;

const KINDS = {
  deleted: { method: 'DELETE', route: [], doing: 'Deleting' },
  restored: { method: 'POST', route: ['_restore'], doing: 'Restoring' },
};

/**
 * Sends as many requests as the change needs.
 * @param {keyof typeof KINDS} kind
 * @param {string} collection
 * @param {URLSearchParams} selection
 * @param {(progress: HTMLElement) => void} show
 * @returns {Promise<Result>}
 */
export function changeAll(kind, collection, selection, show) {
  const { method, route, doing } = KINDS[kind];
  const query = new URLSearchParams(selection);
  const options = { method, headers: IN_PARTS, idempotencyKey: generateId() };
  /** @type {Result} */
  const result = { number: 0, skipped: 0, conflicts: 0, conflicting: [] };

  /** Returns the cursor of the next step. */
  async function step() {
    show(busy(`${doing} … ${result.number ? `${count.format(result.number)} so far.` : ''}`));
    const response = await callWithQuery(pathTo(collection, ...route), query, options);
    const answer = await response.json();
    const { before, request } = periodOf(response);
    result.request = request ?? result.request;
    result.before ??= before;
    result.number += answer[kind];
    result.skipped += answer.skipped ?? 0;
    addConflicts(result, answer);
    return answer.next;
  }

  /** @returns {Promise<Result>} */
  async function run() {
    try {
      for (let next = await step(); next; next = await step()) {
        query.set('cursor', next);
      }

      return result;
    } catch (error) {
      const refusal = afterParts(asRefusal(error), result.number);
      return { ...result, refusal, resume: isUnsettled(refusal.status) ? run : undefined };
    } finally {
      announceChange('own');
    }
  }

  return run();
}

/**
 * Returns the refusal of one request as that of the whole change. Its own words may say that nothing was changed.
 * @param {Refusal} refusal
 * @param {number} changed by the earlier requests
 */
function afterParts(refusal, changed) {
  if (changed === 0) {
    return refusal;
  }

  const { status, problem } = refusal;
  const detail = `The change has stopped after ${documents(changed)}. Its last request: ${problem.detail}`;
  return new Refusal(status, { ...problem, detail });
}

/**
 * @param {Response} response to a change of many documents
 * @returns {Period}
 */
export function periodOf({ headers }) {
  return {
    before: headers.get('Replica-At') ?? undefined,
    request: headers.get('Replica-Request') ?? undefined,
  };
}

/**
 * @param {Conflicts} total
 * @param {Partial<Conflicts>} page the answer to a restore, or to its preview
 */
export function addConflicts(total, { conflicts = 0, conflicting = [] }) {
  total.conflicts += conflicts;
  total.conflicting = [...total.conflicting, ...conflicting].slice(0, MAX_CONFLICTS);
}

/**
 * Says which documents cannot be restored, and links to those that hold their values. Returns undefined if none.
 * @param {string} collection
 * @param {string} moment when the documents existed
 * @param {Conflicts} found
 */
export async function conflictNotice(collection, moment, { conflicts, conflicting }) {
  if (!conflicts) {
    return undefined;
  }

  const indexes = [...new Set(conflicting.map(({ index }) => index))];
  const values = await Promise.all(indexes.map(index => uniqueValueOf(collection, index)));
  const lines = conflicting.map(({ id, index, holder }) => {
    const value = values[indexes.indexOf(index)];
    const reason = holder
      ? [`its ${value} now belongs to `, documentLink(collection, holder), '.']
      : `its ${value} has too many elements.`;
    return make('li', {}, documentLink(collection, id, { moment }), ': ', reason);
  });
  const unnamed = conflicts - conflicting.length;
  return notice(`${documents(conflicts)} cannot be restored.`, [
    make('p', {}, 'A value must be unique. Change or delete the document that has it now, and try again.'),
    make('ul', { class: 'conflicts' }, lines, unnamed > 0 && make('li', {}, `And ${count.format(unnamed)} more.`)),
  ]);
}

/**
 * Names what an index keeps unique: "room", or "combination of room and arrival".
 * @param {string} collection
 * @param {string} index
 */
async function uniqueValueOf(collection, index) {
  const paths = await pathsOfIndex(collection, index);
  if (!paths.length) {
    return `value in the index ${index}`;
  }

  return paths.length > 1 ? `combination of ${paths.map(nameOf).join(' and ')}` : nameOf(paths[0]);
}
