// @ts-check
// What the editor shows if somebody else has written the document first.

import { indent } from '../data/json.js';
import { button, make, visible } from '../shared/dom.js';

/**
 * @param {object} conflict
 * @param {string} conflict.mine
 * @param {string | undefined} conflict.theirs undefined if the document was deleted
 * @param {boolean} conflict.isNew whether the user meant to create the document
 * @param {() => void} conflict.takeStored
 */
export function conflictOf({ mine, theirs, isNew, takeStored }) {
  const attributes = { class: 'conflict', role: 'alert' };
  if (theirs === undefined) {
    return make('div', attributes,
      make('h3', {}, 'Somebody has deleted this document meanwhile.'),
      make('p', {}, 'Nothing was saved yet. You can save yours as a new document.'));
  }

  const myLines = indent(mine).split('\n');
  const theirLines = visible(indent(theirs)).split('\n');
  return make('div', attributes,
    make('h3', {}, isNew ? 'There is a document of that id already.' : 'Somebody has changed this document meanwhile.'),
    make('p', {}, 'Nothing was saved yet. Lines that differ are marked. ',
      'Edit yours below if you want parts of both, then save it over the stored one.'),
    make('div', { class: 'beside' }, side('Yours', myLines, theirLines), side('Stored', theirLines, myLines)),
    make('div', { class: 'actions' }, button('Take the stored one', takeStored)));
}

/**
 * Shows one of two texts, and marks the lines that the other one does not have.
 * @param {string} name
 * @param {string[]} lines
 * @param {string[]} otherLines
 */
function side(name, lines, otherLines) {
  /** @param {string} line */
  const withoutComma = line => line.replace(/,$/, '');
  const unmatched = Map.groupBy(otherLines, withoutComma);
  const marked = lines.flatMap(line => {
    const isShared = unmatched.get(withoutComma(line))?.pop() !== undefined;
    return [isShared ? line : make('mark', {}, line), '\n'];
  });
  return make('section', {}, make('h4', {}, name), make('pre', { class: 'json', tabindex: 0 }, marked));
}
