// @ts-check
// The editor of a document. It edits the text, so values that the user does not touch stay as they are.

import { asRefusal, call, find, JSON_BODY, pathTo, storedIn } from '../data/api.js';
import { compact, indent } from '../data/json.js';
import { announceChange } from '../data/live.js';
import { Message } from '../data/messages.js';
import { busy, failure, notice } from '../data/parts.js';
import { isJson, readSpan, spanAt } from '../data/spans.js';
import { guardChanges, lockInput, mayLeave, releaseChanges } from '../data/unsaved.js';
import { propertiesOf } from '../rules/schemas.js';
import { button, make, replace, visible, write } from '../shared/dom.js';
import { conflictOf } from './conflict.js';
import { Form } from './form.js';
import { mistakesIn } from './mistakes.js';

/** @import { Refusal, Stored } from '../data/api.js' */
/** @import { Schema } from '../rules/schemas.js' */
/** @import { Mistake } from './mistakes.js' */

/**
 * Where a document is stored. Without an id, the cluster generates one.
 * @typedef {{ collection: string, id: string }} Target
 */

/**
 * @typedef {object} EditorOptions
 * @property {() => Target} target
 * @property {Stored} original
 * @property {(target: Target) => unknown} saved
 * @property {() => unknown} cancelled
 */

export class Editor {
  #options;

  /** The document that a save replaces. */
  #base;

  /** The path of that document. The user can choose another id for a new one. */
  #basePath = '';

  /** The text as it is stored, and as it was first shown, with the browser's line ends. */
  #loaded = { source: '', shown: '' };

  /** @type {Form | undefined} */
  #form;

  #answer = make('div', { role: 'status' });
  #formPlace = make('div', { hidden: true });
  #tip = make('span', { class: 'quiet' });
  #save = make('button', { class: 'main' }, 'Save');

