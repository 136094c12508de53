// @ts-check
// Messages about what the user has done. They stay at the bottom of the window when the user goes to another page.

import { $, button, make, replace } from '../shared/dom.js';

/** @import { Content } from '../shared/dom.js' */

const MAX_MESSAGES = 20;
const BRIEF = 6_000; // milliseconds

export class Message {
  #body = make('div');
  #element = make('li', {},
    this.#body,
    button('✕', () => this.close(), { class: 'plain', 'aria-label': 'Close the message' }));

  /** @param {Content[]} content */
  constructor(...content) {
    this.show(...content);
  }

  /**
   * Shows the content until the user closes the message.
   * @param {Content[]} content
   */
  show(...content) {
    replace(this.#body, ...content);
    if (!this.#element.isConnected) {
      $('messages').prepend(this.#element);
      $('messages').children[MAX_MESSAGES]?.remove();
    }
  }

  /**
   * Shows a text that needs no answer, and closes the message a little later.
   * @param {string} text
   */
  finish(text) {
    this.show(make('p', {}, text));
    setTimeout(() => this.close(), BRIEF);
  }

  close() {
    this.#element.remove();
  }
}
