// @ts-check
// Deletes documents, and offers to undo that.

import { asRefusal, call, countDocuments, isAbort, JSON_BODY, pathTo } from '../data/api.js';
import { announceChange } from '../data/live.js';
import { Message } from '../data/messages.js';
import { busy, confirmChange, failure, notice } from '../data/parts.js';
import { describeSelection, selectionOf } from '../data/query.js';
import { count, documents, documentsAre } from '../data/words.js';
import { button, make } from '../shared/dom.js';
import { changeAll, conflictNotice } from './bulk.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item } from '../data/api.js' */
/** @import { Content } from '../shared/dom.js' */

/**
 * Shows what was deleted, with a button that undoes it.
 * @param {Message} message
 * @param {string} text
 * @param {() => unknown} undo
 * @param {Content} [trouble] what went wrong so far
 */
export function offerUndo(message, text, undo, trouble) {
  message.show(make('p', {}, text), button('Undo', undo, { class: 'main' }), trouble);
}

/**
 * Deletes the rows if the user agrees, all or none. Returns whether they were deleted.
 * @param {string} collection
 * @param {Item[]} items
 */
export async function deleteSelected(collection, items) {
  const question = `Delete ${documents(items.length)}?`;
  if (!await confirmChange({ question, explanation: await wayBack(collection), action: 'Delete', isGrave: true })) {
    return false;
  }

  const message = new Message(busy('Deleting …'));
  const operations = items.map(({ id, version }) => ({ op: 'delete', collection, id, ifMatch: version }));
  try {
    const body = JSON.stringify({ operations });
    const response = await call(pathTo('_batch'), { method: 'POST', headers: JSON_BODY, body });
    const selection = new URLSearchParams({ '.id[in]': items.map(({ id }) => id).join(',') });
    const before = response.headers.get('Replica-At') ?? undefined;
    reportDeletion(message, { collection, selection, number: items.length, before });
    return true;
  } catch (error) {
    const refusal = asRefusal(error);
    message.show([404, 412].includes(refusal.status)
      ? notice('Nothing was deleted.', 'Somebody has just changed or deleted one of them. Look at them again.')
      : failure(refusal));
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
  const { collection, query } = page;
  const selection = selectionOf(query);
  const message = new Message(busy('Counting …'));
  try {
    const words = await questionFor(page);
    message.close();
    if (!await confirmChange({ ...words, action: 'Delete', isGrave: true })) {
      return;
    }
  } catch (error) {
    message.close();
    if (!isAbort(error)) {
      message.show(failure(asRefusal(error)));
    }

    return;
  }

  const asked = selection.size ? selection : new URLSearchParams({ all: 'true', keep: 'indexes' });
  const { number, before, refusal } = await changeAll('deleted', collection, asked, progress => message.show(progress));
  reportDeletion(message, { collection, selection, number, before }, refusal && failure(refusal));
}

/**
 * Counts the documents again, because the total of the list may be old.
 * @param {Page} page
 */
async function questionFor({ collection, query, signal }) {
  const selection = selectionOf(query);
  const { number, isExact } = await countDocuments(collection, selection, signal);
  const amount = `${isExact ? '' : 'at least '}${count.format(number)}`;
  const undoing = await wayBack(collection);
  return selection.size
    ? {
      question: `Delete ${amount} matching?`,
      explanation: `They are the documents of ${collection} in which ${describeSelection(query)}. ${undoing}`,
    }
    : { question: `Delete all ${amount} of ${collection}?`, explanation: undoing };
}

/**
 * Says whether a deletion can be undone. Clusters below level 4 have no history, and refuse a request for versions.
 * @param {string} collection
 */
async function wayBack(collection) {
  try {
    await call(`${pathTo(collection, '-', '_versions')}?limit=1`);
    return 'You can undo this right afterwards, or later with “As it was …”.';
  } catch (error) {
    asRefusal(error);
    return 'It may take a backup to bring them back.';
  }
}

/**
 * @param {Message} message
 * @param {{ collection: string, selection: URLSearchParams, number: number, before?: string }} deletion
 * @param {Content} [trouble]
 */
function reportDeletion(message, { collection, selection, number, before }, trouble) {
  const text = `Deleted ${documents(number)} of ${collection}.`;
  if (!before) {
    message.show((number > 0 || !trouble) && make('p', {}, text), trouble);
    return;
  }

  let restored = 0;
  const undo = async () => {
    const query = new URLSearchParams([['.at', before], ...selection]);
    const result = await changeAll('restored', collection, query, progress => message.show(progress));
    restored += result.number;
    const obstacle = result.refusal ? failure(result.refusal) : conflictNotice(collection, before, result);
    const back = `${documentsAre(restored)} back.`;
    if (obstacle) {
      offerUndo(message, restored ? `${text} ${back}` : text, undo, obstacle);
    } else if (restored < number) {
      message.show(make('p', {}, `${text} ${back} The others exist again, or the history does not have them.`));
    } else {
      message.finish(back);
    }
  };
  offerUndo(message, text, undo, trouble);
}
