import { limitOfList } from '../arguments/options.js';
import { replaceParameter, valueOf } from '../arguments/query.js';
import { checkNotAborted } from '../shared/errors.js';
import { Deadline, onAbort, pause } from '../shared/waiting.js';
import { inParts, LAST_SHARE, MAX_PAGE_SIZE, pageRequest } from './pages.js';
import { documentOfItem } from './reading.js';

/** @import * as api from '../../restreplicas.js' */
/** @import { Connection } from '../cluster/connection.js' */
/** @import { Reply } from '../cluster/reply.js' */
/** @import { Options, Parameter, Problem, QueryRoute } from '../types.js' */

/** The cursor is the last field of a page that has no hint. */
const CURSOR_AT_END = /,"next":"([\w-]+)"\}$/;
const MAX_CURSOR_LENGTH = 4_200;

/**
 * Returns the documents of all pages. Without the option pageSize, the first page has the node's usual size, because
 * many programs need no more. The others are as large as possible, and each is fetched while the one before is used.
 * @param {Connection} connection
 * @param {QueryRoute} route
 * @param {Parameter[]} parameters
 * @param {Options} options
 * @param {{ beginsLarge?: boolean }} [pages] whether the first page is large, too
 */
export function readAll(connection, route, parameters, options, { beginsLarge = false } = {}) {
  if (valueOf(parameters, 'limit') !== undefined) {
    throw limitOfList();
  }

  const query = replaceParameter(parameters, 'limit', options.pageSize);
  return new ListReader(connection, route, query, options).items(beginsLarge);
}

class ListReader {
  #connection;
  #route;
  #parameters;
  #options;

  /** False if the program has chosen the size of pages, or a node has refused a large one. */
  #mayBeLarge;

  /** @type {{ reply: Promise<Reply>, ending: AbortController } | undefined} */
  #ahead;

  /**
   * @param {Connection} connection
   * @param {QueryRoute} route
   * @param {Parameter[]} parameters
   * @param {Options} options
   */
  constructor(connection, route, parameters, options) {
    this.#connection = connection;
    this.#route = route;
    this.#parameters = parameters;
    this.#options = options;
    this.#mayBeLarge = options.pageSize === undefined;
  }

  /**
   * @param {boolean} beginsLarge
   * @returns {AsyncGenerator<api.Document<any>, void>}
   */
  async* items(beginsLarge) {
    const { signal } = this.#options;
    const subject = `The list of ${this.#route.path}`;
    let reply = await this.#send(this.#parameters, beginsLarge, this.#options);
    try {
      for (;;) {
        const page = reply.json();
        this.#connection.reportHint(page);
        for (const item of page.items) {
          checkNotAborted(signal, subject);
          yield documentOfItem(item);
        }

        if (!page.next) {
          return;
        }

        reply = await this.#replyAfter(page.next);
        await this.#readAhead(reply);
      }
    } finally {
      this.#ahead?.ending.abort();
    }
  }

  /**
   * Returns the next page within the call's time. If reading ahead has failed, the page is asked for again, because a
   * busy program may have kept that request from getting its response in time.
   * @param {string} cursor
   */
  async #replyAfter(cursor) {
    if (!this.#ahead) {
      return this.#sendAfter(cursor, this.#options);
    }

    const timeout = this.#options.timeout ?? this.#connection.timeout;
    const deadline = new Deadline(timeout);
    try {
      return await this.#ahead.reply;
    } catch (error) {
      if (deadline.left < timeout * LAST_SHARE) {
        throw error;
      }

      return this.#sendAfter(cursor, { ...this.#options, timeout: deadline.left });
    }
  }

  /**
   * Asks for the page after a reply, before that is parsed.
   * @param {Reply} previous
   */
  async #readAhead(previous) {
    this.#ahead = undefined;
    const cursor = CURSOR_AT_END.exec(previous.text.slice(-MAX_CURSOR_LENGTH))?.[1];
    if (cursor === undefined || this.#options.pageSize !== undefined) {
      return;
    }

    const ending = new AbortController();
    const stopWatching = this.#options.signal && onAbort(this.#options.signal, () => ending.abort());
    const reply = this.#sendAfter(cursor, { ...this.#options, signal: ending.signal }).finally(stopWatching);
    this.#ahead = { reply, ending };
    await pause(0, undefined, reply.then(() => {}, () => {})); // the event loop sends the request
  }

  /**
   * @param {string} cursor
   * @param {Options} options
   */
  #sendAfter(cursor, options) {
    return this.#send(replaceParameter(this.#parameters, 'cursor', cursor), true, options);
  }

  /**
   * @param {Parameter[]} query
   * @param {boolean} isLarge
   * @param {Options} options
   */
  async #send(query, isLarge, options) {
    if (isLarge && this.#mayBeLarge) {
      const request = pageRequest(this.#route, replaceParameter(query, 'limit', String(MAX_PAGE_SIZE)), options);
      const reply = await this.#connection.send({ ...inParts(request), accepts: refusesLimit });
      if (reply.ok) {
        return reply;
      }

      this.#mayBeLarge = false;
    }

    return this.#connection.send(inParts(pageRequest(this.#route, query, options)));
  }
}

/**
 * Whether a node has a lower Documents:MaxPageSize.
 * @param {number} status
 * @param {Problem} problem
 */
function refusesLimit(status, problem) {
  return status === 400 && (problem.parameter === 'limit' || problem.path === '/limit');
}
