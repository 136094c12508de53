import { readDocument } from '../documents/reading.js';

/** @import { Connection } from '../cluster/connection.js' */
/** @import { Progress } from './progress.js' */
/** @import { SubscriptionSettings } from './settings.js' */

/**
 * Returns the newest version of the stored progress; null for a new subscription.
 * @param {Connection} connection
 * @param {SubscriptionSettings} settings
 * @param {AbortSignal} signal
 * @returns {Promise<{ value: Progress, version: string } | null>}
 */
export async function readProgress(connection, { collection, progressId }, signal) {
  const options = { signal, consistency: 'linearizable' };
  const { document } = await readDocument(connection, `/v1/${encodeURIComponent(collection)}`, progressId, { options });
  if (document && !isLogPosition(document.value.position)) {
    throw new Error(`'${progressId}' in '${collection}' has no valid position. Delete that document to begin again.`);
  }

  return document;
}

/**
 * @param {unknown} value
 * @returns {value is string}
 */
export function isLogPosition(value) {
  return typeof value === 'string' && /^\d+\.\d+$/.test(value);
}
