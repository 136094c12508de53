// @ts-check
// Merges two changes of one document. It works on the JSON's text, so that numbers keep their digits.

import { compact } from '../data/json.js';
import { readSpan } from '../data/spans.js';
import { canonicalNumber, isJsonNumber } from '../values/numbers.js';

/** @import { Span } from '../data/spans.js' */

/**
 * @typedef {object} Value
 * @property {string} json empty if the value is missing
 * @property {string} canonical the same for equal values, however another program has written them
 * @property {Map<string, Value>} children
 */

/**
 * @template Side
 * @typedef {{ base: Side, mine: Side, theirs: Side }} Sides
 */

/** @typedef {(string | number)[]} Path names of fields, and positions in arrays */
/** @typedef {Sides<Value> & { path: Path }} Conflict */

const ID_NAME = /(id|sku|ean|number|no|nr|product|article|item)$/i;

/** @type {Value} */
const MISSING = { json: '', canonical: '', children: new Map() };

/**
 * @param {Value} one
 * @param {Value} other
 */
export const areEqual = (one, other) => one.canonical === other.canonical;

/** @param {Value} value */
const isObject = ({ json }) => json.startsWith('{');

/** @param {Value} value */
const hasLines = ({ json, children }) => json.startsWith('[') && [...children.values()].every(isObject);

export class Merge {
  /**
   * The values that both sides have changed. Equal changes count, too: two sales must lower a stock twice.
   * @type {Conflict[]}
   */
  conflicts = [];

  /**
   * The values that only the other side has changed.
   * @type {Path[]}
   */
  taken = [];

  #choices;

  /**
   * @param {Sides<string>} documents valid JSON
   * @param {('mine' | 'theirs')[]} [choices] the side that wins each conflict, in their order
   */
  constructor({ base, mine, theirs }, choices = []) {
    this.#choices = choices;
    this.json = compact(this.#merge({ base: valueOf(base), mine: valueOf(mine), theirs: valueOf(theirs) }, []));
  }

  /**
   * @param {Sides<Value>} sides
   * @param {Path} path
   * @returns {string}
   */
  #merge(sides, path) {
    const { base, mine, theirs } = sides;
    if (Object.values(sides).every(isObject)) {
      const fields = childrenOf(sides).map(({ name, child }) => [name, this.#merge(child, [...path, name])]);
      return `{${fields.filter(([, json]) => json).map(([name, json]) => `${JSON.stringify(name)}:${json}`)}}`;
    }

    if (areEqual(base, theirs)) {
      return mine.json === base.json ? theirs.json : mine.json;
    }

    if (areEqual(base, mine)) {
      this.taken.push(path);
      return theirs.json;
    }

    if (Object.values(sides).every(hasLines) && areAligned(sides)) {
      const lines = childrenOf(sides).map(({ child }, index) => this.#merge(child, [...path, index]));
      return `[${lines.filter(Boolean)}]`;
    }

    const winner = this.#choices[this.conflicts.length] ?? 'theirs';
    this.conflicts.push({ ...sides, path });
    return sides[winner].json;
  }
}

/**
 * Whether arrays can be merged by position: each line that both sides have changed is still the same line, and no
 * line was added by both.
 * @param {Sides<Value>} arrays
 */
function areAligned(arrays) {
  const lines = childrenOf(arrays).map(({ child }) => child);
  const linesByKey = Map.groupBy(lines, ({ base }) => keyOf(base));
  const addedByMe = new Set(lines.map(({ mine }) => keyOf(mine)).filter(key => key && !linesByKey.has(key)));
  if (lines.some(({ theirs }) => addedByMe.has(keyOf(theirs)))) {
    return false;
  }

  return lines.every(({ base, mine, theirs }) => {
    const key = keyOf(base);
    const isIdentified = key !== '' && linesByKey.get(key)?.length === 1;
    return areEqual(base, mine) || areEqual(base, theirs)
      || (isIdentified && key === keyOf(mine) && key === keyOf(theirs));
  });
}

/**
 * Returns what identifies a line: all its strings, objects and ids. Any of them may name the article.
 * @param {Value} line
 */
function keyOf({ children }) {
  return [...children]
    .filter(([name, { json }]) => ID_NAME.test(name) || /^["{]/.test(json))
    .map(([name, { canonical }]) => `${name}:${canonical}`)
    .sort()
    .join();
}

/** @param {Sides<Value>} sides */
function childrenOf({ base, mine, theirs }) {
  const names = new Set([theirs, mine, base].flatMap(({ children }) => [...children.keys()]));
  return [...names].map(name => {
    /** @param {Value} parent */
    const childOf = parent => parent.children.get(name) ?? MISSING;
    return { name, child: { base: childOf(base), mine: childOf(mine), theirs: childOf(theirs) } };
  });
}

/**
 * @param {string} text
 * @param {Span} [span]
 * @returns {Value}
 */
function valueOf(text, span = readSpan(text)) {
  const json = text.slice(span.start, span.end);
  const children = new Map([...span.children].map(([name, child]) => [name, valueOf(text, child)]));
  return { json, children, canonical: canonicalOf(json, children) };
}

/**
 * @param {string} json
 * @param {Map<string, Value>} children
 */
function canonicalOf(json, children) {
  if (children.size) {
    const parts = [...children].map(([name, { canonical }]) => `${JSON.stringify(name)}:${canonical}`);
    return `${json[0]}${parts.sort()}${json.at(-1)}`;
  }

  return isJsonNumber(json) ? canonicalNumber(json) : JSON.stringify(JSON.parse(json));
}
