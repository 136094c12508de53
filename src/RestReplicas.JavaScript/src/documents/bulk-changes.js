// Changes of all documents that match filters: deleting, patching and restoring them.

import { createName, nameText } from '../arguments/names.js';
import { changeQuery, replaceParameter, valueOf, withParameters } from '../arguments/query.js';
import { isRecord } from '../arguments/values.js';
import { isProblem, ReplicaStoreError } from '../shared/errors.js';
import { incompletePatch, incompleteRestore } from './incomplete.js';
import { inParts, PAGE_WORK } from './pages.js';
import { documentOfItem, readDocument } from './reading.js';
import { urlRoute } from './routes.js';
import { restoreTarget, undoAdvice, withRequest } from './undo.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options, Parameter, QueryRoute } from '../types.js' */

/** As many as a node names in one response. */
const MAX_NAMED = 100;
const MAX_NAMED_UNFIT = 10;

/** A node would take filters with these names for parameters, and change more documents. */
const SELECTION_PARAMETERS = ['timeout', 'acks', 'all'];

/** @type {Parameter} */
const EVERY_DOCUMENT = ['.id[exists]', 'true'];

/**
 * Returns the parameters of deleteWhere and patchWhere.
 * @param {'DELETE' | 'PATCH'} method
 * @param {unknown} query
 * @param {Options} options
 * @returns {Parameter[]}
 */
export function selectionParameters(method, query, options) {
  const filters = changeQuery(query);
  const misplaced = SELECTION_PARAMETERS.find(name => valueOf(filters, name) !== undefined);
  if (misplaced) {
    throw new TypeError(`'${misplaced}' is an option. To filter by a field of that name, write '${misplaced}[eq]'.`);
  }

  if (valueOf(filters, 'limit') !== undefined) {
    throw new TypeError("This call changes all matching documents, so it takes no 'limit'. Use page() and a batch.");
  }

  if (filters.length > 0) {
    return withConfirmation(filters, options);
  }

  if (!options.all) {
    const advice = method === 'DELETE'
      ? 'To delete all documents, call deleteWhere({}, { all: true }).'
      : 'To patch all documents, call patchWhere({}, patch, { all: true }).';
    throw new TypeError(`The query has no filter. ${advice}`);
  }

  return method === 'DELETE' ? [['all', 'true'], ['keep', 'indexes']] : [EVERY_DOCUMENT];
}

/**
 * Returns the parameters of a restore, and of its preview.
 * @param {unknown} at
 * @param {unknown} query
 * @param {Options} options
 */
export function restoreParameters(at, query, options) {
  const filters = changeQuery(query);
  const misplaced = misplacedRestoreOption(query, filters, options);
  if (misplaced) {
    throw new TypeError(
      `'${misplaced}' is an option: restore(at, {}, { ${misplaced}: … }). `
      + `To filter by a field of that name, write '${misplaced}[eq]'.`);
  }

  return withParameters(withConfirmation(filters, options), {
    ...restoreTarget(at),
    '.until': options.until,
    limit: options.limit,
    cursor: options.cursor,
  });
}

/**
 * Returns the name of an option that stands in the query of a restore, as when the query was forgotten.
 * @param {unknown} query
 * @param {Parameter[]} filters the query's
 * @param {Options} options
 */
function misplacedRestoreOption(query, filters, options) {
  if (valueOf(filters, 'preview') !== undefined) {
    return 'preview';
  }

  if (!isRecord(query)) {
    return undefined;
  }

  if (Object.hasOwn(query, 'all') && filters.length === 1) {
    return 'all';
  }

  const names = /** @type {const} */ (['until', 'idempotencyKey', 'allowIncomplete']);
  return names.find(name => Object.hasOwn(query, name) && options[name] === undefined);
}

/**
 * @param {Parameter[]} filters
 * @param {Options} options
 */
function withConfirmation(filters, options) {
  return options.all ? withParameters(filters, { all: 'true' }) : filters;
}

/**
 * Sends requests until all matching documents are changed. Returns the sums of their counts, and the positions before
 * and after the change. Throws at the end if documents were left out, unless the options allow that.
 * @param {Connection} connection
 * @param {QueryRoute} route
 * @param {Parameter[]} parameters
 * @param {Options} options
 */
export async function changeSelection(connection, route, parameters, options) {
  const keyed = { ...options, idempotencyKey: options.idempotencyKey ?? createName() };
  const progress = new SelectionProgress();
  let query = parameters;
  for (;;) {
    let reply;
    try {
      reply = await connection.send(inParts(route.request(query, keyed)));
    } catch (error) {
      throw progress.explain(error, keyed.idempotencyKey);
    }

    const { next, ...step } = reply.json();
    progress.add(step, reply.undo);
    progress.request = reply.request ?? progress.request;
    if (!next) {
      break;
    }

    query = replaceParameter(query, 'cursor', next);
  }

  if (!options.allowIncomplete) {
    progress.checkComplete(keyed.idempotencyKey);
  }

  return progress;
}

/**
 * Deletes a document by a filter. Before such a change, a node always stores the moment that an undo needs; before a
 * plain DELETE, only while there are few writes.
 * @param {Connection} connection
 * @param {string} collectionPath
 * @param {api.Id} id
 * @param {Options} options
 */
