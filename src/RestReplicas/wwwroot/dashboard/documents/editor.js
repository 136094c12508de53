// @ts-check
// The editor of a document. It edits the text, so values that the user does not touch stay as they are.

import { asRefusal } from '../data/api.js';
import { compact, indent } from '../data/json.js';
import { announceChange } from '../data/live.js';
import { sampleOf } from '../data/fields.js';
import { Message } from '../data/messages.js';
import { busy, failure, notice } from '../data/parts.js';
import { isJson, readSpan, spanAt } from '../data/spans.js';
import { guardChanges, lockInput, mayLeave, releaseChanges } from '../data/unsaved.js';
import { shorten } from '../data/formatting.js';
import { propertiesOf } from '../constraints/schemas.js';
import { Action } from '../shared/action.js';
import { button, make, replace, visible } from '../shared/dom.js';
import { shortId } from '../values/titles.js';
import { clashNotice, ConflictChooser, describePath } from './conflict.js';
import { Form } from './form.js';
import { mistakesIn, placeOf } from './mistakes.js';
import { formatLike, saveDocument } from './saving.js';
import { withSpellingOf } from './spelling.js';

/** @import { Refusal, Stored } from '../data/api.js' */
/** @import { Schema } from '../constraints/schemas.js' */
/** @import { Mistake } from './mistakes.js' */
/** @import { Doubt, Saved, Target } from './saving.js' */

/**
 * @typedef {object} EditorOptions
 * @property {() => Target} target
 * @property {Stored} original
 * @property {string} [draft] the text to begin with, if it is not the original's
 * @property {(target: Target) => unknown} saved
 * @property {() => unknown} cancelled
 */

const MAX_NAMES_LENGTH = 200;

/** A node stops checking a document when it has found this many. */
const MAX_NAMED_MISTAKES = 10;
const MORE_MISTAKES = 'There may be more mistakes: only the first ten are named. Correct these, and save again.';

export class Editor {
  #options;

  /** The document that a save replaces. */
  #base;

  /** The last save. Only the same one again is a repetition, because an earlier one's response would be outdated. */
  #last = { save: '', action: new Action() };

  /**
   * The saves that have ended without a response, and may have been stored.
   * @type {Doubt[]}
   */
  #doubtful = [];

  /** @type {ConflictChooser | undefined} */
  #conflicts;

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
    input: event => {
      this.#form?.show(event.target.value);
      this.#updateConflicts();
    },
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
    this.#fill(options.draft ?? options.original.text);
    const start = this.#text.value;
    guardChanges(() => this.element.isConnected && this.#text.value !== start);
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
   * Shows a form beside the JSON with the fields that the schema names, or else those of the document.
   * @param {Schema | undefined} schema
   */
  useSchema(schema) {
    /** @param {(text: string) => string} change */
    const edit = change => {
      this.#text.value = visible(change(this.#text.value));
      this.#updateConflicts();
      return this.#text.value;
    };
    const described = schema && propertiesOf(schema, schema).length ? schema : undefined;
    const others = sampleOf(this.#options.target().collection).map(({ document }) => document);
    this.#form = described || compact(this.#loaded.source) !== '{}' ? new Form(described, others, edit) : undefined;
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
   * Returns the text to save, with the stored bytes of all that the user has not changed.
   * Invalid JSON is sent as it is, so that the node can report the position of the mistake.
   */
  #body() {
    const { source, shown } = this.#loaded;
    const text = this.#text.value;
    if (text === shown) {
      return source;
    }

    if (!isJson(text)) {
      return text;
    }

    if (compact(source) === '{}') { // a new document begins as an empty one
      return compact(text);
    }

    return source === shown || !isJson(source) ? text : withSpellingOf(source, text);
  }

  #updateConflicts() {
    if (this.#conflicts && isJson(this.#text.value)) {
      this.#conflicts.show(this.#text.value);
    }
  }

  /** Continues from the stored version, with the values that the user has chosen. */
  #resolveConflicts() {
    if (this.#conflicts && isJson(this.#text.value)) {
      this.#base = this.#conflicts.stored;
      this.#fill(formatLike(this.#base, this.#conflicts.merge(this.#text.value).json));
    }

    this.#conflicts = undefined;
  }

  /** @param {Stored} [replaced] the document that the user has agreed to replace */
  async #send(replaced) {
    if (this.isSaving || !this.element.reportValidity()) {
      return;
    }

    this.#resolveConflicts();
    this.#form?.complete();
    const target = this.#options.target();
    const base = replaced ?? this.#base;
    this.#save.disabled = true;
    this.#form?.mark([]);
    replace(this.#answer, busy('Saving …'));
    lockInput(this.element, true);
    const body = this.#body();
    const save = JSON.stringify([target, body]);
    this.#last = save === this.#last.save ? this.#last : { save, action: new Action() };
    try {
      const saving = saveDocument(target, base, body, { action: this.#last.action, doubtful: this.#doubtful });
      const outcome = await saving.finally(() => lockInput(this.element, false));
      if ('id' in outcome) {
        this.#finish(target.collection, outcome);
      } else {
        this.#showConflict(target, outcome.stored);
      }
    } catch (error) {
      await this.#showRefusal(asRefusal(error), target);
    } finally {
      this.#save.disabled = false;
    }
  }

  /**
   * @param {string} collection
   * @param {Saved} saved
   */
  #finish(collection, { id, taken }) {
    const names = shorten(taken.map(describePath).join(', '), MAX_NAMES_LENGTH);
    const merged = names && ` Somebody changed ${names} meanwhile, and that was kept.`;
    new Message().finish(`Saved ${collection}/${shortId(id)}.${merged}`);
    announceChange('own');
    if (this.element.isConnected) { // otherwise the user is elsewhere
      releaseChanges();
      this.#options.saved({ collection, id });
    }
  }

  /**
   * @param {Target} target
   * @param {Stored | undefined} stored
   */
  #showConflict(target, stored) {
    if (stored && this.#base.version) {
      this.#conflicts = new ConflictChooser(this.#base, stored, this.#doubtful.length > 0);
      this.#updateConflicts();
      this.#showAnswer(this.#conflicts.element);
      this.#conflicts.element.focus();
      return;
    }

    this.#showAnswer(clashNotice(stored, () => {
      const { collection, id } = this.#options.target(); // the user may have chosen another id since
      const isSameTarget = collection === target.collection && id === target.id;
      return this.#send(stored && isSameTarget ? stored : { text: '' });
    }));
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
      first.names.length > 0 && [button(placeOf(first), () => this.#goTo(first), { class: 'word' }), ': '],
      explain()));
    const more = mistakes.length >= MAX_NAMED_MISTAKES && make('li', {}, MORE_MISTAKES);
    this.#showAnswer(notice('This was not saved.', make('ul', {}, lines, more)));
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
