import { writeRequest } from '../documents/writing.js';
import { hasStatus, saysUnknownRoute } from '../shared/errors.js';

/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options, StoreRequest } from '../types.js' */

/**
 * Returns the reply to a request, or null if a node says that there is no such index or schema.
 * @param {Connection} connection
 * @param {StoreRequest} request
 */
export async function sendUnlessMissing(connection, request) {
  try {
    return await connection.send(request);
  } catch (error) {
    if (hasStatus(error, 404) && error.problem === 'not-found' && !saysUnknownRoute(error.message)) {
      return null;
    }

    throw error;
  }
}

/**
 * Deletes an index or a schema, and returns whether there was one.
 * @param {Connection} connection
 * @param {string} path
 * @param {Options} options
 */
export async function deleteDefinition(connection, path, options) {
  return await sendUnlessMissing(connection, writeRequest('DELETE', path, undefined, options)) !== null;
}
