// @ts-check
// What the editor shows if somebody else has written the document first. Saving again never decides a conflict.

import { coloured, indent, parse } from '../data/json.js';
import { shorten } from '../data/formatting.js';
import { button, make, replace } from '../shared/dom.js';
import { describeValue } from '../values/display.js';
import { areEqual, Merge } from './merge.js';

/** @import { Stored } from '../data/api.js' */
/** @import { Conflict, Path, Value } from './merge.js' */

const MAX_VALUE_LENGTH = 5_000;

const SAME_CHANGE = 'You both made the same change. If both should count, as two sales do, correct your value below.';
const MAYBE_OWN = 'Your earlier save got no response, so the stored change may be your own. See the history below.';

/**
 * Returns a path as people read it: lines 2 price.
 * @param {Path} path
 */
export const describePath = path => path.map(step => typeof step === 'number' ? step + 1 : step).join(' ');

/** Lets the user choose a side for each field that both have changed. The editor's form requires these choices. */
export class ConflictChooser {
  #base;
  #list = make('div');

  /**
   * @param {Stored} base from which the user began
   * @param {Stored} stored
   * @param {boolean} mayBeOwn whether an earlier save may have been stored
   */
  constructor(base, stored, mayBeOwn) {
    this.#base = base;
    this.stored = stored;
    this.element = make('div', { class: 'conflict', role: 'alert', tabindex: -1 },
      make('h3', {}, 'Somebody has changed the same fields meanwhile.'),
      make('p', {}, 'Choose the values to keep, and save again. All other changes are merged.'),
      mayBeOwn && make('p', {}, MAYBE_OWN),
      this.#list);
  }

  /** @param {string} mine the user's document */
  show(mine) {
    const { conflicts } = this.merge(mine);
    replace(this.#list, conflicts.map(choiceFor));
  }

  /** @param {string} mine as it was last shown */
  merge(mine) {
    const chosen = [...this.#list.querySelectorAll('input')].filter(radio => radio.checked);
    const choices = chosen.map(({ value }) => value === 'mine' ? 'mine' : 'theirs');
    return new Merge({ base: this.#base.text, mine, theirs: this.stored.text }, choices);
  }
}

/**
 * @param {Conflict} conflict
 * @param {number} index
 */
function choiceFor({ path, base, mine, theirs }, index) {
  const isSame = areEqual(mine, theirs);
  const looksAlike = !isSame && describe(mine) === describe(theirs); // such as 12 and "12"

  /**
   * @param {'mine' | 'theirs'} side
   * @param {string} label
   * @param {Value} value
   */
  const option = (side, label, value) => make('label', { class: 'check' },
    make('input', { type: 'radio', name: `conflict-${index}`, value: side, required: true }),
    `${label}: `,
    make('strong', {}, looksAlike ? value.json : describe(value)));

  const options = isSame
    ? [make('p', {}, SAME_CHANGE), option('theirs', 'Count it once', theirs)]
    : [option('mine', 'Yours', mine), option('theirs', 'Stored', theirs)];
  const legend = make('legend', {}, make('strong', {}, describePath(path)), ` was ${describe(base)}`);
  return make('fieldset', {}, legend, options);
}

/** @param {Value} value */
function describe({ json }) {
  return json ? shorten(describeValue(parse(json)), MAX_VALUE_LENGTH) || '(empty)' : '(missing)';
}

/**
 * Says that there is nothing to merge with: the document was deleted, or a new one has an id that is taken.
 * @param {Stored | undefined} stored
 * @param {() => unknown} saveAnyway
 */
export function clashNotice(stored, saveAnyway) {
  const attributes = { class: 'conflict', role: 'alert' };
  if (!stored) {
    return make('div', attributes,
      make('h3', {}, 'Somebody has deleted this document meanwhile.'),
      make('p', {}, 'Nothing was saved.'),
      make('div', { class: 'actions' }, button('Create it again', saveAnyway)));
  }

  return make('div', attributes,
    make('h3', {}, 'There is a document of that id already.'),
    make('p', {}, 'Nothing was saved. Choose another id, or replace this document:'),
    make('pre', { class: 'json', tabindex: 0 }, coloured(indent(stored.text))),
    make('div', { class: 'actions' }, button('Replace it', saveAnyway)));
}
