import { patchText } from '../arguments/json.js';
import { CALL_OPTIONS, checkFeedOptions, checkOptions, READ_OPTIONS, WRITE_OPTIONS } from '../arguments/options.js';
import { withParameters } from '../arguments/query.js';
import { followChanges } from '../documents/feed.js';
import { readNumberedPage } from '../documents/numbered-pages.js';
import { readAll } from '../documents/lists.js';
import { readPage } from '../documents/pages.js';
import { bodyRoute } from '../documents/routes.js';
import { changeSelection, previewRestore } from '../documents/bulk-changes.js';
import { readSummary, summaryParameters } from '../documents/aggregations.js';
import { restoreTarget } from '../documents/undo.js';
import { bindMethods } from '../shared/binding.js';
import { modifyFirstMatch } from '../updates/modifying.js';
import { updateText } from '../updates/translation.js';
import { EMPTY_CONDITION, logicText, whereText } from './filters.js';
import { watchPage } from './watch.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { OptionNames } from '../arguments/options.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Options } from '../types.js' */

/** @satisfies {Record<string, OptionNames>} */
const QUERY_OPTIONS_OF = {
  page: [...READ_OPTIONS, 'sort', 'fields', 'omit', 'limit', 'cursor', 'offset', 'count'],
  list: [...READ_OPTIONS, 'sort', 'fields', 'omit', 'pageSize', 'cursor'],
  all: [...READ_OPTIONS, 'sort', 'fields', 'omit'],
  watch: [...CALL_OPTIONS, 'onStatus', 'sort', 'fields', 'omit', 'limit', 'cursor', 'count'],
  summarize: [...READ_OPTIONS, 'group', 'sum', 'min', 'max', 'avg', 'zone', 'sort', 'limit'],
  patch: [...WRITE_OPTIONS, 'all', 'allowIncomplete', 'expires'],
  modifyFirst: [...WRITE_OPTIONS, 'sort', 'upsert', 'expires'],
  delete: [...WRITE_OPTIONS, 'all'],
  restore: [...WRITE_OPTIONS, 'until', 'all', 'allowIncomplete', 'preview', 'limit', 'cursor'],
};

/**
 * The documents of a collection that match a filter. It never changes, and sends nothing until one of its calls.
 * @implements {api.ReplicaQuery<any>}
 */
export class ReplicaQuery {
  #connection;
  #path;
  #filters;

  /**
   * @param {Connection} connection
   * @param {string} path the collection's
   * @param {string[]} filters JSON texts, all of which must hold
   */
  constructor(connection, path, filters) {
    this.#connection = connection;
    this.#path = path;
    this.#filters = filters.filter(filter => filter !== '{}');
    bindMethods(this, ReplicaQuery);
  }

