// @ts-check
// Counts the stored documents that would not fit a schema.

import { PageReader, pathTo } from '../data/api.js';
import { linkInNewTab } from '../data/parts.js';
import { count, documents } from '../data/words.js';
import { make } from '../shared/dom.js';
import { validatorFor } from './validator.js';

/** @import { Item } from '../data/api.js' */
/** @import { Schema } from './schemas.js' */
/** @import { Fits } from './validator.js' */

/**
 * @typedef {object} Misfits
 * @property {number} checked
 * @property {number} number
 * @property {{ id: string, reason: string }[]} examples
 * @property {boolean} isComplete whether all documents were checked
 */

const PAGE_SIZE = 1_000;
const MAX_CHECKED = 500_000;
const MAX_EXAMPLES = 8;

export class MalformedSchema extends Error {}

/**
 * @param {string} collection
 * @param {Schema} schema
 * @param {AbortSignal} signal
 * @param {(misfits: Misfits) => void} showProgress
 */
export async function findMisfits(collection, schema, signal, showProgress) {
  const reader = new PageReader(pathTo(collection), new URLSearchParams(), { signal }, JSON.parse);
  const fits = validatorFor(schema);
  /** @type {Misfits} */
  const misfits = { checked: 0, number: 0, examples: [], isComplete: false };
  while (!reader.isAtEnd && misfits.checked < MAX_CHECKED) {
    showProgress(misfits);
    /** @type {{ items: Item[] }} */
    const { items } = await reader.read(PAGE_SIZE);
    try {
      const unfit = items.filter(({ document }) => !fits(schema, document));
      const examples = unfit.slice(0, MAX_EXAMPLES - misfits.examples.length);
      misfits.examples.push(...examples.map(({ id, document }) => ({ id, reason: reasonFor(schema, document, fits) })));
      misfits.number += unfit.length;
      misfits.checked += items.length;
    } catch (cause) {
      throw new MalformedSchema('The schema is malformed.', { cause });
    }
  }

  return { ...misfits, isComplete: reader.isAtEnd };
}

/**
 * Names the first member that is missing or does not fit.
 * @param {Schema} schema
 * @param {Record<string, unknown>} document
 * @param {Fits} fits
 */
function reasonFor({ required = [], properties = {} }, document, fits) {
  const missing = [...required].find(name => !Object.hasOwn(document, name));
  if (missing !== undefined) {
    return `${missing} is missing`;
  }

  const unfit = Object.keys(document)
    .find(name => Object.hasOwn(properties, name) && !fits(properties[name], document[name]));
  return unfit === undefined ? 'breaks another rule' : `${unfit} does not fit`;
}

/** @param {Misfits} misfits */
export function verdictOn({ checked, number, isComplete }) {
  const which = isComplete ? documents(checked) : `the first ${documents(checked)}`;
  return `${number ? count.format(number) : 'None'} of ${which} would ${number ? 'not fit' : 'be refused'}.`;
}

/**
 * @param {string} collection
 * @param {Misfits} misfits
 */
export function misfitReport(collection, misfits) {
  const { number, examples } = misfits;
  const lines = examples.map(({ id, reason }) => make('li', {}, linkInNewTab(collection, id), `: ${reason}`));
  return make('div', { class: number ? 'warning' : 'success' },
    make('h3', {}, verdictOn(misfits)),
    make('ul', {}, lines, number > lines.length && make('li', {}, `And ${count.format(number - lines.length)} more.`)));
}
