import { checkFunction } from './arguments/checks.js';
import { documentText, patchText } from './arguments/json.js';
import { createName, documentPath, idOfResult, nameText } from './arguments/names.js';
import {
  CALL_OPTIONS, checkFeedOptions, checkOptions, forModification, forNewDocument, FRESHNESS_OPTIONS, READ_OPTIONS,
  WRITE_OPTIONS,
} from './arguments/options.js';
import { readQuery, summaryQuery, withParameters } from './arguments/query.js';
import { defineIndex, indexDefinition, indexPath, readIndexes } from './definitions/indexes.js';
import { deleteDefinition } from './definitions/missing.js';
import { prepareSchema, readSchema, writeSchema } from './definitions/schema.js';
import { followChanges } from './documents/feed.js';
import { incrementPatch, patchAndRead } from './documents/increment.js';
import { readMany } from './documents/many.js';
import { ManyPuts } from './documents/many-puts.js';
import { readNumberedPage } from './documents/numbered-pages.js';
import { readAll } from './documents/lists.js';
import { readPage } from './documents/pages.js';
import { readDocument } from './documents/reading.js';
import { urlRoute } from './documents/routes.js';
import {
  changeSelection, deleteUndoably, previewRestore, restoreParameters, selectionParameters,
} from './documents/bulk-changes.js';
import { readSummary, summaryParameters } from './documents/aggregations.js';
import { deleteDocument, writeRequest, writtenVersion } from './documents/writing.js';
import { whereText } from './queries/filters.js';
import { ReplicaQuery } from './queries/query.js';
import { bindMethods } from './shared/binding.js';
import { Subscription } from './subscriptions/subscription.js';
import { modifyById } from './updates/modifying.js';
import { updateText } from './updates/translation.js';

/** @import * as api from '../restreplicas.js' */
/** @import { OptionNames } from './arguments/options.js' */
/** @import { Connection } from './cluster/connection.js' */
/** @import { Updater } from './documents/update.js' */
/** @import { SubscriptionHandler } from './subscriptions/settings.js' */
/** @import { Options } from './types.js' */

/** @satisfies {Record<string, OptionNames>} */
const OPTIONS_OF = {
  put: [...WRITE_OPTIONS, 'ifVersion', 'expires'],
  putMany: [...CALL_OPTIONS, 'acks', 'actor'],
  modify: [...WRITE_OPTIONS, 'ifVersion', 'expires', 'upsert'],
  delete: [...WRITE_OPTIONS, 'ifVersion', 'undoable'],
  update: [...FRESHNESS_OPTIONS, 'acks', 'actor', 'expires'],
  list: [...READ_OPTIONS, 'pageSize', 'sort', 'fields', 'omit', 'cursor'],
  page: [...READ_OPTIONS, 'limit', 'sort', 'fields', 'omit', 'cursor', 'offset', 'count'],
  summarize: [...READ_OPTIONS, 'group', 'sum', 'min', 'max', 'avg', 'zone', 'sort', 'limit'],
  deleteWhere: [...WRITE_OPTIONS, 'all'],
  patchWhere: [...WRITE_OPTIONS, 'all', 'allowIncomplete'],
  versions: [...FRESHNESS_OPTIONS, 'pageSize'],
  restore: [...WRITE_OPTIONS, 'until', 'all', 'allowIncomplete', 'preview', 'limit', 'cursor'],
  schema: [...WRITE_OPTIONS, 'ifVersion'],
};

/**
 * Checks the arguments of each call, and passes them to the module that does its work.
 * @implements {api.ReplicaCollection<any>}
 */
export class ReplicaCollection {
  #connection;
  #updater;

  /**
   * @param {Connection} connection
   * @param {Updater} updater
   * @param {unknown} name
   */
  constructor(connection, updater, name) {
    this.#connection = connection;
    this.#updater = updater;
    this.name = nameText(name, "The collection's name");
    this.path = `/v1/${encodeURIComponent(this.name)}`;
    bindMethods(this, ReplicaCollection);
  }

