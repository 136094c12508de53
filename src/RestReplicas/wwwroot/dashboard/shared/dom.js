// @ts-check
// Builds the page. Text from users and nodes is always text, never markup.

/** @typedef {Node | string | false | null | undefined} Child */
/** @typedef {Child | Child[]} Content */
/** @typedef {Record<string, string | number | boolean | null | undefined | ((event: any) => unknown)>} Attributes */

const TEXT_ATTRIBUTES = ['title', 'aria-label', 'data-name'];
const HIDDEN = /[[\p{Cc}--[\t\n\r]]\p{Bidi_Control}\u2028\u2029]/gv;

/** @param {string} id of an element in index.html */
export const $ = id => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * Returns an element that the parent is known to have.
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Element} parent
 * @param {Name} name
 */
export const partOf = (parent, name) => /** @type {HTMLElementTagNameMap[Name]} */ (parent.querySelector(name));

/**
 * Replaces characters that are invisible, or that change the direction of the text around them, by escapes.
 * @param {string} text
 */
export function visible(text) {
  return text.replace(HIDDEN, character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Sets text. Unchanged text is skipped, or screen readers would repeat it.
 * @param {Element} element
 * @param {string} text
 */
export function write(element, text) {
  const shown = visible(text);
  if (element.textContent !== shown) {
    element.textContent = shown;
  }
}

/** @param {Content[]} content */
function nodesOf(content) {
  return content.flat()
    .filter(child => child !== null && child !== undefined && child !== false)
    .map(child => typeof child === 'string' ? visible(child) : child);
}

/**
 * Replaces the content of an element. If the focus was in it, the new element with the same data-key gets the focus.
 * @param {Element} element
 * @param {Content[]} content
 */
export function replace(element, ...content) {
  const focused = element.contains(document.activeElement) && document.activeElement?.getAttribute('data-key');
  element.replaceChildren(...nodesOf(content));
  const successor = focused && element.querySelector(`[data-key="${CSS.escape(focused)}"]`);
  if (successor instanceof HTMLElement) {
    successor.focus({ preventScroll: true });
  }
}

/**
 * Like replace, but content that stays the same is left as it is: somebody may be about to click on it.
 * @param {Element} element
 * @param {Content[]} content
 */
export function fill(element, ...content) {
  const next = make('div', {}, ...content);
  if (next.innerHTML !== element.innerHTML) {
    replace(element, ...next.childNodes);
  }
}

/**
 * Gives an element these children. Those that it has already are not inserted again, which would lose a click on
 * them, unless their order has changed.
 * @param {Element} element
 * @param {Element[]} children
 */
export function placeChildren(element, children) {
  const focused = document.activeElement;
  [...element.children].filter(child => !children.includes(child)).forEach(child => child.remove());
  for (const [index, child] of children.entries()) {
    if (element.children[index] !== child) {
      element.insertBefore(child, element.children[index] ?? null);
    }
  }

  if (focused instanceof HTMLElement && focused !== document.activeElement) {
    focused.focus({ preventScroll: true });
  }
}

/**
 * Creates an element. Attributes that are functions are event handlers; those that are false or missing are left out.
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Attributes} [attributes]
 * @param {Content[]} content
 */
export function make(name, attributes = {}, ...content) {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') {
      element.addEventListener(key, value);
    } else if (value === true) {
      element.setAttribute(key, '');
    } else if (value !== null && value !== undefined && value !== false) {
      element.setAttribute(key, TEXT_ATTRIBUTES.includes(key) ? visible(String(value)) : String(value));
    }
  }

  element.append(...nodesOf(content));
  return element;
}

/**
 * Creates a button that does not submit a form.
 * @param {string} text
 * @param {(event: MouseEvent) => unknown} click
 * @param {Attributes} [attributes]
 */
export const button = (text, click, attributes) => make('button', { type: 'button', click, ...attributes }, text);

/**
 * Creates an input whose text the browser does not correct.
 * @param {Attributes} attributes
 */
export function input(attributes) {
  return make('input', { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes });
}

/**
 * Resolves after the time, or when the signal aborts.
 * @param {number} milliseconds
 * @param {AbortSignal} [signal]
 * @returns {Promise<void>}
 */
export function pause(milliseconds, signal) {
  return new Promise(resolve => {
    const timer = setTimeout(end, milliseconds);
    signal?.addEventListener('abort', end);

    function end() {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      resolve();
    }
  });
}

/** Resolves when this tab is visible. */
export async function whenVisible() {
  while (document.hidden) {
    await new Promise(resolve => document.addEventListener('visibilitychange', resolve, { once: true }));
  }
}

/**
 * Asks a question in a dialog of index.html, and returns whether the answer was yes.
 * @param {string} id
 * @param {string} question
 * @param {string} [explanation] for dialogs that have none of their own
 * @returns {Promise<boolean>}
 */
export function ask(id, question, explanation) {
  const dialog = /** @type {HTMLDialogElement} */ ($(id));
  write(partOf(dialog, 'h2'), question);
  if (explanation) {
    write(partOf(dialog, 'p'), explanation);
  }

  dialog.returnValue = '';
  dialog.showModal();
  return new Promise(resolve => {
    dialog.addEventListener('close', () => resolve(dialog.returnValue === 'yes'), { once: true });
  });
}

/** @param {Date} time */
export const clock = time => time.toLocaleTimeString('en-GB');

/** @param {Date} time */
export const date = time => time.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', year: 'numeric' });

/** @param {Date} time */
export const isToday = time => time.toDateString() === new Date().toDateString();
