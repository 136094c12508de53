// @ts-check
// Asks what an input means, if it can be read in two ways. Its form cannot be submitted until the user has answered.

import { button, make, replace } from '../shared/dom.js';

/** @typedef {{ problem: string, choices?: { label: string, value: string }[] }} Doubt */
/** @typedef {{ value: string } | Doubt} Reading */

export class Question {
  #input;
  element = make('div', { class: 'question', role: 'status' });

  /** @param {HTMLInputElement} input */
  constructor(input) {
    this.#input = input;
    input.addEventListener('invalid', event => {
      if (this.element.firstChild) {
        event.preventDefault(); // the browser's own message would cover the choices
        input.focus();
        this.element.scrollIntoView({ block: 'center' });
      }
    });
  }

  /**
   * Passes the value on: immediately if it is certain, and otherwise when the user has chosen it.
   * @param {Reading} reading
   * @param {(value: string) => void} use
   */
  settle(reading, use) {
    this.clear();
    if ('value' in reading) {
      use(reading.value);
      return;
    }

    this.#input.setCustomValidity(reading.problem);
    if (reading.choices) {
      const buttons = reading.choices.map(choice => button(choice.label, () => {
        this.#input.focus();
        this.settle(choice, use);
      }));
      replace(this.element, make('p', {}, reading.problem), buttons);
    }
  }

  clear() {
    this.#input.setCustomValidity('');
    replace(this.element);
  }
}
