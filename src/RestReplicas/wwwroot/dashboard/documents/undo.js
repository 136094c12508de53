// @ts-check
// Undoes the deletion of one document.

import { asRefusal, call, hasExpired, JSON_BODY, PageReader, pathTo } from '../data/api.js';
import { announceChange } from '../data/live.js';
import { Message } from '../data/messages.js';
import { busy, failure, notice } from '../data/parts.js';
import { offerUndo } from '../list/undoing.js';

/** @import { Page } from '../data/address.js' */
/** @import { Stored } from '../data/api.js' */

/**
 * @param {Page} page
 * @param {Stored} stored
 */
export function offerToPutBack(page, stored) {
  const name = `${page.collection}/${page.id}`;
  const deleted = `Deleted ${name}.`;
  const message = new Message();
  const undo = async () => {
    if (hasExpired(stored)) {
      message.show(notice(`${name} cannot be restored.`, 'Its expiry time has passed.'));
      return;
    }

    message.show(busy('Restoring …'));
    try {
      await putBack(page, stored);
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
 * Stores the text again, which needs no history. Only a restore brings back a document that does not fit the schema.
 * @param {Page} page
 * @param {Stored} stored
 */
async function putBack(page, { text, version, expires }) {
  const path = `${pathTo(page.collection, page.id)}?${new URLSearchParams(expires ? { expires } : {})}`;
  try {
    await call(path, { method: 'PUT', headers: { ...JSON_BODY, 'If-None-Match': '*' }, body: text });
  } catch (error) {
    const isUnfit = asRefusal(error).problem.type === 'schema-violation';
    if (!isUnfit || !await restore(page, version)) {
      throw error;
    }
  }
}

/**
 * Returns whether that version of the document is back.
 * @param {Page} page
 * @param {string | undefined} version
 */
async function restore({ collection, id }, version) {
  const { items } = await new PageReader(pathTo(collection, id, '_versions'), new URLSearchParams(), {}).read(1);
  const [last] = items;
  if (!last?.until || last.version !== version) {
    return false;
  }

  const query = new URLSearchParams({ '.at': last.until, '.id': id, '.version': last.version });
  const response = await call(`${pathTo(collection, '_restore')}?${query}`, { method: 'POST' });
  const { restored } = await response.json();
  return restored === 1;
}
