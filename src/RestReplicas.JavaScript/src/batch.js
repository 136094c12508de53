import { checkVersion } from './arguments/checks.js';
import { documentText, patchText } from './arguments/json.js';
import { nameText } from './arguments/names.js';
import { CALL_OPTIONS, checkOptions, forModification, forNewDocument, WRITE_OPTIONS } from './arguments/options.js';
import { incrementPatch } from './documents/increment.js';
import { withRequest } from './documents/undo.js';
import { writeRequest } from './documents/writing.js';
import { fenceOf } from './lease/fence.js';
import { filterText } from './queries/filters.js';
import { bindMethods } from './shared/binding.js';
import { hasStatus, ReplicaStoreError } from './shared/errors.js';
import { updateText } from './updates/translation.js';

/** @import * as api from '../restreplicas.js' */
/** @import { OptionNames } from './arguments/options.js' */
/** @import { Connection } from './cluster/connection.js' */
/** @import { Fence } from './lease/fence.js' */
/** @import { Options } from './types.js' */
/** @typedef {[collection: unknown, id: unknown, content: unknown, options?: unknown]} OperationArguments */

/**
 * Operations accept a signal and a timeout, so that programs can reuse a write's options. Only execute uses these two.
 * @type {OptionNames}
 */
const OPERATION_OPTIONS = [...CALL_OPTIONS, 'ifVersion'];

/**
 * Collects operations, each as JSON text: what a program does with its objects afterwards does not change the batch.
 * @implements {api.TypedBatch}
 */
export class ReplicaBatch {
  #connection;

  /** @type {string[]} */
  #operations = [];

  /** @type {Set<Fence>} */
  #fences = new Set();

  /**
   * The state of a batch that a subscription has given to its handler.
   * @type {'running' | 'returned' | undefined}
   */
  #handler;

  /** @param {Connection} connection */
  constructor(connection) {
    this.#connection = connection;
    bindMethods(this, ReplicaBatch);
  }

  /**
   * Lets a subscription's handler add operations, and returns them in a batch that the handler cannot reach.
   * @param {Connection} connection
   * @param {(batch: ReplicaBatch) => unknown} handler
   */
  static async fill(connection, handler) {
    const lent = new ReplicaBatch(connection);
    lent.#handler = 'running';
    await handler(lent);
    lent.#handler = 'returned';

    const filled = new ReplicaBatch(connection);
    filled.#operations = lent.#operations;
    filled.#fences = new Set(lent.#fences);
    return filled;
  }

  /** @param {OperationArguments} given */
  put(...[collection, id, document, options]) {
    const checked = checkOptions(options, [...OPERATION_OPTIONS, 'expires']);
    return this.#append(operationText('put', collection, id, checked, `"document":${documentText(document)}`));
  }

  /** @param {OperationArguments} given */
  add(...[collection, id, document, options]) {
    const checked = forNewDocument(checkOptions(options, [...OPERATION_OPTIONS, 'expires']));
    return this.#append(operationText('put', collection, id, checked, `"document":${documentText(document)}`));
  }

  /** @param {OperationArguments} given */
  patch(...[collection, id, patch, options]) {
    const checked = checkOptions(options, [...OPERATION_OPTIONS, 'expires']);
    const content = `"patch":${patchText(patch)}`;
    return this.#append(operationText('patch', collection, id, checked, content));
  }

  /** @param {OperationArguments} given */
  modify(...[collection, id, update, options]) {
    const checked = forModification(checkOptions(options, [...OPERATION_OPTIONS, 'expires', 'upsert', 'where']));
    if (checked.upsert && checked.where !== undefined) {
      throw new TypeError("An upsert would create a document whatever 'where' says. Leave out one of the two.");
    }

    const condition = checked.where === undefined ? '' : `"where":${filterText(checked.where)},`;
    return this.#append(operationText('patch', collection, id, checked, `${condition}"update":${updateText(update)}`));
  }

  /** @param {[collection: unknown, filter: unknown, update: unknown, options?: unknown]} given */
  upsert(...[collection, filter, update, options]) {
    const { expires } = checkOptions(options, [...CALL_OPTIONS, 'expires']);
    const head = JSON.stringify({ op: 'patch', collection: nameOfCollection(collection), upsert: true, expires });
    return this.#append(`${head.slice(0, -1)},"where":${filterText(filter)},"update":${updateText(update)}}`);
  }

