import { ReplicaStoreError } from '../shared/errors.js';
import { progressBeforeListing } from './progress.js';

/** @import { Progress } from './progress.js' */
/** @import { SubscriptionSettings } from './settings.js' */

/**
 * Decides when a stored position counts as lost: when the feed has refused it twice, with a linearizable read in
 * between. During a failover, a follower with a shorter log refuses a position that the next leader has.
 */
export class PositionLoss {
  /** @type {string | undefined} */
  #version;
  #refusals = 0;

  /** @param {string | undefined} version of the stored progress */
  record(version) {
    this.#refusals = version === this.#version ? this.#refusals + 1 : 1;
    this.#version = version;
  }

  /** @param {string | undefined} version */
  isConfirmedFor(version) {
    return version === this.#version && this.#refusals > 1;
  }
}

/**
 * Returns the progress with which a subscription continues after it has lost its position. Throws if it must not.
 * @param {Progress} lost
 * @param {SubscriptionSettings} settings
 */
export function progressAfterLoss(lost, settings) {
  if (!settings.allowReplay && !lost.listing?.replay) {
    throw lostPosition(lost, settings);
  }

  return progressBeforeListing({ replay: true });
}

/**
 * @param {Progress} lost
 * @param {SubscriptionSettings} settings
 */
export function lostPosition({ position }, { collection, progressId }) {
  return new ReplicaStoreError(
    `The log no longer has the changes after ${position}, so nothing more is handled. To get all documents again, `
    + 'make the handler safe for that, and pass the option allowReplay. '
    + `To skip the changes, store a current position in '${progressId}' of '${collection}'.`,
    { statusCode: 410, problem: 'history-gone' });
}
