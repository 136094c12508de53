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

/**
 * A save whose outcome is unknown.
 * @typedef {{ sent: string, mine: string }} Doubt sent: with the changes of others; mine: as the user had it
 */

const MAX_ATTEMPTS = 10;

const TOO_BUSY = { title: 'Others are changing this document all the time.', detail: 'Nothing was saved. Save again.' };

/**
 * @param {Target} target
 * @param {Stored} base from which the user began
 * @param {string} text
 * @param {{ action: Action, doubtful: Doubt[] }} earlier the saves so far; this one is added if it is in doubt
 * @returns {Promise<Saved | Contested>}
 */
export async function saveDocument(target, base, text, { action, doubtful }) {
  let next = { ...base, text };
  /** @type {Path[]} */
  let taken = [];
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const doubt = { sent: next.text, mine: text };
    const isStored = await write(target, next, action).catch(error => {
      if ([502, 504].includes(asRefusal(error).status)) {
        doubtful.push(doubt);
      }

      throw error;
    });
    if (isStored) {
      return { id: target.id, taken };
    }

    const stored = await readLatest(target);
    const own = doubtful.findLast(({ sent }) => sent === stored?.text);
    if (!stored || !(base.version || own)) {
      return { stored };
    }

    if (own && own.sent === own.mine) {
      next = { ...stored, text };
      continue;
    }

    const merge = new Merge({ base: own?.mine ?? base.text, mine: text, theirs: stored.text });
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
