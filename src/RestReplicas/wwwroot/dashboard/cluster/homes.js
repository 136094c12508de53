// Decides whether this page may change the cluster. Nodes refuse changes from unknown origins, such as the address of a load balancer.

import { here, send } from '../shared/nodes.js';

const homes = new Set(); // origins of all nodes seen so far, because this page may outlive the node that served it
let open; // whether changes are allowed from this origin; undefined if unknown

/** Records the origins of the nodes, and returns whether this page may change the cluster. */
export async function canChange({ nodes }) {
  nodes.filter(node => node.publicUrl).forEach(node => homes.add(new URL(node.publicUrl).origin));
  return isHome() || (open ??= await passes());
}

/** A node that refuses OPTIONS on a route also refuses its other methods. If it does not answer, it is asked again with the next status. */
const passes = () => send(here, '/cluster/transfer', { method: 'OPTIONS', timeout: 2_000 }).then(({ status }) => status !== 403, () => undefined);

/** Returns the URL for changes. Nodes accept pages of each other; any other page may only use its own origin. */
export const urlForChanges = url => isHome() ? url : here;

/** Whether a node itself has served this page, and no proxy. */
export const isHome = () => homes.has(location.origin);