  /** @type {api.ReplicaCollection<any>['get']} */
  async get(id, options) {
    const how = { options: this.#readOptions(options, READ_OPTIONS) };
    return (await readDocument(this.#connection, this.path, id, how)).document;
  }

  /** @type {api.ReplicaCollection<any>['getMany']} */
  async getMany(ids, options) {
    return readMany(this.#connection, this.path, ids, this.#readOptions(options, READ_OPTIONS));
  }

  /** @type {api.ReplicaCollection<any>['put']} */
  async put(id, document, options) {
    return this.#put(id, document, checkOptions(options, OPTIONS_OF.put));
  }

  /** @type {api.ReplicaCollection<any>['putMany']} */
  async putMany(entries, options) {
    return new ManyPuts(this.#connection, this.name, checkOptions(options, OPTIONS_OF.putMany)).run(entries);
  }

  /** @param {any[]} given an id or none, the document, and options */
  async add(...given) {
    const isJsonText = typeof given[0] === 'string' && /^\s*\{/.test(given[0]);
    const hasId = given[2] !== undefined || (given.length > 1 && typeof given[0] !== 'object' && !isJsonText);
    const [document, options] = hasId ? given.slice(1) : given;
    const checked = forNewDocument(checkOptions(options, OPTIONS_OF.put));
    if (hasId) {
      return this.#put(given[0], document, checked);
    }

    const idempotencyKey = checked.idempotencyKey ?? createName(); // also the id, so that a repetition has the same
    return this.#put(idempotencyKey, document, { ...checked, idempotencyKey });
  }

  /** @type {api.ReplicaCollection<any>['modify']} */
  async modify(id, update, options) {
    const checked = forModification(checkOptions(options, OPTIONS_OF.modify));
    return modifyById(this.#connection, this, id, updateText(update), checked);
  }

  /** @type {api.ReplicaCollection<any>['update']} */
  async update(id, change, options) {
    checkFunction(change, 'The change');

    // The options for freshness change nothing: an update is applied only to the newest version.
    const { signal, timeout, acks, actor, expires } = checkOptions(options, OPTIONS_OF.update);
    return this.#updater.update(this, id, change, { signal, timeout, acks, actor, expires });
  }

  /** @type {api.ReplicaCollection<any>['patch']} */
  async patch(id, patch, options) {
    const checked = checkOptions(options, OPTIONS_OF.put);
    const request = writeRequest('PATCH', documentPath(this.path, id), patchText(patch), checked);
    return writtenVersion(await this.#connection.send(request));
  }

  /** @type {api.ReplicaCollection<any>['increment']} */
  async increment(id, amounts, options) {
    const checked = checkOptions(options, OPTIONS_OF.put);
    const path = documentPath(this.path, id);
    return { id: idOfResult(id), ...await patchAndRead(this.#connection, path, incrementPatch(amounts), checked) };
  }

  /**
   * @param {api.Id} id
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async delete(id, options) {
    const checked = checkOptions(options, OPTIONS_OF.delete);
    const remove = checked.undoable ? deleteUndoably : deleteDocument;
    return remove(this.#connection, this.path, id, checked);
  }

  /**
   * @param {unknown[]} given
   * @returns {api.ReplicaQuery<any>}
   */
  where(...given) {
    return new ReplicaQuery(this.#connection, this.path, [whereText(given)]);
  }

  /** @type {api.ReplicaCollection<any>['list']} */
  list(query, options) {
    const checked = this.#readOptions(options, OPTIONS_OF.list);
    const parameters = listParameters(query, checked);
    if (parameters.some(([name]) => name === 'pageSize')) {
      throw new TypeError(
        "'pageSize' is an option, as in list(filter, { pageSize: 100 }). To filter by a field of that name, "
        + "write 'pageSize[eq]'.");
    }

    return readAll(this.#connection, urlRoute('GET', this.path), parameters, checked);
  }

  /**
   * @param {unknown} [query]
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async page(query, options) {
    const checked = this.#readOptions(options, OPTIONS_OF.page);
    const read = checked.offset === undefined ? readPage : readNumberedPage;
    return read(this.#connection, urlRoute('GET', this.path), listParameters(query, checked), checked);
  }

  /** @type {api.ReplicaCollection<any>['summarize']} */
  async summarize(query, options) {
    const checked = this.#readOptions(options, OPTIONS_OF.summarize);
    const parameters = withParameters(summaryQuery(query), summaryParameters(checked));
    return readSummary(this.#connection, urlRoute('GET', `${this.path}/_summary`), parameters, checked);
  }

  /** @type {api.ReplicaCollection<any>['deleteWhere']} */
  async deleteWhere(query, options) {
    return (await this.#changeWhere('DELETE', query, undefined, options)).ofDelete();
  }

  /** @type {api.ReplicaCollection<any>['patchWhere']} */
  async patchWhere(query, patch, options) {
    return (await this.#changeWhere('PATCH', query, patchText(patch), options)).ofPatch();
  }

  /** @type {api.ReplicaCollection<any>['versions']} */
  versions(id, options) {
    const checked = this.#readOptions(options, OPTIONS_OF.versions);
    const route = urlRoute('GET', `${documentPath(this.path, id)}/_versions`);
    return readAll(this.#connection, route, listParameters(undefined, checked), checked);
  }

  /**
   * @param {unknown} at
   * @param {unknown} [query]
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async restore(at, query, options) {
    const checked = checkOptions(options, OPTIONS_OF.restore);
    const route = urlRoute('POST', `${this.path}/_restore`);
    const parameters = restoreParameters(at, query, checked);
    if (checked.preview) {
      return previewRestore(this.#connection, route, parameters, checked);
    }

    return (await changeSelection(this.#connection, route, parameters, checked)).ofRestore();
  }

  /** @type {api.ReplicaCollection<any>['changes']} */
  changes(options) {
    return followChanges(this.#connection, this.path, checkFeedOptions(options));
  }

  /**
   * @param {string} name
   * @param {SubscriptionHandler} handler
   * @param {unknown} [options]
   */
  subscribe(name, handler, options) {
    return new Subscription(this.#connection, this.name, name, handler, options);
  }

  /**
   * @param {unknown} name
   * @param {unknown} definition
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async putIndex(name, definition, options) {
    const checked = checkOptions(options, WRITE_OPTIONS);
    return defineIndex(this.#connection, indexPath(this.path, name), indexDefinition(definition), checked);
  }

  /** @type {api.ReplicaCollection<any>['getIndexes']} */
  async getIndexes(options) {
    return readIndexes(this.#connection, this.path, this.#readOptions(options, FRESHNESS_OPTIONS));
  }

  /** @type {api.ReplicaCollection<any>['deleteIndex']} */
  async deleteIndex(name, options) {
    return deleteDefinition(this.#connection, indexPath(this.path, name), checkOptions(options, WRITE_OPTIONS));
  }

  /** @type {api.ReplicaCollection<any>['putSchema']} */
  async putSchema(schema, options) {
    const checked = checkOptions(options, OPTIONS_OF.schema);
    return writeSchema(this.#connection, `${this.path}/_schema`, prepareSchema(schema), checked);
  }

  /** @type {api.ReplicaCollection<any>['getSchema']} */
  async getSchema(options) {
    return readSchema(this.#connection, `${this.path}/_schema`, this.#readOptions(options, FRESHNESS_OPTIONS));
  }

  /** @type {api.ReplicaCollection<any>['deleteSchema']} */
  async deleteSchema(options) {
    return deleteDefinition(this.#connection, `${this.path}/_schema`, checkOptions(options, OPTIONS_OF.schema));
  }

  /**
   * @param {unknown} options
   * @param {OptionNames} names
   */
  #readOptions(options, names) {
    return this.#connection.withConsistency(checkOptions(options, names));
  }

  /**
   * @param {api.Id} id
   * @param {any} document
   * @param {Options} options
   */
  async #put(id, document, options) {
    const request = writeRequest('PUT', documentPath(this.path, id), documentText(document), options);
    return { id: idOfResult(id), value: document, version: writtenVersion(await this.#connection.send(request)) };
  }

  /**
   * @param {'DELETE' | 'PATCH'} method
   * @param {unknown} query
   * @param {string | undefined} body
   * @param {unknown} options
   */
  #changeWhere(method, query, body, options) {
    const checked = checkOptions(options, method === 'DELETE' ? OPTIONS_OF.deleteWhere : OPTIONS_OF.patchWhere);
    const parameters = selectionParameters(method, query, checked);
    return changeSelection(this.#connection, urlRoute(method, this.path, body), parameters, checked);
  }
}

/**
 * @param {unknown} query
 * @param {Options} options
 */
function listParameters(query, { limit, sort, fields, omit, cursor }) {
  return withParameters(readQuery(query), { limit, sort, fields, '.omit': omit, cursor });
}
