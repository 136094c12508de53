// @ts-check
// Deletes documents, and offers to undo that.

import { asRefusal, call, countDocuments, isAbort, JSON_BODY, pathTo } from '../data/api.js';
import { announceChange } from '../data/live.js';
import { Message } from '../data/messages.js';
import { busy, confirmChange, failure, notice } from '../data/parts.js';
import { describeSelection } from '../data/query.js';
import { selectionOf } from '../data/where.js';
import { count, documents } from '../data/formatting.js';
import { Action, isUnsettled } from '../shared/action.js';
import { changeAll, periodOf } from './bulk.js';
import { reportDeletion } from './undo.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item } from '../data/api.js' */
/** @import { Result } from './bulk.js' */

/** A request names the versions that it deletes, so an equal one is always a repetition. */
const selections = new Action();

const WAY_BACK = 'You can undo this right afterwards, or later with “As it was …”.';

/**
 * Deletes the rows if the user agrees, all or none. Returns whether they were deleted.
 * @param {Page} page
 * @param {Item[]} items
 */
export async function deleteSelected({ collection, signal }, items) {
  const question = `Delete ${documents(items.length)}?`;
  if (signal.aborted || !await confirmChange({ question, explanation: WAY_BACK, action: 'Delete', isGrave: true })) {
    return false;
  }

  return sendDeletion(collection, items, new Message());
}

/**
 * @param {string} collection
 * @param {Item[]} items
 * @param {Message} message
 * @returns {Promise<boolean>}
 */
async function sendDeletion(collection, items, message) {
  message.show(busy('Deleting …'));
  const operations = items.map(({ id, version }) => ({ op: 'delete', collection, id, ifMatch: version }));
  try {
    const body = JSON.stringify({ operations });
    const response = await call(pathTo('_batch'), { method: 'POST', headers: JSON_BODY, body, action: selections });
    const ids = items.map(({ id }) => id);
    reportDeletion(message, { collection, ids, number: items.length, ...periodOf(response) });
    return true;
  } catch (error) {
    const refusal = asRefusal(error);
    const retry = () => sendDeletion(collection, items, message);
    message.show([404, 412].includes(refusal.status)
      ? notice('Nothing was deleted.', 'Somebody has just changed or deleted one of them. Look at them again.')
      : failure(refusal, isUnsettled(refusal.status) ? retry : undefined));
    return false;
  } finally {
    announceChange('own');
  }
}

/**
 * Deletes the documents that the page's filters select, or all documents, if the user agrees. The indexes stay.
 * @param {Page} page
 */
export async function deleteMatching(page) {
  const { collection, query, signal } = page;
  const selection = selectionOf(query);
  const message = new Message(busy('Counting …'));
  let counted;
  try {
    counted = await countDocuments(collection, selection, signal); // the total of the list may be old
  } catch (error) {
    message.close();
    if (!isAbort(error)) {
      message.show(failure(asRefusal(error)));
    }

    return;
  }

  const words = questionFor(page, counted);
  message.close();
  if (signal.aborted || !await confirmChange({ ...words, action: 'Delete', isGrave: true })) {
    return;
  }

  const asked = deletionQuery(selection, counted.position);

  /** @param {Result} result */
  const report = ({ refusal, resume, ...done }) => {
    const trouble = refusal && failure(refusal, resume && (() => resume().then(report)));
    reportDeletion(message, { collection, ...done }, trouble);
  };
  report(await changeAll('deleted', collection, asked, progress => message.show(progress)));
}

/**
 * Filters spare what was written after the count, because the user has not agreed to lose it.
 * @param {URLSearchParams} selection
 * @param {string | undefined} position at which the documents were counted
 */
function deletionQuery(selection, position) {
  if (!selection.size) {
    return new URLSearchParams({ all: 'true', keep: 'indexes' });
  }

  const query = new URLSearchParams(selection);
  if (position) {
    query.append('.version[lte]', position);
  }

  return query;
}

/**
 * @param {Page} page
 * @param {{ number: number, isExact: boolean }} counted
 */
function questionFor({ collection, query }, { number, isExact }) {
  const amount = `${isExact ? '' : 'at least '}${count.format(number)}`;
  if (!selectionOf(query).size) {
    return { question: `Delete all ${amount} of ${collection}?`, explanation: WAY_BACK };
  }

  return {
    question: `Delete ${amount} matching?`,
    explanation: `They are the documents of ${collection} in which ${describeSelection(query)}. ${WAY_BACK}`,
  };
}
