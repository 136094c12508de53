// @ts-check
// Finds the name or number by which people know a document, if its id is too long for that.

import { isDay } from '../data/days.js';
import { isNumber, sampleOf } from '../data/fields.js';
import { shorten, textOf } from '../data/formatting.js';

const GENERATED_FORMS = [
  /[\dA-Fa-f]{8}(-[\dA-Fa-f]{4}){3}-[\dA-Fa-f]{12}/, // UUIDs, as the nodes make them
  /[\dA-Za-z]{20,}/, // the .NET client, import, and many other generators
  /[\da-f]{24}-\d+/, // import, for a record that occurs again
  /[\da-f]{11}(-\d{1,10}){3}/, // the JavaScript client
];

export const GENERATED_ID = new RegExp(`^(${GENERATED_FORMS.map(form => form.source).join('|')})$`);

export const SHORT_ID_LENGTH = 6;

const LONG_ID_LENGTH = 20;
const MAX_TITLE = 80;

/** The names of fields that make a title, the best first. */
const TITLE_NAMES = [
  /^(name|title|subject|label|number|no|nr)$/i,
  /(name|title|number|nummer|sku|reference)$|^(id|code|e-?mail)$/i,
];

/**
 * The chosen field of each collection. It stays the same whatever the filters select later.
 * @type {Map<string, string | undefined>}
 */
const titleFields = new Map();

/** @param {string} id */
export const isLongId = id => id.length >= LONG_ID_LENGTH;

/** @param {unknown} value */
export const isGeneratedId = value => typeof value === 'string' && GENERATED_ID.test(value) && /\d/.test(value);

/**
 * Returns the end of a generated id, because many generators begin with the time.
 * @param {string} id
 */
export const shortId = id => isGeneratedId(id) ? `…${id.slice(-SHORT_ID_LENGTH)}` : id;

/** @param {unknown} value */
function canBeTitle(value) {
  return typeof value === 'string' ? value.trim() !== '' && !isGeneratedId(value) : isNumber(value);
}

/**
 * Returns the name of the field that tells the objects apart best.
 * @param {Record<string, unknown>[]} objects
 * @param {RegExp[]} [patterns] of preferred names
 */
export function titleFieldIn(objects, patterns = TITLE_NAMES) {
  /** @param {string} name */
  const titlesIn = name => objects.map(object => object[name]).filter(canBeTitle);
  /** @param {string} name */
  const hasDistinctStrings = name => {
    const strings = titlesIn(name).filter(value => typeof value === 'string' && !isDay(value));
    return new Set(strings).size === objects.length;
  };

  const names = [...new Set(objects.flatMap(Object.keys))].filter(name => titlesIn(name).length > objects.length / 2);
  const preferred = patterns.flatMap(pattern => names.filter(name => pattern.test(name)));
  return preferred.at(0) ?? names.find(hasDistinctStrings);
}

/**
 * Returns the name of the field that stands for the ids of a collection; undefined if they stand for themselves.
 * @param {string} collection
 */
export function titleFieldOf(collection) {
  const sample = sampleOf(collection);
  if (titleFields.get(collection) === undefined && sample.filter(({ id }) => isLongId(id)).length > sample.length / 2) {
    const ownNumber = new RegExp(`^${collection.replace(/s$/, '')}[ _-]?(number|no|nr|id)?$`, 'i'); // orderNo in orders
    titleFields.set(collection, titleFieldIn(sample.map(({ document }) => document), [ownNumber, ...TITLE_NAMES]));
  }

  return titleFields.get(collection);
}

/**
 * @param {string} collection
 * @param {{ id: string, document: Record<string, unknown> }} item
 */
export function titleOf(collection, { id, document }) {
  const field = titleFieldOf(collection);
  return field !== undefined && canBeTitle(document[field]) ? shorten(textOf(document[field]), MAX_TITLE) : shortId(id);
}
