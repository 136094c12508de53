// @ts-check
// Finds the documents that existed at the selected time and are missing today, and restores them.

import { linkWith, momentQuery } from '../data/address.js';
import { asRefusal, PageReader, pathTo } from '../data/api.js';
import { attempt, busy, confirmChange, documentLink, failure } from '../data/parts.js';
import { describeSelection } from '../data/query.js';
import { selectionOf } from '../data/where.js';
import { count, documents, documentsAre } from '../data/formatting.js';
import { button, make, replace } from '../shared/dom.js';
import { addConflicts, changeAll, conflictNotice } from './bulk.js';

/** @import { Result } from './bulk.js' */
/** @import { Page } from '../data/address.js' */
/** @import { Item } from '../data/api.js' */
/** @import { Conflicts } from './bulk.js' */
/** @import { DocumentTable } from './table.js' */

/** @typedef {Conflicts & { restorable: string[], isComplete: boolean }} Preview */

const MAX_COUNTED = 1_000;
const MAX_NAMED = 12;

/** More ids may not fit into a URL. */
const MAX_FILTERED = 50;

const MAY_ONLY_READ = 'To see which documents are missing today, and to restore them, you need a key that may write.';

/** @param {Preview} preview */
const canRestore = ({ restorable, isComplete }) => restorable.length > 0 || !isComplete;

export class MissingDocuments {
  #page;
  #table;
  #outcome = make('div');
  #comparison = make('div', {}, busy('Comparing with today …'));
  element = make('section', { class: 'panel missing', role: 'status', hidden: true }, this.#outcome, this.#comparison);

  /**
   * @param {Page} page
   * @param {DocumentTable} table whose rows are marked
   */
  constructor(page, table) {
    this.#page = page;
    this.#table = table;
  }

  async compare() {
    this.element.hidden = !this.#table.items.length;
    if (this.element.hidden) {
      return;
    }

    await attempt(this.#comparison, async () => {
      try {
        await this.#compareNow();
      } catch (error) {
        if (asRefusal(error).status !== 403) {
          throw error;
        }

        replace(this.#comparison, make('p', { class: 'quiet' }, MAY_ONLY_READ));
      }
    });
  }

  async #compareNow() {
    const preview = await this.#preview(selectionOf(this.#page.query));
    const isAllNamed = preview.isComplete && preview.conflicts === preview.conflicting.length;
    const shownIds = this.#table.items.map(({ id }) => id);
    await this.#show(preview);
    this.#mark(isAllNamed ? preview : await this.#preview(this.#queryFor(shownIds)));
    return preview;
  }

  /** @param {string[]} ids */
  #queryFor(ids) {
    return new URLSearchParams([...momentQuery(this.#page), ['.id[in]', ids.join(',')]]);
  }

  /**
   * @param {URLSearchParams} selection
   * @returns {Promise<Preview>}
   */
  async #preview(selection) {
    const { collection, signal } = this.#page;
    const query = new URLSearchParams([...selection, ['preview', 'true']]);
    const reader = new PageReader(pathTo(collection, '_restore'), query, { method: 'POST', signal }, JSON.parse);
    /** @type {Preview} */
    const preview = { restorable: [], conflicts: 0, conflicting: [], isComplete: false };
    while (reader.mayContinue && preview.restorable.length < MAX_COUNTED) {
      /** @type {Conflicts & { items: Item[] }} */
      const page = await reader.read(MAX_COUNTED);
      preview.restorable.push(...page.items.map(({ id }) => id));
      addConflicts(preview, page);
    }

    return { ...preview, isComplete: reader.isAtEnd };
  }

  /** @param {Preview} preview */
  #mark({ restorable, conflicting }) {
    const marks = new Map(restorable.map(id => [id, 'missing']));
    conflicting.forEach(({ id }) => marks.set(id, 'missing, conflict'));
    this.#table.mark(marks);
  }

  /** @param {Preview} preview */
  async #show(preview) {
    const { collection, moment = '' } = this.#page;
    const { restorable, conflicts, conflicting, isComplete } = preview;
    const number = restorable.length + conflicts;
    if (!number && isComplete) {
      replace(this.#comparison, make('p', {}, 'None of these documents is missing today.'));
      return;
    }

    const obstacle = await conflictNotice(collection, moment, preview);
    const ids = [...restorable, ...conflicting.map(({ id }) => id)].sort();
    const links = ids.slice(0, MAX_NAMED).map(id => make('li', {}, documentLink(collection, id, this.#page)));
    const onlyThese = isComplete && number <= MAX_FILTERED && linkWith(this.#page, this.#queryFor(ids));
    const label = isComplete ? `Restore ${documents(restorable.length)} …` : 'Restore all that are missing …';
    const restore = button(label, () => this.#compareAndRestore(), { class: 'main', 'data-key': 'restore' });
    replace(this.#comparison,
      make('div', { class: 'bar' },
        make('h3', {}, `${isComplete ? '' : 'At least '}${documentsAre(number)} missing today.`),
        make('div', { class: 'actions' },
          onlyThese && make('a', { class: 'button', href: onlyThese }, 'Show only these'),
          canRestore(preview) && restore)),
      make('ul', { class: 'ids', 'aria-label': 'Missing today' },
        links,
        number > MAX_NAMED && make('li', { class: 'quiet' }, `and ${count.format(number - MAX_NAMED)} more`)),
      obstacle);
  }

  /** Compares again before it asks, because more documents may have been deleted since the page was opened. */
  #compareAndRestore() {
    return attempt(this.#comparison, async () => {
      const preview = await this.#compareNow();
      if (canRestore(preview)) {
        await this.#restore(preview);
      }
    });
  }

  /** @param {Preview} preview */
  async #restore({ restorable, conflicts, isComplete }) {
    const { collection, query } = this.#page;
    const filters = describeSelection(query);
    const explanation = [
      `The missing documents of ${collection}${filters && ` in which ${filters}`} come back as they were then.`,
      'Documents that exist today stay as they are.',
      conflicts > 0 && `${documentsAre(conflicts)} left out because of a conflict.`,
    ].filter(Boolean).join(' ');
    const question = `Restore ${isComplete ? '' : 'at least '}${documents(restorable.length)}?`;
    if (!await confirmChange({ question, explanation, action: 'Restore' })) {
      return;
    }

    await this.#report(await changeAll(
      'restored', collection, selectionOf(query), progress => replace(this.#comparison, progress)));
  }

  /** @param {Result} result */
  async #report({ number, refusal, resume }) {
    const retry = resume && (async () => this.#report(await resume()));
    const success = make('p', { class: 'success' }, `${documentsAre(number)} back. Newer documents were kept.`);
    replace(this.#outcome, (number > 0 || !refusal) && success, refusal && failure(refusal, retry));
    replace(this.#comparison, busy('Comparing with today …'));
    await this.compare();
  }
}
