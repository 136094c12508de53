// @ts-check
// The editor shows a document with indentation and visible escapes. This gives the stored bytes back to all that the
// user has not changed.

import { compact } from '../data/json.js';
import { readSpan } from '../data/spans.js';
import { visible } from '../shared/dom.js';

/** @import { Span } from '../data/spans.js' */

/** @param {string} json */
const essenceOf = json => visible(compact(json));

/**
 * @param {string} stored valid JSON
 * @param {string} edited valid JSON
 * @returns {string} the edited value
 */
export function withSpellingOf(stored, edited) {
  const root = readSpan(stored);
  const speller = new Speller(stored, edited);
  const json = stored.slice(0, root.start) + speller.write(root, readSpan(edited)) + stored.slice(root.end);
  return essenceOf(json) === essenceOf(edited) ? json : speller.writeNew(edited); // a repeated name misleads it
}

class Speller {
  #stored;
  #edited;

  /**
   * @param {string} stored
   * @param {string} edited
   */
  constructor(stored, edited) {
    this.#stored = stored;
    this.#edited = edited;
  }

  /**
   * A document without line breaks gets none.
   * @param {string} json
   */
  writeNew = json => this.#hasLines ? json : compact(json);

  get #hasLines() {
    return this.#stored.trim().includes('\n');
  }

  /**
   * @param {Span} before
   * @param {Span} after
   * @returns {string}
   */
  write(before, after) {
    const old = this.#stored.slice(before.start, before.end);
    const now = this.#edited.slice(after.start, after.end);
    if (essenceOf(old) === essenceOf(now)) {
      return old;
    }

    const parts = [...before.children.values()];
    if (old[0] !== now[0] || !parts.length || !after.children.size) {
      return this.writeNew(now);
    }

    const opening = this.#stored.slice(before.start, parts[0].nameStart);
    const separators = new Map(parts.slice(1)
      .map((part, at) => [part, this.#stored.slice(parts[at].end, part.nameStart)]));
    const usual = separators.get(parts[1]) ?? `,${opening.slice(1)}`;
    const sources = old[0] === '[' ? this.#sourcesOfElements(parts, after) : before.children;
    const written = [...after.children].map(([name, part], index) => {
      const source = sources.get(name);
      const separator = index === 0 ? opening : (source && separators.get(source)) ?? usual;
      return separator + this.#writePart(source, part);
    });
    return written.join('') + this.#stored.slice(parts[parts.length - 1].end, before.end);
  }

  /**
   * @param {Span | undefined} source
   * @param {Span} part
   */
  #writePart(source, part) {
    return source
      ? this.#stored.slice(source.nameStart, source.start) + this.write(source, part)
      : this.writeNew(this.#edited.slice(part.nameStart, part.end));
  }

  /**
   * An element comes from the stored one at its position, unless elements before it were added or removed.
   * @param {Span[]} parts the stored elements
   * @param {Span} after
   * @returns {Map<string, Span | undefined>} by the positions of the edited elements
   */
  #sourcesOfElements(parts, after) {
    const elements = [...after.children.values()];
    const firstChange = elements.findIndex(({ start, end }, at) => at >= parts.length
      || essenceOf(this.#edited.slice(start, end)) !== essenceOf(this.#stored.slice(parts[at].start, parts[at].end)));
    const added = elements.length - parts.length;
    return new Map(elements.map((_, at) => {
      const isShifted = firstChange >= 0 && at >= firstChange;
      const isNew = isShifted && at < firstChange + added;
      return [String(at), isNew ? undefined : parts[isShifted ? at - added : at]];
    }));
  }
}
