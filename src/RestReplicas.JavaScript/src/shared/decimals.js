/** An average has this many decimal places more than its sum, as on a node. */
const AVERAGE_PLACES = 16;

/** A number with all its digits. Totals are computed with these, and rounded only once, at the end. */
export class Decimal {
  #digits;
  #places;

  /**
   * @param {bigint} digits
   * @param {number} places how many of the digits are after the point
   */
  constructor(digits, places) {
    this.#digits = digits;
    this.#places = places;
  }

  /** @param {string} text a number of JSON */
  static parse(text) {
    const [mantissa, exponent = '0'] = text.toLowerCase().split('e');
    const [whole, fraction = ''] = mantissa.split('.');
    return new Decimal(BigInt(whole + fraction), fraction.length - Number(exponent));
  }

  /** @param {Decimal} other */
  plus(other) {
    const places = Math.max(this.#places, other.#places);
    return new Decimal(this.#digitsWith(places) + other.#digitsWith(places), places);
  }

  /** @param {Decimal} other */
  equals(other) {
    const places = Math.max(this.#places, other.#places);
    return this.#digitsWith(places) === other.#digitsWith(places);
  }

  /**
   * Rounds half away from zero.
   * @param {number} count
   */
  dividedBy(count) {
    const places = this.#places + AVERAGE_PLACES;
    const divisor = BigInt(count);
    const half = this.#digits < 0n ? -divisor : divisor;
    return new Decimal((2n * this.#digitsWith(places) + half) / (2n * divisor), places);
  }

  /** Returns the number as JSON. */
  toString() {
    return this.#places === 0 ? `${this.#digits}` : `${this.#digits}e${-this.#places}`;
  }

  /** @param {number} places */
  #digitsWith(places) {
    return this.#digits * 10n ** BigInt(places - this.#places);
  }
}

/**
 * Parses JSON, but returns each number as the string of its digits.
 * @param {string} json
 */
export function parseKeepingDigits(json) {
  const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
  return JSON.parse(json.replace(tokens, token => token.startsWith('"') ? token : `"${token}"`));
}
