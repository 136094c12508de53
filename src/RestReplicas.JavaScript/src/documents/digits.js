import { jsonCopy, storableNumber } from '../arguments/json.js';
import { isRounded, rawNumber, reviveLongInteger, sourceOf } from '../shared/numbers.js';

/** @import { NumberCopier } from '../arguments/json.js' */
/** @import { Reviver } from '../shared/numbers.js' */

/** Matches every JSON text with a number that JavaScript rounds. */
const MAY_BE_ROUNDED = /[\s:,[-](?:[\d.]{16}|[\d.]+e[-+]?\d{3})/i;

/** No program types a number of so many digits, so such a number is a copy of the stored one. */
const COPIED_DIGITS = 15;

/**
 * The content of a stored document for a program to change, and the digits that its numbers have lost. A number gets
 * its digits back, also if the program has moved or copied it.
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
    return withDigits(number, this.#textAt(number, holder, path) ?? this.#findCopied(number, path));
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

    const ofAnyField = significantDigits(number) >= COPIED_DIGITS ? this.#textsByValue.get(String(number)) : undefined;
    const texts = this.#textsByValue.get(keyOf(number, path)) ?? ofAnyField ?? new Set();
    if (texts.size > 1) {
      throw new TypeError(
        `The document has several numbers that JavaScript rounds to ${number}, and one is now at '${path.join('.')}'. `
        + 'Nothing was written. Use patch() for this change, with a JSON Patch.');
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
 * Returns a number together with the name of its innermost field.
 * @param {number | bigint} number
 * @param {(string | number)[]} path
 */
function keyOf(number, path) {
  return `${number} ${path.filter(step => typeof step === 'string').at(-1)}`;
}

/** @param {number} number */
function significantDigits(number) {
  return number.toExponential().replace(/e.*|\D/g, '').length;
}
