import { documentText } from '../arguments/json.js';
import { isReadResult } from '../arguments/values.js';
import { writeRequest, writtenVersion } from '../documents/writing.js';
import { sendUnlessMissing } from './missing.js';

/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */

/**
 * Returns a schema as JSON text.
 * @param {unknown} schema
 */
export function schemaText(schema) {
  if (isReadResult(schema)) {
    throw new TypeError("The schema is a result of getSchema, which would allow any document. Pass its 'value'.");
  }

  return documentText(schema, 'The schema');
}

/**
 * @param {Connection} connection
 * @param {string} path the schema's
 * @param {Options} options
 */
export async function readSchema(connection, path, options) {
  const reply = await sendUnlessMissing(connection, { method: 'GET', path, options });
  return reply && { value: reply.json(), version: reply.version };
}

/**
 * @param {Connection} connection
 * @param {string} path the schema's
 * @param {string} text
 * @param {Options} options
 */
export async function writeSchema(connection, path, text, options) {
  const reply = await connection.send(writeRequest('PUT', path, text, options));
  const hint = connection.reportHint(reply.json());
  return { version: writtenVersion(reply), ...hint && { hint } };
}
