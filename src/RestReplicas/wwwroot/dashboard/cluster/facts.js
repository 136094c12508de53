// @ts-check
// Shows the facts of the whole cluster, each once.

import { $, fill, make } from '../shared/dom.js';
import { ago } from './sentences.js';

/** @typedef {{ at?: string, checkedAt?: string, restorableUntil?: string }} Backup */
/** @typedef {{ voter: boolean, reachable: boolean, backup?: Backup }} Node */

/** @param {{ leader?: string, quorum: boolean, voters: number, tolerates: number, nodes: Node[] }} status */
export function showFacts({ leader, quorum, voters, tolerates, nodes }) {
  const answering = nodes.filter(node => node.voter && node.reachable).length;
  const backups = nodes.flatMap(node => node.backup ?? []);
  const ofBackups = backups.length === 0 ? [['Backups', 'not configured']] : [
    ['Last backup', latest(backups.map(backup => backup.at)) ?? 'none is known'],
    ['Restorable up to', latest(backups.map(backup => backup.restorableUntil)) ?? 'not known'],
    ['Last tried restore', latest(backups.map(backup => backup.checkedAt)) ?? 'none yet'],
  ];
  const facts = [
    ['Leader', leader ?? 'none'],
    ['Voters that answer', voters > 0 ? `${answering} of ${voters}` : 'none yet'],
    ['Voters that may fail', quorum ? `${tolerates}` : '–'],
    ...ofBackups,
  ];
  fill($('facts'), facts.map(([name, value]) => make('div', {}, make('dt', {}, name), make('dd', {}, value))));
}

/**
 * Nodes learn of a backup at different times, so the latest time counts. Returns undefined if no node knows one.
 * @param {(string | undefined)[]} times
 */
function latest(times) {
  const known = times.flatMap(time => time ? [Date.parse(time)] : []);
  return known.length > 0 ? ago(Math.max(...known)) : undefined;
}
