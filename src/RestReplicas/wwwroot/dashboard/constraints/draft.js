// @ts-check
// The editor of a schema. Before it saves, it says how many documents would not fit.

import { asRefusal, call, isAbort, JSON_BODY } from '../data/api.js';
import { compact, indent, parse } from '../data/json.js';
import { isObject } from '../data/fields.js';
import { Message } from '../data/messages.js';
import { busy, confirmChange, failure, notice } from '../data/parts.js';
import { isJson, withMember } from '../data/spans.js';
import { guardChanges, lockInput, mayLeave, releaseChanges } from '../data/unsaved.js';
import { count, documents } from '../data/formatting.js';
import { button, make, replace, visible } from '../shared/dom.js';
import { ClosedLists } from './choices.js';
import { findMisfits, misfitReport, verdictOn } from './misfits.js';
import { outlineOf } from './outline.js';
import { schemaPath } from './schemas.js';

/** @import { Page } from '../data/address.js' */
/** @import { Stored } from '../data/api.js' */
/** @import { Misfits } from './misfits.js' */
/** @import { Schema } from './schemas.js' */

const CONSEQUENCE = 'They stay as they are, but whoever changes one has to correct it.';
const AFTER_CONFLICT = 'Nothing was saved. Copy what you need of your text, choose Cancel to see the stored schema, '
  + 'and make your change there.';

export class SchemaDraft {
  #page;
  #version;
  #close;
  #lists;
  #outline = make('div');
  #report = make('div', { role: 'status' });
  #save = button('Save the schema', () => this.#saveSchema(), { class: 'main' });

  #text = make('textarea', {
    class: 'json',
    'aria-label': 'Schema',
    spellcheck: 'false',
    autocapitalize: 'off',
    rows: 20,
    input: () => this.#changed(),
  });

  /** Whether a node has refused the present text itself. */
  #isInvalid = false;

  /** Ends the check of an earlier text. */
  #checking = new AbortController();

  /**
   * The check of the present text, once it has begun.
   * @type {Promise<Misfits | undefined> | undefined}
   */
  #check;

  /**
   * @param {Page} page
   * @param {Stored} original
   * @param {Record<string, unknown>[]} sample some documents of the collection
   * @param {() => unknown} close
   */
  constructor(page, { text, version }, sample, close) {
    this.#page = page;
    this.#version = version;
    this.#close = close;
    this.#lists = new ClosedLists(sample);
    this.#text.value = visible(indent(text));
    this.element = make('div', { class: 'editor' },
      this.#report,
      make('div', { class: 'beside' }, this.#outline, this.#text),
      make('div', { class: 'actions' },
        this.#save,
        button('Check', () => this.#checkAgain()),
        button('Cancel', () => this.#cancel())));
    const start = this.#text.value;
    guardChanges(() => this.element.isConnected && this.#text.value !== start);
    page.signal.addEventListener('abort', () => this.#checking.abort());
    this.#changed();
  }

  focus() {
    this.#text.setSelectionRange(0, 0);
    this.#text.focus({ preventScroll: true });
  }

  /** Returns undefined if the documents could not be checked. The report then says why. */
  check() {
    this.#check ??= this.#findMisfits(this.#checking.signal);
    return this.#check;
  }

  #checkAgain() {
    this.#changed();
    return this.check();
  }

  #cancel() {
    if (mayLeave()) {
      this.#checking.abort();
      this.#close();
    }
  }

  /** @returns {Schema | undefined} */
  #schema() {
    const schema = isJson(this.#text.value) && JSON.parse(this.#text.value);
    return isObject(schema) ? schema : undefined;
  }

  #changed() {
    this.#checking.abort();
    this.#checking = new AbortController();
    this.#check = undefined;
    this.#isInvalid = false;
    replace(this.#report);
    const schema = this.#schema();
    if (!schema) {
      replace(this.#outline, make('p', { class: 'news' }, 'The JSON is not a valid object yet.'));
      return;
    }

    replace(this.#outline, outlineOf(parse(this.#text.value), {
      setRequired: (name, isRequired) => this.#setRequired(schema, name, isRequired),
      valuesFor: property => this.#lists.valuesFor(property),
      setClosed: (property, isClosed) => this.#setText(this.#lists.toggle(this.#text.value, property, isClosed)),
    }));
  }

  /**
   * @param {Schema} schema
   * @param {string} name
   * @param {boolean} isRequired
   */
  #setRequired({ required = [] }, name, isRequired) {
    const others = [required].flat().filter(other => other !== name);
    const names = JSON.stringify(isRequired ? [...others, name] : others);
    this.#setText(withMember(this.#text.value, ['required'], names));
  }

  /** @param {string} text */
  #setText(text) {
    this.#text.value = visible(indent(text));
    this.#checkAgain();
  }

  /** @param {AbortSignal} signal */
  async #findMisfits(signal) {
    const { collection } = this.#page;
    if (!this.#schema()) {
      this.#show(notice('The schema is not a valid JSON object.', 'Look for a missing comma, quote or bracket.'));
      return undefined;
    }

    try {
      const misfits = await findMisfits(collection, compact(this.#text.value), signal, ({ checked, number }) => {
        replace(this.#report, busy(`Checking … ${documents(checked)} read, ${count.format(number)} would not fit.`));
      });
      replace(this.#report, misfitReport(collection, misfits));
      return misfits;
    } catch (error) {
      if (!isAbort(error)) {
        const refusal = asRefusal(error);
        this.#isInvalid = refusal.problem.type === 'invalid-schema';
        this.#show(failure(refusal, this.#isInvalid ? undefined : () => this.#checkAgain()));
      }

      return undefined;
    }
  }

  /** @param {HTMLElement} report */
  #show(report) {
    replace(this.#report, report);
    report.scrollIntoView({ block: 'nearest' });
  }

  /** Returns whether the present text is to be saved. Asks unless all documents fit. */
  async #isAgreed() {
    const { signal } = this.#checking;
    const misfits = await this.check();
    if (signal.aborted || this.#isInvalid || !this.#schema()) {
      return false;
    }

    if (misfits?.number === 0) {
      return true;
    }

    const verdict = misfits ? verdictOn(misfits) : 'It is not known how many documents would not fit.';
    return confirmChange({ question: 'Save this schema?', explanation: `${verdict} ${CONSEQUENCE}`, action: 'Save' });
  }

  async #saveSchema() {
    this.#save.disabled = true;
    try {
      if (await this.#isAgreed()) {
        lockInput(this.element, true);
        await this.#store();
      }
    } catch (error) {
      const refusal = asRefusal(error);
      const isConflict = refusal.status === 412;
      this.#show(isConflict ? notice('Somebody has changed the schema meanwhile.', AFTER_CONFLICT) : failure(refusal));
    } finally {
      lockInput(this.element, false);
      this.#save.disabled = false;
    }
  }

  async #store() {
    const { collection, signal } = this.#page;
    replace(this.#report, busy('Saving …'));
    /** @type {Record<string, string>} */
    const condition = this.#version ? { 'If-Match': `"${this.#version}"` } : { 'If-None-Match': '*' };
    const options = { method: 'PUT', headers: { ...JSON_BODY, ...condition }, body: compact(this.#text.value) };
    await call(schemaPath(collection), options);
    new Message().finish(`Saved the schema of ${collection}.`);
    if (!signal.aborted) {
      releaseChanges();
      this.#close();
    }
  }
}
