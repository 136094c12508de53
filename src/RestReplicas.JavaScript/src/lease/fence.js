import { invalid } from '../arguments/values.js';

/**
 * @typedef {object} Fence What a batch needs of a lease.
 * @property {string} name
 * @property {string} collection
 * @property {AbortSignal} signal
 * @property {{ id: string, ifVersion: string }[]} checks The conditions that hold exactly as long as the lease.
 * @property {(reason: Error) => void} onBroken
 */

/**
 * By the signal of the lease. The lease itself may come back inside a proxy, such as Vue's reactive().
 * @type {WeakMap<AbortSignal, Fence>}
 */
const fences = new WeakMap();

/** @param {Fence} fence */
export function registerFence(fence) {
  fences.set(fence.signal, fence);
}

/** @param {any} lease */
export function fenceOf(lease) {
  const fence = fences.get(lease?.signal);
  if (!fence) {
    throw invalid('The lease', lease, 'Pass the result of store.lease().');
  }

  return fence;
}