  /** @param {OperationArguments} given */
  increment(...[collection, id, amounts, options]) {
    return this.patch(collection, id, incrementPatch(amounts), options);
  }

  /** @param {Parameters<api.TypedBatch['delete']>} given */
  delete(...[collection, id, options]) {
    return this.#append(operationText('delete', collection, id, checkOptions(options, OPERATION_OPTIONS)));
  }

  /** @param {Parameters<api.TypedBatch['check']>} given */
  check(...[collection, id, version]) {
    const ifVersion = version === null ? null : checkVersion(version, 'The version to check');
    return this.#append(operationText('check', collection, id, { ifVersion }));
  }

  /** @param {api.Lease} lease */
  fence(lease) {
    this.#fences.add(fenceOf(lease));
    return this;
  }

  /**
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async execute(options) {
    if (this.#handler) {
      throw new TypeError(
        'A subscription sends this batch with its position when the handler returns. Remove the call of execute.');
    }

    const checked = checkOptions(options, [...WRITE_OPTIONS, 'undoable']);

    // The checks of leases come last, so that the program's operations keep their numbers.
    const own = [...this.#operations];
    const checks = [...this.#fences].flatMap(fence => fence.checks.map(({ id, ifVersion }) => (
      { fence, text: operationText('check', fence.collection, id, { ifVersion }) })));
    const body = `{"operations":[${[...own, ...checks.map(({ text }) => text)].join(',')}]}`;
    try {
      const reply = await this.#connection.send(writeRequest('POST', '/v1/_batch', body, checked));
      const { position } = reply.json();
      return checked.undoable ? withRequest({ position, ...reply.undo }, reply.request) : position;
    } catch (error) {
      nameRefusedDocument(error, own);
      if (!hasStatus(error, 404, 409, 412, 422) || error.outcome !== 'notApplied') {
        throw error;
      }

      // Also look for an aborted lease: a node names only the first refusal, which the next holder may have caused.
      const failedCheck = checks[(error.operation ?? -1) - own.length];
      const lost = failedCheck?.fence ?? [...this.#fences].find(fence => fence.signal.aborted);
      throw lost ? fencedOff(lost, error) : error;
    }
  }

  /** @param {string} operation */
  #append(operation) {
    if (this.#handler === 'returned') {
      throw new TypeError(
        "The subscription's handler has returned already, so this write is not in its batch, and does not happen. "
        + 'Await all work in the handler: use for…of in place of forEach(async …).');
    }

    this.#operations.push(operation);
    return this;
  }
}

/**
 * @param {string} op
 * @param {unknown} collection a collection, or its name
 * @param {unknown} id
 * @param {Options} options
 * @param {string} [content] a further member, as JSON text
 */
function operationText(op, collection, id, { ifVersion, expires, upsert }, content) {
  const head = JSON.stringify({
    op,
    collection: nameOfCollection(collection),
    id: nameText(id, 'The id'),
    ifMatch: ifVersion ?? undefined,
    ifNoneMatch: ifVersion === null ? '*' : undefined,
    expires,
    upsert: upsert || undefined,
  });
  return content === undefined ? head : `${head.slice(0, -1)},${content}}`;
}

/** @param {unknown} collection a collection, or its name */
function nameOfCollection(collection) {
  const isCollection = typeof Object(collection).path === 'string';
  return nameText(isCollection ? Object(collection).name : collection, 'The collection');
}

/**
 * Adds the collection and the id of the operation that a node has refused.
 * @param {unknown} error
 * @param {string[]} operations
 */
function nameRefusedDocument(error, operations) {
  const refused = error instanceof ReplicaStoreError ? operations[Object(error).operation] : undefined;
  if (refused !== undefined) {
    const { collection, id } = JSON.parse(refused);
    Object.assign(/** @type {Error} */ (error), { collection, id });
  }
}

/**
 * Tells the lease that it is lost, and returns the error of the batch.
 * @param {Fence} fence
 * @param {api.ReplicaStoreError} refusal
 */
function fencedOff(fence, refusal) {
  const message = `This program does not hold the lease '${fence.name}' any more, so the batch was not applied. `
    + 'Stop the work, and wait for the lease again.';
  const { idempotencyKey, position } = refusal;
  const details = { statusCode: 412, problem: 'precondition-failed', idempotencyKey, position, lease: fence.name };
  const error = new ReplicaStoreError(message, { ...details, cause: refusal });
  fence.onBroken(error);
  return error;
}
