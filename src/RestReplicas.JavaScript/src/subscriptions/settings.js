import { checkFunction } from '../arguments/checks.js';
import { nameText } from '../arguments/names.js';
import { invalid } from '../arguments/values.js';
import { checkLeaseOptions } from '../lease/acquiring.js';

/** @import * as api from '../../restreplicas.js' */
/** @typedef {(change: api.FeedChange<any>, context: api.SubscriptionContext) => unknown} SubscriptionHandler */
/** @typedef {ReturnType<typeof subscriptionSettings>} SubscriptionSettings */

/** The defaults, in milliseconds. */
const SUBSCRIPTION_TIMES = { stopTimeout: 5_000, slowHandlerTime: 60_000 };

/**
 * Returns the checked arguments of a subscription, and the names of its documents, which the .NET client uses too.
 * @param {string} source the collection whose changes are handled
 * @param {unknown} givenName
 * @param {SubscriptionHandler} handler
 * @param {unknown} givenOptions
 */
export function subscriptionSettings(source, givenName, handler, givenOptions) {
  const name = nameText(givenName, "The subscription's name");
  checkFunction(handler, 'The handler');
  const options = checkLeaseOptions(
    givenOptions, ['signal', 'onError', 'stopTimeout', 'slowHandlerTime', 'allowReplay']);
  const { collection = 'subscription-state', onError = console.error } = options;
  if (collection === source) {
    throw new TypeError(`A subscription to '${source}' would get its own writes. Pass another 'collection'.`);
  }

  const leaseName = `${source}.${name}`;
  const progressId = `${leaseName}.position`;
  if (!/^[\w.~-]{1,128}$/.test(progressId)) {
    const advice = "Use ASCII letters, digits, '-', '.', '_' or '~': up to 118, together with the collection's name.";
    throw invalid("The subscription's name", name, advice);
  }

  const title = `The subscription '${name}' to '${source}'`;
  return { ...SUBSCRIPTION_TIMES, ...options, source, title, handler, collection, onError, leaseName, progressId };
}
