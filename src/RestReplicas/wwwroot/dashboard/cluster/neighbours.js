// Shows the other clusters on these machines, on every page: a collection that this cluster does not have may be in one of them.

import { $, fill, make } from '../shared/dom.js';
import { reachesNodes } from '../shared/nodes.js';

export function showNeighbours({ name, neighbours = [] }) {
  $('neighbours').hidden = !neighbours.length;
  fill($('neighbours'), `This is ${name}. Other collections may be in `, ...neighbours.flatMap(({ name: other, leader, leaderUrl, url }, i) => [
    i ? ', ' : '',
    make('a', { href: reachesNodes() && /^https?:\/\//i.test(leaderUrl ?? url) && `${leaderUrl ?? url}/#/data` }, other),
    leader ? ` (${leader} leads)` : ' (no leader is known)',
  ]));
}
