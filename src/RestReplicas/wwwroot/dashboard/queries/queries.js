// @ts-check
// Shows the queries that have cost the nodes most. Only administrators may read them, so they are read on request.

import { nodeNames } from '../cluster/cluster.js';
import { isHome } from '../cluster/homes.js';
import { linkTo } from '../data/address.js';
import { nameOf } from '../data/fields.js';
import { $, make, replace, write } from '../shared/dom.js';
import { here, knownOrigins, problemOf, send } from '../shared/nodes.js';

/**
 * @typedef {object} Shape
 * @property {string} collection
 * @property {string[]} filteredBy
 * @property {string[]} sortedBy
 * @property {string[]} groupedBy
 * @property {string | null} index
 * @property {string | null} key
 * @property {number} count
 * @property {number} totalMs
 * @property {number} documentsRead
 * @property {{ paths: string[] }[]} suggestedIndexes
 */

/** @typedef {{ node?: string, items?: Shape[], problem?: string }} Reply */

const SHOWN = 10;
const TIMEOUT = 5000;

/** How often a load balancer is asked again for the nodes that it has passed over. */
const ROUNDS = 3;

export async function showQueries() {
  write($('queries-source'), 'Asking the nodes …');
  const replies = await readAll();
  const byNode = new Map(replies.filter(reply => reply.node).map(reply => [reply.node, reply.items ?? []]));
  const shapes = addUp([...byNode.values()].flat()).slice(0, SHOWN);
  const source = `${shapes.length ? 'The totals of' : 'No queries at'} ${[...byNode.keys()].sort().join(', ')}`;
  const problem = replies.find(reply => reply.problem)?.problem ?? 'No node has answered.';
  const silent = nodeNames().filter(name => !byNode.has(name));
  const others = silent.length ? ` No answer from ${silent.join(', ')}.` : '';
  write($('queries-source'), byNode.size ? `${source}, since each node started.${others}` : problem);
  write($('show-queries'), 'Refresh');
  replace($('queries'), shapes.length > 0 && table(shapes));
}

/** A load balancer passes requests to its nodes in turn, so it gets one request for each node. */
async function readAll() {
  const replies = await Promise.all(knownOrigins().map(read));
  const lacksNode = () => nodeNames().some(name => !replies.some(reply => reply.node === name));
  for (let round = 0; round < ROUNDS && !isHome() && lacksNode(); round++) {
    replies.push(...await Promise.all(nodeNames().map(() => read(here))));
  }

  return replies;
}

/**
 * @param {string} origin
 * @returns {Promise<Reply>}
 */
async function read(origin) {
  try {
    const response = await send(origin, '/cluster/queries?limit=100', { timeout: TIMEOUT });
    if (response.ok) {
      return await response.json();
    }

    const { title, detail } = await problemOf(response);
    return { problem: `${title} ${detail}` };
  } catch {
    return {}; // the page names the nodes that have answered
  }
}

/** @param {Shape[]} shapes of all nodes */
function addUp(shapes) {
  /** @type {Map<string, Shape>} */
  const totals = new Map();
  for (const shape of shapes.toSorted((a, b) => b.suggestedIndexes.length - a.suggestedIndexes.length)) {
    const id = JSON.stringify([shape.collection, describe(shape), shape.index, shape.key]);
    const total = totals.get(id) ?? { ...shape, count: 0, totalMs: 0, documentsRead: 0 };
    total.count += shape.count;
    total.totalMs += shape.totalMs;
    total.documentsRead += shape.documentsRead;
    totals.set(id, total);
  }

  return [...totals.values()].sort((a, b) => b.totalMs - a.totalMs);
}

/** @param {Shape} shape */
function describe({ filteredBy, sortedBy, groupedBy }) {
  const parts = Object.entries({ 'filtered by': filteredBy, 'sorted by': sortedBy, 'grouped by': groupedBy })
    .filter(([, paths]) => paths.length > 0)
    .map(([verb, paths]) => `${verb} ${nameOf(paths.join(', '))}`);
  return parts.join('; ') || 'all documents';
}

/** @param {Shape[]} shapes */
function table(shapes) {
  const head = make('tr', {},
    ['Query', 'Key'].map(name => make('th', {}, name)),
    ['Total time', 'Requests', 'Documents read by each'].map(name => make('th', { class: 'number' }, name)),
    make('th', {}, 'Index'));
  return make('table', {}, make('thead', {}, head), make('tbody', {}, shapes.map(row)));
}

/** @param {Shape} shape */
function row(shape) {
  const figures = [`${whole(shape.totalMs)}\u00a0ms`, whole(shape.count), whole(shape.documentsRead / shape.count)];
  const href = linkTo([shape.collection, '_indexes']);
  const advice = shape.suggestedIndexes.map(({ paths }) =>
    make('p', {}, make('a', { href }, `An index on ${nameOf(paths.join(', '))} would help`)));
  return make('tr', {},
    make('td', {}, make('b', {}, shape.collection), ' ', describe(shape)),
    make('td', {}, shape.key),
    figures.map(figure => make('td', { class: 'number' }, figure)),
    make('td', {}, shape.index ?? 'none', advice));
}

/** @param {number} number */
const whole = number => Math.round(number).toLocaleString('en');
