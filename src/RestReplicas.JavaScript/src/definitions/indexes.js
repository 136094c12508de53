import { checkText } from '../arguments/checks.js';
import { createName, nameText } from '../arguments/names.js';
import { changeQuery } from '../arguments/query.js';
import { invalid, isRecord } from '../arguments/values.js';
import { writeRequest } from '../documents/writing.js';
import { filterText } from '../queries/filters.js';
import { isUnanswered, ReplicaStoreError } from '../shared/errors.js';
import { Deadline, pause } from '../shared/waiting.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */

const INDEX_MEMBERS = ['path', 'paths', 'unique', 'ignoreCase', 'where', 'filter'];

/** Between two questions whether a unique index is ready, in milliseconds. The node waits for it, too. */
const INDEX_PAUSE = 100;

/**
 * @param {string} collectionPath
 * @param {unknown} name
 */
export function indexPath(collectionPath, name) {
  return `${collectionPath}/_indexes/${encodeURIComponent(nameText(name, "The index's name"))}`;
}

/**
 * Returns the definition of an index as JSON text.
 * @param {unknown} given a path, an array of paths, or an object
 */
export function indexDefinition(given) {
  if (!isRecord(given)) {
    return JSON.stringify(indexedPaths(given));
  }

  const { path, paths, unique, ignoreCase, where, filter } = given;
  const unknown = Object.keys(given).find(name => !INDEX_MEMBERS.includes(name));
  if (unknown !== undefined) {
    throw new TypeError(`'${unknown}' is not a field of an index. It takes: ${INDEX_MEMBERS.join(', ')}.`);
  }

  if (path !== undefined && paths !== undefined) {
    throw new TypeError("An index has 'path' or 'paths', not both.");
  }

  const definition = JSON.stringify({
    ...indexedPaths(path ?? paths),
    unique: indexFlag(unique, 'unique'),
    ignoreCase: indexFlag(ignoreCase, 'ignoreCase'),
    where: where === undefined ? undefined : indexCondition(where),
  });
  return filter === undefined ? definition : `${definition.slice(0, -1)},"filter":${filterText(filter)}}`;
}

/**
 * @param {Connection} connection
 * @param {string} collectionPath
 * @param {Options} options
 */
export async function readIndexes(connection, collectionPath, options) {
  /** @type {{ indexes: api.Index[] }} */
  const { indexes } = await connection.read({ method: 'GET', path: `${collectionPath}/_indexes`, options });
  return indexes;
}

/**
 * Defines an index, and returns the node's hint. For a unique one, it waits until the stored documents are checked.
 * @param {Connection} connection
 * @param {string} path the index's
 * @param {string} definition
 * @param {Options} options
 */
export async function defineIndex(connection, path, definition, options) {
  const deadline = new Deadline(options.timeout ?? connection.timeout);

  // A repetition with the same key reports the present state. Without it, one would restart a failed check.
  const idempotencyKey = options.idempotencyKey ?? createName();
  const send = () => connection.send(
    writeRequest('PUT', path, definition, { ...options, idempotencyKey, timeout: deadline.left }));

  let reply = await send();
  while (reply.status === 202) {
    await pause(INDEX_PAUSE, options.signal);
    if (deadline.left <= 0) {
      throw stillChecking(path, { idempotencyKey });
    }

    reply = await send().catch(error => {
      throw isUnanswered(error) ? stillChecking(path, { idempotencyKey, name: error.name, cause: error }) : error;
    });
  }

  const hint = connection.reportHint(reply.json());
  return hint ? { hint } : {};
}

/**
 * @param {string} path the index's
 * @param {{ idempotencyKey: string, name?: string, cause?: unknown }} details
 */
function stillChecking(path, details) {
  const message = `${path} is defined, but the check of the stored documents has not ended. `
    + 'To wait for its result, repeat the call with the same idempotencyKey.';
  return new ReplicaStoreError(message, { ...details, outcome: 'unknown' });
}

/**
 * A single path is sent as `path`, which nodes of every release understand.
 * @param {unknown} given
 */
function indexedPaths(given) {
  if (typeof given !== 'string' && (!Array.isArray(given) || given.length === 0)) {
    throw invalid("The index's path", given, "Pass a path such as 'customer.country', or an array of paths.");
  }

  const paths = Array.from(typeof given === 'string' ? [given] : given, path => checkText(path, "The index's path"));
  return paths.length === 1 ? { path: paths[0] } : { paths };
}

/**
 * @param {unknown} value
 * @param {string} name
 */
function indexFlag(value, name) {
  if (value !== undefined && typeof value !== 'boolean') {
    throw invalid(`The index's '${name}'`, value, 'Pass true or false.');
  }

  return value || undefined;
}

/**
 * Returns filters as they are written in a list's URL. Only what would be misread is encoded, so people can read them.
 * @param {unknown} where
 */
function indexCondition(where) {
  if (typeof where === 'string') {
    return checkText(where, "The index's 'where'");
  }

  const encode = (/** @type {string} */ text) => text.replace(/[%&+=#]/g, encodeURIComponent);
  return changeQuery(where).map(([name, value]) => `${encode(name)}=${encode(value)}`).join('&') || undefined;
}
