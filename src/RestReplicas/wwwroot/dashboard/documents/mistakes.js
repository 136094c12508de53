// @ts-check
// Finds the members for which a schema or a unique index has refused a document.

import { nameOf, namesOf } from '../data/fields.js';
import { linkInNewTab } from '../data/parts.js';
import { pathsOfIndex } from '../constraints/indexing.js';
import { namesInPointer } from '../constraints/schemas.js';
import { make } from '../shared/dom.js';
import { describePath } from './conflict.js';

/** @import { Problem } from '../data/api.js' */

/**
 * @typedef {object} Mistake
 * @property {string[]} names that lead to the member; none if it is about the whole document
 * @property {() => HTMLElement} explain
 */

/**
 * Returns no mistakes for other problems.
 * @param {Problem} problem
 * @param {string} collection
 * @returns {Promise<Mistake[]>}
 */
export async function mistakesIn({ type, errors = [], index, holder }, collection) {
  if (type === 'schema-violation') {
    return errors.map(({ pointer, detail }) => ({
      names: [...namesInPointer(pointer), ...missingMember(detail)],
      explain: () => make('span', {}, detail),
    }));
  }

  if (type !== 'not-unique' || !index) {
    return [];
  }

  const paths = await pathsOfIndex(collection, index);
  const fields = nameOf(paths.join(' and '));
  const rule = paths.length > 1 ? `The combination of ${fields} must be unique.` : 'This must be unique.';
  const explain = () => make('span', {}, rule,
    holder && [' The document ', linkInNewTab(collection, holder), ' has it.']);
  const members = paths.length ? paths.map(path => namesOf(path.split('[]')[0])) : [[]];
  return members.map(names => ({ names, explain }));
}

/**
 * Names the place of a mistake as the form does, which counts rows from 1.
 * @param {{ names: string[] }} mistake
 */
export function placeOf({ names }) {
  return describePath(names.map((name, index) => index > 0 && /^\d{1,3}$/.test(name) ? Number(name) : name));
}

/**
 * The pointer of a missing member leads to its object, so only the text names the member.
 * @param {string} detail
 */
function missingMember(detail) {
  return /^The (?:field|member) "(.*?)" is required/s.exec(detail)?.slice(1) ?? [];
}
