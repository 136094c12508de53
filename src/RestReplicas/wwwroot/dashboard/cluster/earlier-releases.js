// @ts-check
// Adds the checks that nodes of earlier releases lack. Later nodes judge the cluster themselves, in ClusterChecks.

/** @import { Check, Node, Status } from './findings.js' */

const LAST_WITHOUT_ALL_CHECKS = '1.0.2424';

/**
 * Returns the checks of a status, as a node of this release would send them.
 * @param {Status} status
 * @returns {Check[]}
 */
export function checksOf(status) {
  const release = status.nodes.find(node => node.name === status.node)?.version ?? '';
  if (status.checks && release.localeCompare(LAST_WITHOUT_ALL_CHECKS, 'en', { numeric: true }) > 0) {
    return status.checks;
  }

  // A build without its Git history has a low number, although it has all checks.
  const sent = status.checks ?? basicChecks(status);
  const missing = laterChecks(status).filter(({ topic }) => !sent.some(check => check.topic === topic));
  return [...sent.map(check => isOfSilence(check, status) ? { ...check, topic: 'no-status' } : check), ...missing];
}

/**
 * @param {Check} check
 * @param {Status} status
 */
function isOfSilence({ state, nodes: names }, { nodes }) {
  const silent = nodes.filter(node => !node.reachable).map(node => node.name);
  return state === 'unknown' && names.length > 0 && names.every(name => silent.includes(name));
}

/**
 * @param {Status} status
 * @returns {Check[]}
 */
function basicChecks({ leader, quorum, nodes }) {
  const withoutLeader = warning('leader', 'The cluster has no leader with a majority, so it takes no writes.', []);
  const ofNodes = nodes.flatMap(node => {
    const texts = node.reachable ? node.warnings ?? [] : ['The node does not answer.'];
    return texts.map(text => warning('nodes', text, [node.name]));
  });
  return leader && quorum ? ofNodes : [withoutLeader, ...ofNodes];
}

/**
 * @param {Status} status
 * @returns {Check[]}
 */
function laterChecks({ leader, voters, nodes }) {
  /** @type {Check[]} */
  const checks = [];
  const withSpace = nodes.filter(node => node.voter && node.reachable && !node.storageLow);
  if (leader && withSpace.length <= voters / 2 && nodes.some(node => node.voter && node.storageLow)) {
    const full = warning('storage', 'Disks are full: only deletes are accepted.', []);
    checks.push({ ...full, topic: 'storage-full', critical: true });
  }

  for (const { name } of nodes.filter(node => differs(node, nodes))) {
    const different = warning('nodes', 'The node has a different state from other nodes at the same entry.', [name]);
    checks.push({ ...different, topic: 'digest' });
  }

  for (const { name } of nodes.filter(node => node.lease === 'failsafe')) {
    checks.push({ ...warning('redis', 'The node leads without the lease.', [name]), topic: 'failsafe', state: 'note' });
  }

  return checks;
}

/**
 * @param {Node} node
 * @param {Node[]} nodes
 */
function differs({ digest }, nodes) {
  return digest && nodes.some(({ digest: other }) =>
    other?.index === digest.index && other.version === digest.version && other.sum !== digest.sum);
}

/**
 * @param {string} name
 * @param {string} detail
 * @param {string[]} nodes
 * @returns {Check}
 */
const warning = (name, detail, nodes) => ({ name, state: 'warning', detail, nodes });
