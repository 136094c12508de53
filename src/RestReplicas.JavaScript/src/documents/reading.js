import { documentPath, idOfResult, nameText } from '../arguments/names.js';
import { withQuery } from '../arguments/query.js';
import { saysUnknownRoute } from '../shared/errors.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Reply } from '../cluster/reply.js' */
/** @import { Problem, StoreRequest } from '../types.js' */

/**
 * Returns a document or null, the JSON text that contains it, and a function that finds its content in that JSON.
 * @param {Connection} connection
 * @param {string} collectionPath
 * @param {api.Id} id
 * @param {Pick<StoreRequest, 'options' | 'readsFromLeader'>} how
 * @returns {Promise<{ document: api.Document<any> | null, text: string, contentOf: (parsed: any) => any }>}
 */
export async function readDocument(connection, collectionPath, id, { options, readsFromLeader }) {
  const path = documentPath(collectionPath, id);
  const reply = await connection.send({ method: 'GET', path, options, readsFromLeader, accepts: isNotFound });
  connection.reportHint({ hint: reply.header('replica-hint') });
  const document = documentOfReply(idOfResult(id), reply);
  const isComplete = document ? reply.header('replica-expires') !== undefined : reply.problem.type === 'not-found';
  if (isComplete) {
    return { document, text: reply.text, contentOf: parsed => parsed };
  }

  // A proxy has removed headers, or has answered itself. A list has all facts in its body.
  const list = await connection.send({
    method: 'GET',
    path: withQuery(collectionPath, [['.id', JSON.stringify(nameText(id, 'The id'))]]),
    options,
    readsFromLeader,
  });
  const [item] = list.json().items;
  const listed = item ? documentOfItem(item) : null;
  return { document: listed, text: list.text, contentOf: parsed => parsed.items[0].document };
}

/**
 * Converts an item of a list.
 * @param {any} item
 * @returns {api.Document<any>}
 */
export function documentOfItem({ document, ...item }) {
  item.value = document;
  return item;
}

/**
 * @param {number} status
 * @param {Problem} problem
 */
function isNotFound(status, problem) {
  return status === 404 && !saysUnknownRoute(problem.detail);
}

/**
 * @param {string} id
 * @param {Reply} reply
 */
function documentOfReply(id, reply) {
  const { version } = reply;
  if (!reply.ok || version === undefined) {
    return null;
  }

  /** @type {api.Document<any>} */
  const document = { id, value: reply.json(), version };
  const expiresAt = reply.header('replica-expires');
  if (expiresAt !== undefined && expiresAt !== 'never') {
    document.expiresAt = expiresAt;
  }

  const author = reply.header('replica-updated-by');
  if (author !== undefined) {
    document.updatedBy = decodeURIComponent(author);
  }

  return document;
}
