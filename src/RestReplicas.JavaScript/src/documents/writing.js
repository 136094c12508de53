import { documentPath } from '../arguments/names.js';
import { hasStatus, saysUnknownRoute } from '../shared/errors.js';
import { readDocument } from './reading.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Reply } from '../cluster/reply.js' */
/** @import { Options, StoreRequest } from '../types.js' */

/**
 * Returns the request for a write, with the type of its body and the condition of its options.
 * @param {'PUT' | 'POST' | 'PATCH' | 'DELETE'} method
 * @param {string} path
 * @param {string | undefined} body JSON text
 * @param {Options} options
 * @returns {StoreRequest & { headers: Record<string, string> }}
 */
export function writeRequest(method, path, body, options) {
  /** @type {Record<string, string>} */
  const headers = {};
  if (body !== undefined) {
    headers['content-type'] = method === 'PATCH' ? patchType(body) : 'application/json';
  }

  const { ifVersion } = options;
  if (ifVersion === null) {
    headers['if-none-match'] = '*';
  } else if (ifVersion !== undefined) {
    headers['if-match'] = ifVersion === '*' ? '*' : `"${ifVersion}"`;
  }

  return { method, path, headers, body, options };
}

/**
 * Returns the version that a write has made. It is in the body, too, if a proxy has replaced the ETag.
 * @param {Reply} reply
 * @returns {string}
 */
export function writtenVersion(reply) {
  return reply.version ?? reply.json().version;
}

/**
 * Deletes a document, and returns whether there was one.
 * @param {Connection} connection
 * @param {string} collectionPath
 * @param {api.Id} id
 * @param {Options} options
 */
export async function deleteDocument(connection, collectionPath, id, options) {
  try {
    await connection.send(writeRequest('DELETE', documentPath(collectionPath, id), undefined, options));
    return true;
  } catch (error) {
    if (!hasStatus(error, 404) || saysUnknownRoute(error.message)) {
      throw error;
    }

    // Another 404 comes from a proxy, which may have replaced the node's, or may not pass on deletions.
    const how = { options: { signal: options.signal, timeout: options.timeout } };
    if (error.problem !== 'not-found' && (await readDocument(connection, collectionPath, id, how)).document) {
      throw error;
    }

    return false;
  }
}

/** @param {string} body */
function patchType(body) {
  return /^\s*\[/.test(body) ? 'application/json-patch+json' : 'application/merge-patch+json';
}
