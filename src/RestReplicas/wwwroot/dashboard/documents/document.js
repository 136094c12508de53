// @ts-check
// One document: read, edited and deleted.

import { linkTo, momentQuery } from '../data/address.js';
import { asRefusal, find, hasExpired, isAbort, pathTo, storedIn } from '../data/api.js';
import { coloured, indent, parse } from '../data/json.js';
import { loadMembers } from '../data/fields.js';
import { Message } from '../data/messages.js';
import { attempt, busy, confirmChange, failure, heading, momentButton, notice } from '../data/parts.js';
import { mayLeave } from '../data/unsaved.js';
import { authorOf, count, exactTime } from '../data/formatting.js';
import { schemaForForm } from '../constraints/schemas.js';
import { Action, isUnsettled } from '../shared/action.js';
import { button, clock, make, partOf, pause, replace, whenVisible, write } from '../shared/dom.js';
import { sourceOf } from '../shared/nodes.js';
import { valueList } from '../values/display.js';
import { isLongId, shortId, titleOf } from '../values/titles.js';
import { Editor } from './editor.js';
import { Timeline } from './timeline.js';
import { deleteWithUndo } from './deletion.js';

/** @import { Page } from '../data/address.js' */
/** @import { Stored } from '../data/api.js' */
/** @import { Schema } from '../constraints/schemas.js' */

const POLL = 2_000; // milliseconds

/**
 * @param {HTMLElement} root
 * @param {Page} page
 */
export function showDocument(root, page) {
  return new DocumentView(page).run(root);
}

class DocumentView {
  #page;
  #path;
  #timeline;
  #heading;
  #body = make('section', { class: 'panel' }, busy('Loading …'));
  #facts = make('p', { class: 'source' });
  #news = make('div', { class: 'news', role: 'status' });
  #edit = button('Edit', () => this.#startEditing(this.#shown), { class: 'main icon pen', hidden: true });
  #delete = button('Delete …', () => this.#deleteDocument(), { class: 'icon bin', hidden: true });
  #isDeleting = false;
  #deletion = new Action();

  /** Counts the reads, so that a slow one does not replace what a later one has shown. */
  #reads = 0;

  /** @type {Stored | undefined} */
  #shown;

  /** @type {Editor | undefined} */
  #editor;