export async function deleteUndoably(connection, collectionPath, id, { ifVersion, ...options }) {
  if (ifVersion === null) {
    throw new TypeError("With 'ifVersion: null' nothing can be deleted, so there is nothing to undo.");
  }

  const version = ifVersion === '*' ? undefined : ifVersion;
  const filters = withParameters([], { '.id': JSON.stringify(nameText(id, 'The id')), '.version': version });
  const route = urlRoute('DELETE', collectionPath);
  const { counts, undo, request } = await changeSelection(connection, route, filters, options);
  if (counts.deleted === 0 && ifVersion !== undefined) {
    const how = { readsFromLeader: true, options: { signal: options.signal, timeout: options.timeout } };
    const { document } = await readDocument(connection, collectionPath, id, how);
    const details = { statusCode: 412, problem: 'precondition-failed', currentVersion: document?.version ?? null };
    throw new ReplicaStoreError(`'${id}' does not have the version ${ifVersion}, so it was not deleted.`, details);
  }

  return withRequest({ deleted: counts.deleted > 0, ...undo }, request);
}

/**
 * Returns a page of the documents that a restore would bring back.
 * @param {Connection} connection
 * @param {QueryRoute} route
 * @param {Parameter[]} parameters
 * @param {Options} options
 * @returns {Promise<api.RestorePreview<any>>}
 */
export async function previewRestore(connection, route, parameters, options) {
  const request = route.request([...parameters, ['preview', 'true']], options);
  const page = await connection.read({ ...request, readsFromLeader: true, wait: PAGE_WORK, isQuery: true });
  return { ...page, items: page.items.map(documentOfItem) };
}

/** What the requests of one change have done so far. */
class SelectionProgress {
  counts = { deleted: 0, patched: 0, unfit: 0, restored: 0, skipped: 0, conflicts: 0, invalid: 0 };

  /** @type {api.Conflict[]} */
  conflicting = [];

  /** @type {api.SkippedDocument[]} */
  skippedDocuments = [];

  /** @type {api.SkippedDocument[]} */
  unfitDocuments = [];

  /** Whether a restore has left out a document that it should have restored. */
  incomplete = false;

  /** @type {api.Undo} */
  undo = {};

  /** @type {string | undefined} */
  request;

  /**
   * @param {any} step the body of a response
   * @param {api.Undo} undo the response's
   */
  add(step, { at, until }) {
    for (const name of /** @type {(keyof typeof this.counts)[]} */ (Object.keys(this.counts))) {
      this.counts[name] += step[name] ?? 0;
    }

    this.conflicting = [...this.conflicting, ...step.conflicting ?? []].slice(0, MAX_NAMED);
    this.skippedDocuments = [...this.skippedDocuments, ...step.skippedDocuments ?? []].slice(0, MAX_NAMED);
    this.unfitDocuments = [...this.unfitDocuments, ...step.unfitDocuments ?? []].slice(0, MAX_NAMED_UNFIT);
    this.incomplete ||= step.incomplete === true || step.mayBeIncomplete === true; // the latter only from 1.0.2776
    if (at !== undefined) {
      this.undo.at ??= at;
    }

    if (until !== undefined) {
      this.undo.until = until;
    }
  }

  ofDelete() {
    return withRequest({ deleted: this.counts.deleted, ...this.undo }, this.request);
  }

  /** @returns {api.PatchResult} */
  ofPatch() {
    const { patched, unfit } = this.counts;
    const named = this.unfitDocuments.length > 0 && { unfitDocuments: this.unfitDocuments };
    return withRequest({ patched, unfit, ...named, ...this.undo }, this.request);
  }

  /** @returns {api.RestoreResult} */
  ofRestore() {
    const { restored, deleted, skipped, conflicts, invalid } = this.counts;
    const result = {
      restored,
      skipped,
      ...this.skippedDocuments.length > 0 && { skippedDocuments: this.skippedDocuments },
      ...this.incomplete && { incomplete: true },
      ...deleted > 0 && { deleted },
      ...conflicts > 0 && { conflicts, conflicting: this.conflicting },
      ...invalid > 0 && { invalid },
    };
    return withRequest(result, this.request);
  }

  /**
   * Throws if the finished change has left out documents.
   * @param {string} idempotencyKey
   */
  checkComplete(idempotencyKey) {
    if (this.counts.unfit > 0) {
      throw incompletePatch(this.ofPatch(), idempotencyKey);
    }

    if (this.incomplete) {
      throw incompleteRestore(this.ofRestore(), idempotencyKey);
    }
  }

  /**
   * Returns the error of a request as that of the whole change, of which a part may be applied.
   * @param {unknown} error
   * @param {string} idempotencyKey
   */
  explain(error, idempotencyKey) {
    const done = this.counts.deleted + this.counts.patched + this.counts.restored;
    if (done === 0 || !(error instanceof ReplicaStoreError || error instanceof TypeError)) {
      return error;
    }

    // After a cursor has expired, the key would start the change again. A node that names the request gives its own
    // advice.
    const { request } = Object(error);
    const canContinue = !isProblem(error, 'cursor-expired') && request === undefined;
    const advice = canContinue ? 'To continue, repeat the call with the same idempotencyKey. ' : '';
    const message = `The call has stopped after it changed ${done} documents. ${undoAdvice(this.request)}${advice}`
      + `Its last request: ${error.message}`;
    const details = { ...error, idempotencyKey, request: this.request ?? request };
    return new ReplicaStoreError(message, { ...details, outcome: 'unknown' });
  }
}
