// @ts-check
// The schema of a collection: shown, proposed, changed and removed.

import { linkTo } from '../data/address.js';
import { asRefusal, call, countDocuments, find, PageReader, pathTo } from '../data/api.js';
import { showFrame } from '../data/frame.js';
import { coloured, indent, parse } from '../data/json.js';
import { Message } from '../data/messages.js';
import { attempt, busy, confirmChange, notice } from '../data/parts.js';
import { documents } from '../data/formatting.js';
import { button, make, replace } from '../shared/dom.js';
import { versionOf } from '../shared/nodes.js';
import { SchemaDraft } from './draft.js';
import { outlineOf } from './outline.js';
import { proposeSchema } from './proposal.js';
import { schemaPath } from './schemas.js';

/** @import { Page } from '../data/address.js' */
/** @import { Item, Stored } from '../data/api.js' */

const SAMPLE_SIZE = 1_000;
const EMPTY_SCHEMA = '{"type":"object","required":[],"properties":{}}';

/**
 * @param {HTMLElement} root
 * @param {Page} page
 */
export function showSchema(root, page) {
  const view = new SchemaView(page);
  replace(showFrame(root, page).content, view.element);
  return view.load();
}

class SchemaView {
  #page;
  element = make('section', { class: 'panel rules' });

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
  }

  load() {
    replace(this.element, busy('Loading …'));
    return attempt(this.element, async () => {
      const response = await find(schemaPath(this.#page.collection), { signal: this.#page.signal });
      if (response) {
        await this.#show({ text: await response.text(), version: versionOf(response) });
      } else {
        this.#showAbsence();
      }
    });
  }

  #showAbsence() {
    replace(this.element, make('div', { class: 'empty' },
      make('h3', {}, `${this.#page.collection} has no schema.`),
      make('p', {}, 'A schema says which fields a document has. Documents with mistakes are then refused.'),
      make('p', { class: 'actions' },
        button('Propose a schema', () => this.#propose(undefined), { class: 'main' }),
        button('Write one', () => this.#edit({ text: EMPTY_SCHEMA })))));
  }

  /** @param {Stored} stored */
  async #show(stored) {
    const fit = make('div', { role: 'status' }, busy('Checking the documents …'));
    const json = coloured(indent(stored.text));
    replace(this.element,
      make('div', { class: 'bar' }, fit, make('div', { class: 'actions' },
        button('Remove …', () => this.#remove(stored), { class: 'icon bin' }),
        button('Propose anew', () => this.#propose(stored.version)),
        button('Edit', () => this.#edit(stored), { class: 'main icon pen' }))),
      make('div', { class: 'beside' },
        outlineOf(parse(stored.text)),
        make('pre', { class: 'json', tabindex: 0, role: 'group', 'aria-label': 'Schema' }, json)));

    await attempt(fit, async () => {
      const { collection, signal } = this.#page;
      const unfit = new URLSearchParams({ '.valid': 'false' });
      const { number, isExact } = await countDocuments(collection, unfit, signal);
      const text = `${isExact ? '' : 'At least '}${documents(number)} ${number === 1 ? 'does' : 'do'} not fit.`;
      replace(fit, number || !isExact
        ? make('p', {}, make('strong', {}, text), ' ', make('a', { href: linkTo([collection], unfit) }, 'Show them'))
        : make('strong', {}, 'All documents fit.'));
    });
  }

  /** @param {string | undefined} version of the schema that the proposal would replace */
  #propose(version) {
    return this.#withSample((sample, isAll) => {
      const text = JSON.stringify(proposeSchema(sample));
      const origin = `This is proposed from ${isAll ? '' : 'the first '}${documents(sample.length)}.`;
      return this.#openDraft({ text, version }, sample, `${origin} It is not saved yet.`).check();
    });
  }

  /** @param {Stored} original */
  #edit(original) {
    return this.#withSample(sample => this.#openDraft(original, sample));
  }

  /** @param {(sample: Item['document'][], isAll: boolean) => unknown} use */
  #withSample(use) {
    const { collection, signal } = this.#page;
    replace(this.element, busy('Reading the documents …'));
    return attempt(this.element, async () => {
      const reader = new PageReader(pathTo(collection), new URLSearchParams(), { signal }, JSON.parse);
      /** @type {{ items: Item[] }} */
      const { items } = await reader.read(SAMPLE_SIZE);
      await use(items.map(({ document }) => document), reader.isAtEnd);
    });
  }

  /**
   * @param {Stored} original
   * @param {Item['document'][]} sample
   * @param {string} [introduction]
   */
  #openDraft(original, sample, introduction) {
    const draft = new SchemaDraft(this.#page, original, sample, () => this.load());
    replace(this.element, introduction && make('p', { class: 'introduction' }, introduction), draft.element);
    draft.focus();
    return draft;
  }

  /** @param {Stored} stored */
  async #remove({ version }) {
    const { collection } = this.#page;
    const question = `Remove the schema of ${collection}?`;
    const explanation = 'The documents stay, and any new one is accepted. The schema cannot be brought back.';
    if (await confirmChange({ question, explanation, action: 'Remove', isGrave: true })) {
      replace(this.element, busy('Removing …'));
      await attempt(this.element, async () => {
        await removeSchema(collection, version);
        await this.load();
      });
    }
  }
}

/**
 * @param {string} collection
 * @param {string | undefined} version that the user has seen
 */
async function removeSchema(collection, version) {
  try {
    await call(schemaPath(collection), { method: 'DELETE', headers: { 'If-Match': `"${version}"` } });
    new Message().finish(`Removed the schema of ${collection}.`);
  } catch (error) {
    if (asRefusal(error).status !== 412) {
      throw error;
    }

    new Message(notice('Somebody has changed the schema meanwhile.', 'Nothing was removed. Look at the schema again.'));
  }
}
