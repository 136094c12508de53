// @ts-check
// Shows the cluster's checks: first those that need attention, and then the names of the others.

import { $, fill, make } from '../shared/dom.js';

/** @typedef {{ name: string, state: string, detail: string, nodes: string[] }} Check */

const LABELS = new Map([
  ['warning', 'Warning'], ['note', 'Note'], ['unknown', 'Could not tell'], ['pending', 'Checking'],
]);

/** @param {Check[]} checks Nodes of earlier releases send none. */
export function showChecks(checks = []) {
  const found = [...LABELS.keys()].flatMap(state => checks.filter(check => check.state === state));
  const rows = Map.groupBy(found, ({ nodes, detail }) => nodes.length > 0 ? `${nodes.join(', ')}: ${detail}` : detail);
  $('checks').hidden = checks.length === 0;
  fill($('check-results'), [...rows].map(([text, same]) => row(text, same)));
  fill($('check-names'), checks.filter(check => !found.includes(check)).map(({ name, state, detail }) =>
    make('li', { 'data-state': state, title: detail }, state === 'ok' ? `✓ ${name}` : `${name}: ${state}`)));
}

/**
 * @param {string} text
 * @param {Check[]} same
 */
function row(text, same) {
  const state = same[0]?.state ?? '';
  const title = `${LABELS.get(state)}: ${same.map(check => check.name).join(', ')}`;
  return make('li', { 'data-state': state }, make('strong', {}, title), ' ', text);
}