  #text = make('textarea', {
    class: 'json',
    'aria-label': 'Document',
    spellcheck: 'false',
    autocapitalize: 'off',
    autocomplete: 'off',
    rows: 20,
    input: event => this.#form?.show(event.target.value),
  });

  /** @param {EditorOptions} options */
  constructor(options) {
    this.#options = options;
    this.#base = options.original;
    const cancel = button('Cancel', () => mayLeave() && options.cancelled());
    this.element = make('form', {
      class: 'editor',
      submit: event => {
        event.preventDefault();
        this.#send();
      },
      keydown: event => {
        if ((event.ctrlKey || event.metaKey) && ['s', 'Enter'].includes(event.key)) {
          event.preventDefault();
          this.element.requestSubmit(this.#save);
        }
      },
    },
    this.#answer,
    make('div', { class: 'beside' }, this.#formPlace, this.#text),
    make('div', { class: 'actions' }, this.#save, cancel, this.#tip));
    this.#fill(options.original.text);
    guardChanges(() => this.element.isConnected && this.#text.value !== this.#loaded.shown);
  }

  /** The version that a save replaces. */
  get version() {
    return this.#base.version;
  }

  get isSaving() {
    return this.#save.disabled;
  }

  get hasConflict() {
    return this.#answer.querySelector('.conflict') !== null;
  }

  /**
   * Shows a form beside the JSON if the schema names members.
   * @param {Schema | undefined} schema
   */
  useSchema(schema) {
    /** @param {(text: string) => string} change */
    const edit = change => {
      this.#text.value = visible(change(this.#text.value));
    };
    this.#form = schema && propertiesOf(schema, schema).length ? new Form(schema, edit) : undefined;
    this.#form?.show(this.#text.value);
    this.#formPlace.hidden = !this.#form;
    replace(this.#formPlace, this.#form?.element);
    replace(this.#tip,
      make('span', { class: 'shortcut' }, 'Ctrl+S saves. '),
      !this.#form && 'A collection with a schema has a form here.');
  }

  /** @param {number} [position] of the cursor in the JSON */
  focus(position = 0) {
    this.#text.setSelectionRange(position, position);
    if (!this.#form?.focus()) {
      this.#text.focus();
    }
  }

  /** @param {string} source */
  #fill(source) {
    this.#text.value = visible(source.includes('\n') ? source : indent(source));
    this.#loaded = { source, shown: this.#text.value };
    this.#form?.show(this.#text.value);
  }

  /**
   * Returns the text to save. An unedited document is sent unchanged, and a document that had no line breaks gets none.
   * Invalid JSON is sent as it is, so that the node can report the position of the mistake.
   */
  #body() {
    const { source, shown } = this.#loaded;
    const text = this.#text.value;
    if (text === shown) {
      return source;
    }

    const hadLineBreaks = source.includes('\n') && compact(source) !== '{}'; // a new document begins as an empty one
    return isJson(text) && !hadLineBreaks ? compact(text) : text;
  }

  async #send() {
    if (this.isSaving) {
      return;
    }

    const target = this.#options.target();
    this.#save.disabled = true;
    this.#form?.mark([]);
    replace(this.#answer, busy('Saving …'));
    lockInput(this.element, true);
    try {
      await this.#store(target).finally(() => lockInput(this.element, false));
    } catch (error) {
      await this.#showRefusal(asRefusal(error), target);
    } finally {
      this.#save.disabled = false;
    }
  }

  /** @param {Target} target */
  async #store({ collection, id }) {
    const path = id ? pathTo(collection, id) : pathTo(collection);
    if (this.#basePath !== path) {
      this.#base = this.#options.original;
      this.#basePath = path;
    }

    const { version, expires } = this.#base;
    /** @type {Record<string, string>} */
    const condition = version ? { 'If-Match': `"${version}"` } : { 'If-None-Match': '*' };
    try {
      const response = await call(`${path}?${new URLSearchParams(expires ? { expires } : {})}`, {
        method: id ? 'PUT' : 'POST',
        headers: id ? { ...JSON_BODY, ...condition } : JSON_BODY,
        body: this.#body(),
      });
      this.#finish({ collection, id: id || (await response.json()).id });
    } catch (error) {
      if (asRefusal(error).status !== 412) {
        throw error;
      }

      await this.#showConflict({ collection, id });
    }
  }

  /** @param {Target} target */
  #finish(target) {
    new Message().finish(`Saved ${target.collection}/${target.id}.`);
    announceChange('own');
    if (this.element.isConnected) { // otherwise the user is elsewhere
      releaseChanges();
      this.#options.saved(target);
    }
  }

  /**
   * Shows the user's text beside the stored one. The next save replaces the version that is shown.
   * @param {Target} target
   */
  async #showConflict(target) {
    const response = await find(this.#basePath);
    const stored = response && await storedIn(response, this.#basePath);
    this.#base = stored ?? { text: '' };
    if (stored && visible(compact(stored.text)) === compact(this.#text.value)) {
      this.#finish(target);
      return;
    }

    const takeStored = () => {
      this.#fill(this.#base.text);
      replace(this.#answer);
      write(this.#save, 'Save');
    };
    const isNew = !this.#options.original.version;
    this.#showAnswer(conflictOf({ mine: this.#text.value, theirs: stored?.text, isNew, takeStored }));
    write(this.#save, stored ? 'Save over it' : 'Save it again');
  }

  /**
   * @param {Refusal} refusal
   * @param {Target} target
   */
  async #showRefusal(refusal, { collection }) {
    const { title, detail, offset } = refusal.problem;
    if (offset !== undefined && this.#body() === this.#text.value) {
      const before = new TextDecoder().decode(new TextEncoder().encode(this.#text.value).slice(0, offset));
      this.#showAnswer(notice(title, `Line ${before.split('\n').length}: ${detail}`));
      this.#select(before.length, before.length + 1);
      return;
    }

    const mistakes = await mistakesIn(refusal.problem, collection);
    if (!mistakes.length) {
      this.#showAnswer(failure(refusal));
      return;
    }

    // A unique index on several members has one explanation for all of them.
    const lines = [...Map.groupBy(mistakes, ({ explain }) => explain)].map(([explain, [first]]) => make('li', {},
      first.names.length > 0 && [button(first.names.join('.'), () => this.#goTo(first), { class: 'word' }), ': '],
      explain()));
    this.#showAnswer(notice('This was not saved.', make('ul', {}, lines)));
    this.#form?.mark(mistakes);
    this.#goTo(mistakes[0]);
  }

  /** @param {HTMLElement} answer */
  #showAnswer(answer) {
    if (!this.element.isConnected) {
      new Message(notice('Your change was not saved.', 'It was refused after you had left the editor.'));
      return;
    }

    replace(this.#answer, answer);
    answer.scrollIntoView({ block: 'nearest' });
  }

  /**
   * Moves the focus to the member's field, or else selects the member in the JSON.
   * @param {Mistake} mistake
   */
  #goTo({ names }) {
    if (this.#form?.focus(names) || !isJson(this.#text.value)) {
      return;
    }

    const span = spanAt(readSpan(this.#text.value), names);
    this.#select(span?.nameStart ?? 0, span?.end ?? 0);
  }

  /**
   * @param {number} start
   * @param {number} end
   */
  #select(start, end) {
    this.#text.setSelectionRange(start, end);
    this.#text.focus();
  }
}