  /** @type {Schema | undefined} */
  #schema;

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    this.#path = pathTo(page.collection, page.id);
    this.#heading = heading([page.collection, shortId(page.id)], page, momentButton(), this.#delete, this.#edit);
    this.#timeline = new Timeline(page, earlier => this.#useVersion(earlier));
  }

  /** @param {HTMLElement} root */
  async run(root) {
    const { collection, id, moment, signal } = this.#page;
    replace(root, this.#heading, this.#news, this.#body, this.#facts, this.#timeline.element);
    if (moment === undefined) {
      this.#schema = await schemaForForm(collection, signal);
    }

    if (isLongId(id)) {
      await loadMembers(this.#page).catch(asRefusal); // without other documents, the id stays the title
    }

    await attempt(this.#body, () => this.#load().catch(error => this.#offerEarlierState(error)));
    while (moment === undefined && !signal.aborted) {
      await pause(POLL, signal);
      await whenVisible();
      await this.#poll();
    }
  }

  /**
   * Throws the error again, unless it says that the document's content at that time is not stored.
   * @param {unknown} error
   */
  async #offerEarlierState(error) {
    const { before } = asRefusal(error).problem;
    if (before === undefined) {
      throw error;
    }

    const href = linkTo([this.#page.collection, this.#page.id], momentQuery({ moment: before }));
    replace(this.#body, notice(
      'The content at that time is not stored.',
      'The cluster was busy then, and has not kept every version.',
      make('a', { class: 'button', href }, 'Show the last stored state before it')));
    await this.#timeline.update(undefined);
  }

  async #poll() {
    try {
      await this.#load();
    } catch (error) {
      if (!isAbort(error)) {
        asRefusal(error); // the next poll tries again
      }
    }
  }

  async #load() {
    const read = ++this.#reads;
    const headers = this.#shown && { 'If-None-Match': `"${this.#shown.version}"` };
    const response = await find(`${this.#path}?${momentQuery(this.#page)}`, { signal: this.#page.signal, headers });
    if (response?.status === 304) {
      await this.#timeline.update(this.#shown?.version); // it may have failed before
      return;
    }

    const stored = response && await storedIn(response, this.#path);

    // The user may have opened the editor during any of the waits above, so nothing below waits before it shows.
    if (read !== this.#reads || this.#isDeleting) {
      return;
    }

    if (this.#editor) {
      this.#warnEditor(this.#editor, stored);
    } else if (response && stored) {
      this.#show(stored, response);
    } else {
      this.#showAbsence();
    }

    await this.#timeline.update(stored?.version);
  }

  /**
   * @param {Editor} editor
   * @param {Stored | undefined} stored
   */
  #warnEditor(editor, stored) {
    let warning = '';
    if (stored?.version !== editor.version && !editor.isSaving) {
      warning = stored
        ? 'Somebody has changed this document meanwhile. When you save, your changes are merged with theirs.'
        : 'Somebody has deleted this document meanwhile.';
    }

    write(this.#news, editor.hasConflict ? '' : warning);
  }

  #showAbsence() {
    this.#delete.hidden = true;
    if (this.#shown) {
      write(this.#news, 'This document has been deleted. What you see is its last state.');
    } else if (!this.#body.querySelector('.empty')) {
      const text = this.#page.moment === undefined ? 'There is no such document.' : 'There was no such document then.';
      replace(this.#body, make('div', { class: 'empty' }, make('h3', {}, text)));
      write(this.#facts, '');
    }
  }

  /**
   * @param {Stored} stored
   * @param {Response} response
   */
  #show(stored, response) {
    const { text, version, expires } = stored;
    write(this.#news, this.#shown ? `Changed at ${clock(new Date())}.` : '');
    this.#shown = stored;
    const { collection, id } = this.#page;
    const values = parse(text);
    const title = titleOf(collection, { id, document: values });
    write(partOf(this.#heading, 'h2'), title);
    const json = coloured(text.includes('\n') ? text : indent(text));
    replace(this.#body, make('div', { class: 'beside' },
      valueList(values),
      make('pre', { class: 'json', tabindex: 0, role: 'group', 'aria-label': 'Document' }, json)));

    const author = response.headers.get('Replica-Updated-By');
    const time = exactTime(response.headers.get('Last-Modified') ?? '');
    write(this.#facts, [
      title !== id && `Id ${id}.`,
      `Version ${version}, written on ${time}${author ? ` by ${authorOf(decodeURIComponent(author))}` : ''}.`,
      expires && `Expires on ${exactTime(expires)}.`,
      `${count.format(new Blob([text]).size)} bytes.`,
      sourceOf(response),
    ].filter(Boolean).join(' '));
    this.#edit.hidden = false;
    this.#delete.hidden = false;
  }

  /**
   * A document that exists keeps its expiry. That of the earlier version is not shown, and may have passed.
   * @param {Stored} earlier
   */
  #useVersion(earlier) {
    const { text } = earlier;
    if (this.#shown) {
      this.#startEditing(this.#shown, text);
    } else {
      this.#startEditing(hasExpired(earlier) ? { text } : earlier);
    }
  }

  /**
   * @param {Stored | undefined} original
   * @param {string} [draft]
   */
  #startEditing(original, draft) {
    if (!original || !mayLeave()) {
      return;
    }

    const close = async () => {
      this.#editor = undefined;
      this.#shown = undefined;
      write(this.#news, '');
      replace(this.#body, busy('Loading …'));
      await attempt(this.#body, () => this.#load());
      if (document.activeElement === document.body) {
        this.#edit.focus({ preventScroll: true });
      }
    };
    const { collection, id } = this.#page;
    this.#editor = new Editor({ target: () => ({ collection, id }), original, draft, saved: close, cancelled: close });
    this.#editor.useSchema(this.#schema);
    this.#edit.hidden = true;
    this.#delete.hidden = true;
    write(this.#news, '');
    replace(this.#body, this.#editor.element);
    this.#editor.focus();
  }

  async #deleteDocument() {
    const { collection } = this.#page;
    const stored = this.#shown; // as the user saw it before the question
    const title = partOf(this.#heading, 'h2').textContent;
    const words = { question: `Delete ${collection}/${title}?`, explanation: 'You can undo this right afterwards.' };
    if (!stored || !await confirmChange({ ...words, action: 'Delete', isGrave: true })) {
      return;
    }

    await this.#sendDeletion(stored);
  }

  /** @param {Stored} stored */
  async #sendDeletion(stored) {
    const { collection, signal } = this.#page;
    this.#setDeleting(true);
    try {
      await deleteWithUndo(this.#page, stored, this.#deletion);
      if (!signal.aborted) {
        location.hash = linkTo([collection]);
      }
    } catch (error) {
      this.#setDeleting(false);
      const refusal = asRefusal(error);
      const retry = () => {
        message.close();
        return this.#sendDeletion(stored);
      };
      const message = new Message(refusal.status === 412
        ? notice('Nothing was deleted.', 'Somebody has just changed this document. Look at it before you delete it.')
        : failure(refusal, isUnsettled(refusal.status) ? retry : undefined));
      await this.#poll();
    }
  }

  /** @param {boolean} isDeleting */
  #setDeleting(isDeleting) {
    this.#isDeleting = isDeleting;
    this.#edit.disabled = isDeleting;
    this.#delete.disabled = isDeleting;
    replace(this.#news, isDeleting && busy('Deleting …'));
  }
}
