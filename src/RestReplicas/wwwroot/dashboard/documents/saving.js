// @ts-check
// Stores an edited document. If somebody else has changed other fields meanwhile, both changes are kept.

import { asRefusal, call, find, JSON_BODY, pathTo, Refusal, storedIn } from '../data/api.js';
import { indent } from '../data/json.js';
import { isJson } from '../data/spans.js';
import { Merge } from './merge.js';
import { withSpellingOf } from './spelling.js';

/** @import { Stored } from '../data/api.js' */
/** @import { Action } from '../shared/action.js' */
/** @import { Path } from './merge.js' */

/** @typedef {{ collection: string, id: string }} Target where a document is stored */
/** @typedef {{ id: string, taken: Path[] }} Saved taken: the changes of others that were merged */
/** @typedef {{ stored: Stored | undefined }} Contested the user has to decide; nothing was saved */

const MAX_ATTEMPTS = 10;

const TOO_BUSY = { title: 'Others are changing this document all the time.', detail: 'Nothing was saved. Save again.' };

/**
 * @param {Target} target
 * @param {Stored} base from which the user began
 * @param {string} text
 * @param {{ action: Action, doubtful: string[] }} earlier doubtful: the texts of saves whose outcome is unknown
 * @returns {Promise<Saved | Contested>}
 */
export async function saveDocument(target, base, text, { action, doubtful }) {
  let next = { ...base, text };
  /** @type {Path[]} */
  let taken = [];
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (await write(target, next, action)) {
      return { id: target.id, taken };
    }

    const stored = await readLatest(target);
    if (stored && doubtful.includes(stored.text)) { // the user's own earlier save
      next = { ...stored, text };
      continue;
    }

    if (!stored || !base.version) {
      return { stored };
    }

    const merge = new Merge({ base: base.text, mine: text, theirs: stored.text });
    if (merge.conflicts.length) {
      return { stored };
    }

    next = { ...stored, text: formatLike(stored, merge.json) };
    taken = merge.taken;
  }

  throw new Refusal(409, TOO_BUSY);
}

/**
 * @param {Stored} stored
 * @param {string} json without line breaks
 */
export const formatLike = (stored, json) => withSpellingOf(stored.text, indent(json));

/**
 * Returns false if the stored version is another one.
 * @param {Target} target
 * @param {Stored} document with the version that it replaces
 * @param {Action} action
 */
async function write({ collection, id }, { text, version, expires }, action) {
  /** @type {Record<string, string>} */
  const condition = version ? { 'If-Match': `"${version}"` } : { 'If-None-Match': '*' };
  const path = `${pathTo(collection, id)}?${new URLSearchParams(expires ? { expires } : {})}`;
  try {
    await call(path, { method: 'PUT', headers: { ...JSON_BODY, ...condition }, body: text, action });
    return true;
  } catch (error) {
    if (asRefusal(error).status === 412 && isJson(text)) {
      return false;
    }

    throw error;
  }
}

/** @param {Target} target */
async function readLatest({ collection, id }) {
  const path = pathTo(collection, id);
  const response = await find(`${path}?consistency=linearizable`);
  return response && storedIn(response, path);
}
