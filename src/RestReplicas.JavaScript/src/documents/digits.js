import { jsonCopy, storableNumber } from '../arguments/json.js';
import { isRounded, rawNumber, reviveLongInteger, sourceOf } from '../shared/numbers.js';

/** @import { NumberCopier } from '../arguments/json.js' */
/** @import { Reviver } from '../shared/numbers.js' */

/** Matches every JSON text with a number that JavaScript rounds. */
const MAY_BE_ROUNDED = /[\s:,[-](?:[\d.]{16}|[\d.]+e[-+]?\d{3})/i;

/**
 * The content of a stored document for a program to change, and the digits that its numbers have lost. A number gets
 * its digits back, also if the program has moved or copied it. Where that would be a guess, the update is refused.
 */
export class StoredDigits {
  /**
   * The texts of the numbers, by the object or array that has them, and by their names or indexes.
   * @type {WeakMap<object, Map<string, string>>}
   */
  #textsByHolder = new WeakMap();

  /**
   * The texts of the document's numbers, by their values and by the keys of keyOf. A text is undefined if it is not
   * rounded.
   * @type {Map<string, Set<string | undefined>>}
   */
  #textsByValue = new Map();

  /**
   * The elements that each array had. An index identifies a number only while the array begins with these.
   * @type {WeakMap<object, unknown[]>}
   */
  #storedElements = new WeakMap();

  /** @type {WeakMap<object, boolean>} */
  #keepsIndexes = new WeakMap();

  /**
   * @param {string} text JSON
   * @param {(parsed: any) => Record<string, unknown>} contentOf finds the document in that JSON
   */
  constructor(text, contentOf) {
    const reviver = MAY_BE_ROUNDED.test(text) ? recordingInto(this.#textsByHolder) : undefined;
    this.draft = contentOf(JSON.parse(text, reviver));

    /** The stored content, as JSON.stringify writes it with all digits. */
    this.stored = jsonCopy(this.draft, 'The document', { copyNumber: (...place) => this.#note(...place) });
  }

  /**
   * Returns a copy that JSON.stringify writes with all digits.
   * @param {unknown} value the draft, or what the program has made of it
   */
  exactCopy(value) {
    return jsonCopy(value, 'The updated document', { copyNumber: (...place) => this.#restore(...place) });
  }

  /** @type {NumberCopier} */
  #note(number, holder, path) {
    const text = this.#textAt(number, holder, path);
    if (text !== undefined && Array.isArray(holder) && !this.#storedElements.has(holder)) {
      this.#storedElements.set(holder, [...holder]);
    }

    if (text !== undefined) {
      for (const key of [String(number), keyOf(number, path)]) {
        const texts = this.#textsByValue.get(key) ?? new Set();
        this.#textsByValue.set(key, texts.add(isRounded(text) ? text : undefined));
      }
    }

    return withDigits(number, text);
  }

  /** @type {NumberCopier} */
  #restore(number, holder, path) {
    const mayHaveMoved = Array.isArray(holder) && !this.#hasStoredIndexes(holder);
    const own = mayHaveMoved ? undefined : this.#textAt(number, holder, path);
    return withDigits(number, own ?? this.#findCopied(number, path));
  }

  /** @param {unknown[]} array */
  #hasStoredIndexes(array) {
    const isUnmoved = (/** @type {unknown} */ element, /** @type {number} */ index) => array[index] === element;
    const keeps = this.#keepsIndexes.get(array) ?? this.#storedElements.get(array)?.every(isUnmoved) ?? false;
    this.#keepsIndexes.set(array, keeps);
    return keeps;
  }

  /**
   * Returns the text of a number that is still where it was stored.
   * @param {number | bigint} number
   * @param {object | undefined} holder
   * @param {(string | number)[]} path
   */
  #textAt(number, holder, path) {
    const text = holder && this.#textsByHolder.get(holder)?.get(String(path.at(-1)));
    return Number(text) === number ? text : undefined;
  }

  /**
   * Returns the text of the stored number that has come to another place; undefined for a number of the program's.
   * @param {number | bigint} number
   * @param {(string | number)[]} path
   */
  #findCopied(number, path) {
    if (typeof number === 'bigint' || this.#textsByValue.size === 0) {
      return undefined;
    }

    const ofField = this.#textsByValue.get(keyOf(number, path));
    const texts = ofField ?? this.#textsByValue.get(String(number)) ?? new Set();

    // Other digits do not change the program's own fraction, but its own integer would no longer be one.
    const isInPlace = ofField !== undefined && path.every(step => typeof step === 'string');
    const mayBeOwnInteger = Number.isInteger(number) && !isInPlace && [...texts].some(text => text !== undefined);
    if (texts.size > 1 || mayBeOwnInteger) {
      throw new TypeError(
        `JavaScript has rounded a number of the document to ${number}, and cannot tell whether it is the one `
        + `at '${path.join('.')}'. Nothing was written. Use patch() for this change, with a JSON Patch.`);
    }

    return [...texts][0];
  }
}

/**
 * @param {WeakMap<object, Map<string, string>>} textsByHolder
 * @returns {Reviver}
 */
function recordingInto(textsByHolder) {
  return function record(name, value, context) {
    if (typeof value === 'number') {
      const texts = textsByHolder.get(this) ?? new Map();
      textsByHolder.set(this, texts.set(name, sourceOf(context)));
    }

    return reviveLongInteger.call(this, name, value, context);
  };
}

/**
 * @param {number | bigint} number
 * @param {string | undefined} text
 */
function withDigits(number, text) {
  return text !== undefined && isRounded(text) ? rawNumber(text) : storableNumber(number);
}

/**
 * Returns a number together with the names on its path, without the indexes.
 * @param {number | bigint} number
 * @param {(string | number)[]} path
 */
function keyOf(number, path) {
  return `${number} ${JSON.stringify(path.filter(step => typeof step === 'string'))}`;
}
