// @ts-check
// Numbers, times, authors and values as people read them.

import { clock, date } from '../shared/dom.js';

export const count = new Intl.NumberFormat('en');

/** @param {number} number */
export const documents = number => `${count.format(number)} ${number === 1 ? 'document' : 'documents'}`;

/** @param {number} number */
export const documentsAre = number => `${documents(number)} ${number === 1 ? 'is' : 'are'}`;

/**
 * Formats a time in the viewer's time zone: 22 December 2026 at 18:27.
 * @param {string} time
 */
export const spoken = time => new Date(time).toLocaleString('en-GB', { dateStyle: 'long', timeStyle: 'short' });

/**
 * Formats a time in the viewer's time zone: 22 Dec 2026 at 18:27:05.
 * @param {string} time
 */
export const exactTime = time => `${date(new Date(time))} at ${clock(new Date(time))}`;

/**
 * Formats an author, which is the name of a key, a slash and a user: shop/ann is "ann (shop)".
 * @param {string} author
 */
export function authorOf(author) {
  const [key, user] = author.split(/\/(.*)/s);
  return key && user ? `${user} (${key})` : user || key;
}

/**
 * Returns a text as it is, and any other value as JSON.
 * @param {unknown} value
 */
export const textOf = value => typeof value === 'string' ? value : JSON.stringify(value) ?? '';

/**
 * @param {string} text
 * @param {number} length
 */
export const shorten = (text, length) => text.length > length ? `${text.slice(0, length)}…` : text;
