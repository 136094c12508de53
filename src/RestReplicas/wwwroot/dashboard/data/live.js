// @ts-check
// Keeps a view up to date when documents change.

import { button, make, replace } from '../shared/dom.js';
import { pathTo } from './api.js';
import { changeLog, follow } from './changes.js';

/** @import { Page } from './address.js' */

/** A view is read again without asking only if the node has to read at most this many documents for it. */
const CHEAP_ROWS = 1_000;

const changes = new EventTarget();

/**
 * Tells the views that documents have changed.
 * @param {'own' | 'seen'} kind own: by the user of this page; seen: by anybody, as the change feed says
 */
export function announceChange(kind) {
  changes.dispatchEvent(new Event(kind));
}

/**
 * @param {'own' | 'seen'} kind
 * @param {AbortSignal} signal
 * @param {() => unknown} listener
 */
export function onChange(kind, signal, listener) {
  changes.addEventListener(kind, listener, { signal });
}

/** Reads a view again after changes, or offers that if it takes the node long. */
export class Updates {
  /** Shows the offer. */
  offer = make('div', { class: 'again', role: 'status' });

  log = changeLog();

  /**
   * Returns when the user leaves the page.
   * @param {Page} page
   * @param {string | undefined} position from before the view's first read, so that no change is missed
   * @param {{ load: () => Promise<unknown>, rows: () => number }} view rows is what the node had to read for it
   */
  async follow(page, position, view) {
    if (page.moment !== undefined || page.signal.aborted) {
      return;
    }

    const reload = () => {
      replace(this.offer);
      return view.load();
    };

    /**
     * @param {unknown[]} seen
     * @param {boolean} isMore
     */
    const update = async (seen, isMore) => {
      this.log.add(seen, isMore);
      announceChange('seen');
      if (view.rows() <= CHEAP_ROWS) {
        await reload();
      } else if (!this.offer.firstChild) {
        replace(this.offer, 'Documents have changed since. ', button('Read them again', reload));
      }
    };

    onChange('own', page.signal, reload);
    await follow(page.collection ? pathTo(page.collection) : pathTo(), position ?? 'now', page.signal, update);
  }
}
