import { pause } from '../shared/waiting.js';
import { lostPosition } from './loss.js';
import { readProgress } from './progress-document.js';
import { logIndexOf } from './progress.js';
import { PositionLostError, SubscriptionSource } from './source.js';

/** @import { Connection } from '../cluster/connection.js' */
/** @import { Progress } from './progress.js' */
/** @import { SubscriptionSettings } from './settings.js' */

const MAX_BACKLOG_CHANGES = 1_000;

/** The pause between two reads begins with this many milliseconds, and doubles up to the longest one. */
const FIRST_BACKLOG_PAUSE = 10;
const LONGEST_BACKLOG_PAUSE = 250;

/**
 * Finds the changes that a subscription has not handled, in any instance. It reads the feed, because the stored
 * position alone stays behind the writes to other collections.
 */
export class SubscriptionBacklog {
  #settings;
  #readProgress;
  #source;
  #signal;

  /**
   * @param {Connection} connection
   * @param {SubscriptionSettings} settings
   * @param {AbortSignal} signal
   */
  constructor(connection, settings, signal) {
    this.#settings = settings;
    this.#readProgress = () => readProgress(connection, settings, signal);
    this.#source = new SubscriptionSource(connection, settings.source, signal);
    this.#signal = signal;
  }

  async readLag() {
    const stored = await this.#readProgress();
    const newest = await this.#source.readPosition();
    const lag = await this.#measure(stored?.value, logIndexOf(newest), MAX_BACKLOG_CHANGES);
    if (stored && !lag && !this.#settings.allowReplay) {
      throw lostPosition(stored.value, this.#settings);
    }

    return lag ?? listingLag();
  }

  /** @param {string} position */
  async waitFor(position) {
    for (let time = FIRST_BACKLOG_PAUSE; ; time = Math.min(2 * time, LONGEST_BACKLOG_PAUSE)) {
      const stored = await this.#readProgress();
      const lag = await this.#measure(stored?.value, logIndexOf(position), 1);
      if (lag?.isCaughtUp) {
        return;
      }

      await pause(time, this.#signal);
    }
  }

  /**
   * Returns undefined if the position is lost.
   * @param {Progress | undefined} progress
   * @param {number} end an index in the log
   * @param {number} limit
   */
  async #measure(progress, end, limit) {
    if (!progress || progress.listing) {
      return listingLag();
    }

    try {
      const waiting = await this.#readWaiting(progress, end, limit);
      const isCaughtUp = waiting.length === 0;
      const age = isCaughtUp ? 0 : Math.max(0, Date.now() - Date.parse(waiting[0].updatedAt));
      return { changes: Math.min(waiting.length, limit), age, isListing: false, isCaughtUp };
    } catch (error) {
      if (error instanceof PositionLostError) {
        return undefined;
      }

      throw error;
    }
  }

  /**
   * @param {Progress} progress
   * @param {number} end
   * @param {number} limit
   */
  async #readWaiting({ position: start, entry: part }, end, limit) {
    const waiting = [];
    let since = start;
    for (;;) {
      const { events, next } = await this.#source.readChanges(since, limit);
      for (const { position, changes } of events.filter(entry => logIndexOf(entry.position) <= end)) {
        const handled = part?.position === position ? changes.findIndex(({ id }) => id === part.lastId) + 1 : 0;
        waiting.push(...changes.slice(handled));
      }

      if (waiting.length >= limit || logIndexOf(next) >= end) {
        return waiting;
      }

      if (next === since) {
        await pause(LONGEST_BACKLOG_PAUSE, this.#signal); // the node is behind
      }

      since = next;
    }
  }
}

function listingLag() {
  return { changes: 0, age: 0, isListing: true, isCaughtUp: false };
}
