// The events of the cluster: the merged histories of all nodes that this browser can reach, directly or through a load balancer.

import { $, clock, make, write } from '../shared/dom.js';
import { here, knownOrigins, problemOf, send } from '../shared/nodes.js';
import { isHome } from './homes.js';
import { accesses, story } from './sentences.js';

const INTERVAL = 5_000; // the histories are read sooner if the status shows an event
const TIMEOUT = 3_000;
const OVERDUE = 30_000; // a load balancer may pass over a healthy node several times
const LATEST = 20; // the number of events of each kind to ask for when the older ones are known
const SHOWN = 30;

const events = new Map(); // JSON → event, so that no event is listed twice
const complete = new Set(); // the names of the nodes whose whole history was read
const known = new Set(); // the origins at which only such nodes have answered last time
const toldAt = new Map(); // name → when the node last sent its events
let readAt = -Infinity;
let seen; // the parts of the last status that cause an event when they change
let isReading = false;

/** Reads the histories if there may be something new. */
export async function update(status) {
  const now = JSON.stringify([status.term, status.leader, status.nodes.map(node => [node.name, node.reachable, node.voter, node.storageLow, node.damage])]);
  if (isReading || (now === seen && performance.now() - readAt < INTERVAL)) {
    return;
  }

  isReading = true;
  const startedAt = performance.now();
  const answers = (await Promise.all(knownOrigins().map(origin => readOrigin(origin, status.nodes.length)))).flat();
  const hasTold = ({ name, reachable }) => toldAt.get(name) >= (reachable ? startedAt - OVERDUE : startedAt);
  const missing = status.nodes.filter(node => !hasTold(node)).map(node => node.name);
  const refusal = answers.find(answer => answer.refusal)?.refusal;
  const reason = refusal ?? `This page gets no answer from ${missing.length === 1 ? 'that node' : 'those nodes'}.`;
  write($('untold'), missing.length ? `Events of ${new Intl.ListFormat('en-GB').format(missing)} are missing. ${reason}` : '');
  const ordered = [...events.values()].sort((a, b) => a.at < b.at ? -1 : a.at > b.at ? 1 : 0);
  show($('events'), story(ordered));
  $('events').closest('section').hidden &&= missing.length === 0;
  show($('accesses'), accesses(ordered)); // in a list of their own, because many refused requests would displace the other events
  [isReading, readAt, seen] = [false, performance.now(), now];
}

/** A load balancer passes requests to its nodes in turn, so it gets one request for each node. */
async function readOrigin(origin, nodeCount) {
  const length = origin === here && !isHome() ? nodeCount : 1;
  const isWhole = !known.has(origin);
  const answers = await Promise.all(Array.from({ length }, () => readHistory(origin, isWhole)));
  const names = answers.flatMap(answer => answer.node ?? []);
  if (names.length > 0 && names.every(name => complete.has(name))) {
    known.add(origin);
  } else {
    known.delete(origin);
  }

  return answers;
}

/** Returns the name of the node that answered, or the reason why the address has refused the request. */
async function readHistory(origin, isWhole) {
  try {
    const response = await send(origin, `/cluster/history${isWhole ? '' : `?limit=${LATEST}`}`, { timeout: TIMEOUT });
    if (!response.ok) {
      const { title, detail } = await problemOf(response);
      return { refusal: `${title} ${detail}` };
    }

    const { node, items } = await response.json();
    items.forEach(event => events.set(JSON.stringify(event), event));
    toldAt.set(node, performance.now());
    if (isWhole) {
      complete.add(node);
    }

    return { node };
  } catch {
    return {};
  }
}

/** Adds the new items. The existing ones stay in the page, because screen readers would read replaced ones again. */
function show(list, sentences) {
  const items = new Map([...list.children].map(item => [item.dataset.key, item]));
  const earlier = list.closest('section').querySelector('button');
  const shown = earlier.value ? Infinity : SHOWN;
  let next = list.firstElementChild;
  let day = new Date();
  for (const { at, text } of sentences.toReversed().slice(0, shown)) {
    const time = new Date(at);
    const parts = [[at + text, () => [make('time', { datetime: at, title: at }, clock(time)), ` ${text}`]]];
    if (time.toDateString() !== day.toDateString()) {
      parts.unshift([time.toDateString(), () => [make('h3', {}, time.toLocaleDateString('en-GB', { weekday: 'long', day: 'numeric', month: 'long' }))]]);
    }

    day = time;
    for (const [key, create] of parts) {
      let item = items.get(key);
      items.delete(key);
      if (!item) {
        item = make('li', { 'data-key': key }, create());
        list.insertBefore(item, next);
      }

      next = item.nextElementSibling;
    }
  }

  items.forEach(item => item.remove());
  list.closest('section').hidden = !sentences.length;
  earlier.hidden = sentences.length <= shown;
  earlier.onclick = () => {
    earlier.value = 'all';
    show(list, sentences);
  };
}