  /**
   * @param {unknown[]} given
   * @returns {api.ReplicaQuery<any>}
   */
  where(...given) {
    return new ReplicaQuery(this.#connection, this.#path, [...this.#filters, whereText(given)]);
  }

  /**
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async page(options) {
    return this.#page(this.#readOptions(options, QUERY_OPTIONS_OF.page));
  }

  /** @param {unknown} [options] */
  list(options) {
    return this.#list(this.#readOptions(options, QUERY_OPTIONS_OF.list));
  }

  /** @param {unknown} [options] */
  async all(options) {
    const documents = [];
    for await (const document of this.#list(this.#readOptions(options, QUERY_OPTIONS_OF.all))) {
      documents.push(document);
    }

    return documents;
  }

  /** @param {unknown} [options] */
  async first(options) {
    for await (const document of this.#list({ ...this.#readOptions(options, QUERY_OPTIONS_OF.all), pageSize: '1' })) {
      return document;
    }

    return null;
  }

  /** @param {unknown} [options] */
  async count(options) {
    // The count of a page may be only a lower bound.
    const { items } = await this.#summarize(this.#readOptions(options, READ_OPTIONS));
    return items[0]?.count ?? 0;
  }

  /**
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async summarize(options) {
    return this.#summarize(this.#readOptions(options, QUERY_OPTIONS_OF.summarize));
  }

  /**
   * @param {unknown} [options]
   * @returns {api.Watch<any>}
   */
  watch(options) {
    const checked = checkOptions(options, QUERY_OPTIONS_OF.watch);
    return watchPage(this.#connection, this.#path, checked, each => this.#page(each), this.#filters);
  }

  /**
   * @param {unknown} [options]
   * @returns {AsyncGenerator<any, void>}
   */
  changes(options) {
    return followChanges(this.#connection, this.#path, checkFeedOptions(options), this.#where() ?? '{}');
  }

  /**
   * @param {unknown} update
   * @param {unknown} [options]
   */
  async modify(update, options) {
    const checked = checkOptions(options, QUERY_OPTIONS_OF.patch);
    return (await this.#change('_patch', { update: updateText(update) }, checked)).ofPatch();
  }

  /**
   * @param {unknown} update
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async modifyFirst(update, options) {
    const checked = checkOptions(options, QUERY_OPTIONS_OF.modifyFirst);
    const texts = { where: this.#where() ?? '{}', update: updateText(update) };
    return modifyFirstMatch(this.#connection, this.#path, texts, checked);
  }

  /**
   * @param {unknown} patch
   * @param {unknown} [options]
   */
  async patch(patch, options) {
    const checked = checkOptions(options, QUERY_OPTIONS_OF.patch);
    return (await this.#change('_patch', { patch: patchText(patch) }, checked)).ofPatch();
  }

  /** @param {unknown} [options] */
  async delete(options) {
    return (await this.#change('_delete', {}, checkOptions(options, QUERY_OPTIONS_OF.delete))).ofDelete();
  }

  /**
   * @param {unknown} at
   * @param {unknown} [options]
   * @returns {Promise<any>}
   */
  async restore(at, options) {
    const checked = checkOptions(options, QUERY_OPTIONS_OF.restore);
    const { until, limit, cursor } = checked;
    const parameters = this.#parameters(
      { ...restoreTarget(at), '.until': until, limit, cursor, all: confirmation(checked) });
    if (checked.preview) {
      return previewRestore(this.#connection, this.#route('_restore'), parameters, checked);
    }

    return (await changeSelection(this.#connection, this.#route('_restore'), parameters, checked)).ofRestore();
  }

  /**
   * @param {unknown} options
   * @param {OptionNames} names
   */
  #readOptions(options, names) {
    return this.#connection.withConsistency(checkOptions(options, names));
  }

  /** @param {Options} options */
  #page(options) {
    const read = options.offset === undefined ? readPage : readNumberedPage;
    return read(this.#connection, this.#route('_find'), this.#listParameters(options), options);
  }

  /** @param {Options} options */
  #list(options) {
    return readAll(this.#connection, this.#route('_find'), this.#listParameters(options), options);
  }

  /** @param {Options} options */
  #summarize(options) {
    const parameters = this.#parameters(summaryParameters(options));
    return readSummary(this.#connection, this.#route('_summary'), parameters, options);
  }

  /**
   * @param {'_patch' | '_delete'} name
   * @param {{ patch?: string, update?: string }} more
   * @param {Options} options
   */
  #change(name, more, options) {
    if (this.#filters.length === 0 && !options.all) {
      throw new TypeError('The query has no filter. To change all documents, pass the option { all: true }.');
    }

    if (this.#filters.some(filter => filter.includes(EMPTY_CONDITION)) && !options.all) {
      throw new TypeError(
        "The query has an empty condition, such as like(''), hasAll([]) or and(), which every document meets. "
        + 'If you mean that, pass the option { all: true }; the other conditions still apply.');
    }

    const parameters = this.#parameters({ ...more, all: confirmation(options) });
    return changeSelection(this.#connection, this.#route(name), parameters, options);
  }

  /** @param {string} name */
  #route(name) {
    return bodyRoute(`${this.#path}/${name}`);
  }

  /** @param {Options} options */
  #listParameters({ sort, fields, omit, limit, cursor }) {
    return this.#parameters({ sort, fields, '.omit': omit, limit, cursor });
  }

  /** @param {Record<string, string | undefined>} more */
  #parameters(more) {
    return withParameters([], { where: this.#where(), ...more });
  }

  #where() {
    return this.#filters.length === 0 ? undefined : logicText('and', this.#filters);
  }
}

/** @param {Options} options */
function confirmation({ all }) {
  return all ? 'true' : undefined;
}
