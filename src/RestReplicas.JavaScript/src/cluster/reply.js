import { ReplicaStoreError } from '../shared/errors.js';
import { parseJson } from '../shared/numbers.js';

/** @import { HttpResponse, Problem } from '../types.js' */

/** A node that has not heard of a leader for this many seconds is probably cut off from its cluster. */
const STALE_SECONDS = 3;

/** A whole response. */
export class Reply {
  #response;
  #body;
  #call;

  /**
   * @param {HttpResponse} response
   * @param {string | ArrayBuffer} body
   * @param {{ title: string, isWrite: boolean }} call
   */
  constructor(response, body, call) {
    this.#response = response;
    this.#body = body;
    this.#call = call;
    this.status = response.status;
    this.ok = response.status >= 200 && response.status < 300;

    /** @type {Problem} */
    this.problem = this.ok ? {} : this.#parse() ?? {};
  }

  get text() {
    return typeof this.#body === 'string' ? this.#body : new TextDecoder().decode(this.#body);
  }

  /** The position of a write in the log, or of the state that was read. */
  get position() {
    return this.header('replica-position');
  }

  /** The version in the ETag, which is W/"7.1" or "7.1-gzip" if the body was compressed. */
  get version() {
    return /^(?:W\/)?"(\d+\.\d+)(?:-[^"]*)?"$/.exec(this.header('etag') ?? '')?.[1];
  }

  /** The positions before and after a change of many documents, as far as the cluster names them. */
  get undo() {
    const at = this.header('replica-at');
    const until = this.header('replica-until');
    return { ...at && { at }, ...until && { until } };
  }

  /** The name by which such a change is undone. */
  get request() {
    return this.header('replica-request');
  }

  /** Whether the node cannot prove that its state is recent. */
  get isStale() {
    const staleness = this.header('replica-staleness');
    return staleness === 'unknown' || Number(staleness) > STALE_SECONDS;
  }

  /** The URL that has answered, if the runtime has followed a redirect. */
  get redirectedTo() {
    return this.#response.redirected ? this.#response.url : undefined;
  }

  /** Whether a proxy has answered with a page, such as its login. */
  get isHtml() {
    return /^text\/html/i.test(this.header('content-type') ?? '');
  }

  /** @param {string} name in lower case */
  header(name) {
    return this.#response.headers.get(name) ?? undefined;
  }

  /** @returns {any} */
  json() {
    const value = this.#parse();
    if (value === undefined) {
      const { title, isWrite } = this.#call;
      const message = `${title} got the status ${this.status} without JSON. Check that the address leads to a node.`;
      throw new ReplicaStoreError(message, { statusCode: this.status, outcome: isWrite ? 'unknown' : 'notApplied' });
    }

    return value;
  }

  toResponse() {
    const { status, statusText, headers } = this.#response;
    const length = typeof this.#body === 'string' ? this.#body.length : this.#body.byteLength;
    return new Response(length > 0 ? this.#body : null, { status, statusText, headers: [...headers] });
  }

  #parse() {
    try {
      return parseJson(this.text);
    } catch (error) {
      if (error instanceof SyntaxError) {
        return undefined;
      }

      throw error;
    }
  }
}
