// Updates of one document. They use _update.

import { idOfResult, nameText } from '../arguments/names.js';
import { withParameters } from '../arguments/query.js';
import { documentOfItem, readDocument } from '../documents/reading.js';
import { bodyRoute } from '../documents/routes.js';
import { isProblem, missingDocument, ReplicaStoreError, saysUnknownRoute } from '../shared/errors.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */

/**
 * Updates the first match, and returns it. Returns null if nothing matches.
 * @param {Connection} connection
 * @param {string} collectionPath
 * @param {{ where: string, update: string }} texts JSON
 * @param {Options} options
 * @returns {Promise<api.Document<any> | null>}
 */
export async function modifyFirstMatch(connection, collectionPath, texts, options) {
  const parameters = withParameters([], { ...texts, sort: options.sort, upsert: options.upsert ? 'true' : undefined });
  try {
    const item = await connection.read(bodyRoute(`${collectionPath}/_update`).request(parameters, options));
    return item.document ? documentOfItem(item) : documentWithoutValue(item);
  } catch (error) {
    const { outcome, message } = Object(error);
    if (isProblem(error, 'not-found') && outcome === 'notApplied' && !saysUnknownRoute(message)) {
      return null;
    }

    throw error;
  }
}

/**
 * @param {Connection} connection
 * @param {{ name: string, path: string }} collection
 * @param {api.Id} id
 * @param {string} update JSON text
 * @param {Options} options
 */
export async function modifyById(connection, collection, id, update, { ifVersion, ...options }) {
  const version = ifVersion === '*' ? undefined : ifVersion;
  const where = JSON.stringify({ '.id': nameText(id, 'The id'), '.version': version });
  const modified = await modifyFirstMatch(connection, collection.path, { where, update }, options);
  if (modified) {
    modified.id = idOfResult(id);
    return modified;
  }

  if (ifVersion === undefined) {
    throw missingDocument(collection.name, id);
  }

  const how = { readsFromLeader: true, options: { signal: options.signal, timeout: options.timeout } };
  const { document } = await readDocument(connection, collection.path, id, how);
  const details = { statusCode: 412, problem: 'precondition-failed', currentVersion: document?.version ?? null };
  throw new ReplicaStoreError(`'${id}' does not have the version ${ifVersion}, so nothing was changed.`, details);
}

/**
 * Returns the result of a late repetition. The update has succeeded, so only a program that reads the value fails.
 * @param {{ id: string, version: string }} item
 * @returns {any}
 */
function documentWithoutValue({ id, version }) {
  return Object.defineProperty({ id, version }, 'value', {
    get() {
      throw new Error(
        `An earlier request with the same idempotencyKey has updated '${id}', and the cluster does not have the `
        + `version ${version} any more. Call get() for the current document.`);
    },
  });
}
