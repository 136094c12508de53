/** @import { Exchange, Message, Transport } from '../types.js' */

/**
 * Sends requests with fetch.
 * @implements {Transport}
 */
export class FetchTransport {
  #fetch;

  /** @type {RequestRedirect} */
  #redirect = 'manual';

  /** @param {typeof globalThis.fetch} [custom] */
  constructor(custom) {
    this.#fetch = custom;
  }

  /**
   * @param {Message} message
   * @returns {Exchange}
   */
  start(message) {
    const controller = new AbortController();
    return { response: this.#send(message, controller.signal), cancel: () => controller.abort() };
  }

  /**
   * @param {Message} message
   * @param {AbortSignal} signal
   */
  async #send({ address, path, method, headers, body }, signal) {
    const send = this.#fetch ?? fetch; // looked up each time, because frameworks and mocks replace it

    /** @type {RequestInit} */
    const init = { method, headers, body, signal, cache: 'no-store', redirect: this.#redirect };
    const response = await send(address + path, init);
    if (response.type !== 'opaqueredirect') {
      return response;
    }

    // Browsers hide the address of a redirect, so they have to follow it.
    this.#redirect = 'follow';
    return send(address + path, { ...init, redirect: 'follow' });
  }
}
