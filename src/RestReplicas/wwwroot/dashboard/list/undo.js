// @ts-check
// Reports a deletion, undoes it, and says what has become of each document.

import { asRefusal, PageReader, pathTo } from '../data/api.js';
import { busy, failure } from '../data/parts.js';
import { documents, documentsAre } from '../data/formatting.js';
import { button, make } from '../shared/dom.js';
import { changeAll, conflictNotice } from './bulk.js';

/** @import { Item } from '../data/api.js' */
/** @import { Message } from '../data/messages.js' */
/** @import { Content } from '../shared/dom.js' */
/** @import { Period, Result } from './bulk.js' */

/**
 * @typedef {object} Deleted
 * @property {string} collection
 * @property {number} number
 * @property {string[]} [ids] if the user has selected rows
 */

/** @typedef {Deleted & Period} Deletion */

/**
 * Shows what was deleted, with a button that undoes it. The button gets the focus, unless the user is typing.
 * @param {Message} message
 * @param {string} text
 * @param {() => unknown} undo
 * @param {Content} [trouble] what went wrong so far
 */
export function offerUndo(message, text, undo, trouble) {
  const undoButton = button('Undo', undo, { class: 'main' });
  message.show(make('p', {}, text), undoButton, trouble);
  if (!document.activeElement?.matches(':read-write, select')) {
    undoButton.focus({ preventScroll: true });
  }
}

/**
 * @param {Message} message
 * @param {Deletion} deletion
 * @param {Content} [trouble]
 */
export function reportDeletion(message, deletion, trouble) {
  const { collection, number, before, request } = deletion;
  const text = `Deleted ${documents(number)} of ${collection}.`;
  if (!request || !before) {
    message.show((number > 0 || !trouble) && make('p', {}, text), trouble);
    return;
  }

  let restored = 0;
  let takenIds = deletion.ids;
  /** @type {Result | undefined} */
  let last;
  const undo = async () => {
    message.show(busy('Restoring …'));
    if (!last?.resume) {
      takenIds = await existingAmong(collection, takenIds); // a second undo must not find what the first has restored
    }

    const counted = last?.resume ? last.number : 0;
    const query = requestQuery(request, deletion.ids);
    const result = await (last?.resume?.() ?? changeAll('restored', collection, query, each => message.show(each)));
    last = result;
    restored += result.number - counted;
    const back = `${documentsAre(restored)} back.`;
    if (result.refusal) {
      offerUndo(message, restored ? `${text} ${back}` : text, undo, failure(result.refusal));
      return;
    }

    const rest = number - restored - result.conflicts;
    const account = [text, back, ...describeRest(rest, takenIds, result.skipped)].join(' ');
    if (result.conflicts) {
      offerUndo(message, account, undo, await conflictNotice(collection, before, result));
    } else if (rest > 0) {
      message.show(make('p', {}, account));
    } else {
      message.finish(back);
    }
  };
  offerUndo(message, text, undo, trouble);
}

/**
 * Returns sentences about the documents that are neither back nor in conflict.
 * @param {number} rest their number
 * @param {string[] | undefined} takenIds those that exist again, if they are known
 * @param {number} skipped by the restore
 */
function describeRest(rest, takenIds, skipped) {
  const taken = Math.min(rest, takenIds?.length ?? skipped);
  const sentences = [];
  if (taken > 0) {
    const subject = `${documents(taken)} ${taken === 1 ? 'exists' : 'exist'} again`;
    sentences.push(takenIds
      ? `${subject}, and ${taken === 1 ? 'was' : 'were'} not overwritten: ${takenIds.join(', ')}.`
      : `${subject}, or ${taken === 1 ? 'has' : 'have'} expired. Nothing was overwritten.`);
  }

  if (rest > taken) {
    sentences.push(`${documentsAre(rest - taken)} not restored: written or deleted again, or not in the history.`);
  }

  return sentences;
}

/**
 * Returns the ids that documents have today; undefined if that is not known.
 * @param {string} collection
 * @param {string[] | undefined} ids
 */
async function existingAmong(collection, ids) {
  if (!ids?.length) {
    return ids;
  }

  const query = new URLSearchParams({ '.id[in]': ids.join(','), consistency: 'linearizable' });
  const reader = new PageReader(pathTo(collection), query, {});
  /** @type {Item[]} */
  const items = [];
  try {
    while (reader.mayContinue) {
      items.push(...(await reader.read(ids.length)).items);
    }
  } catch (error) {
    asRefusal(error);
  }

  return reader.isAtEnd ? items.map(({ id }) => id) : undefined;
}

/**
 * Returns the query that undoes one request. The ids spare the node a search of the whole collection.
 * @param {string} request
 * @param {string[] | undefined} ids
 */
function requestQuery(request, ids) {
  return new URLSearchParams({ '.request': request, ...ids && { '.id[in]': ids.join(',') } });
}
