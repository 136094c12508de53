// @ts-check
// Deletes one document, and undoes that.

import { asRefusal, call, find, hasExpired, IN_PARTS, JSON_BODY, pathTo } from '../data/api.js';
import { announceChange } from '../data/live.js';
import { Message } from '../data/messages.js';
import { busy, failure, notice } from '../data/parts.js';
import { periodOf } from '../list/bulk.js';
import { offerUndo } from '../list/undo.js';
import { Action } from '../shared/action.js';
import { shortId } from '../values/titles.js';

/** @import { Page } from '../data/address.js' */
/** @import { Stored } from '../data/api.js' */
/** @import { Period } from '../list/bulk.js' */

/**
 * Deletes a version in a batch, because a single DELETE has no name by which it is undone.
 * @param {Page} page
 * @param {Stored} stored
 * @param {Action} action
 */
export async function deleteWithUndo(page, stored, action) {
  const operations = [{ op: 'delete', collection: page.collection, id: page.id, ifMatch: stored.version }];
  const body = JSON.stringify({ operations });
  const response = await find(pathTo('_batch'), { method: 'POST', headers: JSON_BODY, body, action });
  if (response) {
    offerToPutBack(page, stored, periodOf(response));
  }
}

/**
 * @param {Page} page
 * @param {Stored} stored
 * @param {Period} deletion
 */
function offerToPutBack(page, stored, deletion) {
  const name = `${page.collection}/${shortId(page.id)}`;
  const deleted = `Deleted ${name}.`;
  const message = new Message();
  const action = new Action();
  const undo = async () => {
    if (hasExpired(stored)) {
      message.show(notice(`${name} cannot be restored.`, 'Its expiry time has passed.'));
      return;
    }

    message.show(busy('Restoring …'));
    try {
      await putBack(page, stored, deletion, action);
      message.finish(`${name} is back.`);
      announceChange('own');
    } catch (error) {
      const refusal = asRefusal(error);
      const isTaken = refusal.status === 412;
      offerUndo(message, deleted, undo, isTaken ? notice('Another document has that id now.', '') : failure(refusal));
    }
  };
  offerUndo(message, deleted, undo);
}

/**
 * Stores the text again, which needs no history. Only a restore brings back a document that a PUT refuses.
 * @param {Page} page
 * @param {Stored} stored
 * @param {Period} deletion
 * @param {Action} action
 */
async function putBack(page, { text, expires }, deletion, action) {
  const path = `${pathTo(page.collection, page.id)}?${new URLSearchParams(expires ? { expires } : {})}`;
  try {
    await call(path, { method: 'PUT', headers: { ...JSON_BODY, 'If-None-Match': '*' }, body: text, action });
  } catch (error) {
    const isUnfit = [400, 422].includes(asRefusal(error).status);
    if (!isUnfit || !await restore(page, deletion, action)) {
      throw error;
    }
  }
}

/**
 * Returns whether the document is back.
 * @param {Page} page
 * @param {Period} deletion
 * @param {Action} action
 */
async function restore({ collection, id }, { request }, action) {
  if (!request) {
    return false;
  }

  const query = new URLSearchParams({ '.request': request, '.id': id });
  const options = { method: 'POST', headers: IN_PARTS, action }; // so that a document that is left out is no refusal
  const response = await call(`${pathTo(collection, '_restore')}?${query}`, options);
  const { restored } = await response.json();
  return restored === 1;
}
