// @ts-check
// Turns the checks of GET /cluster into findings: each problem once, the worst first. Nothing here changes the page.

import { differs } from './sentences.js';

/**
 * @typedef {object} Check
 * @property {string} name
 * @property {string} state
 * @property {string} detail
 * @property {string[]} nodes
 * @property {boolean} [critical]
 * @property {string} [problem] Nodes of earlier releases send only the detail.
 * @property {string} [advice]
 * @property {string[]} [commands]
 */

/**
 * @typedef {object} Node
 * @property {string} name
 * @property {boolean} reachable
 * @property {boolean} voter
 * @property {unknown} digest
 * @property {string} [lease]
 * @property {boolean} [storageLow]
 * @property {string[]} [warnings]
 */

/** @typedef {{ leader?: string, quorum: boolean, voters: number, nodes: Node[], checks?: Check[] }} Status */
/** @typedef {{ nodes: string[], text: string, commands: string[] }} Advice */
/** @typedef {{ severity: string, problem: string, nodes: string[], advice: Advice[] }} Finding */

/** From the worst on. */
const SEVERITIES = ['critical', 'warning', 'note'];

/**
 * @param {Status} status
 * @returns {Finding[]}
 */
export function findingsOf(status) {
  /** @type {Map<string, Finding>} */
  const byProblem = new Map();
  for (const check of [...status.checks ?? checksOfEarlierRelease(status), ...checksOfPage(status)]) {
    const isCritical = check.problem ? check.critical : check.critical || (check.name === 'leader' && check.state === 'warning');
    const severity = isCritical ? 'critical' : check.state;
    if (!SEVERITIES.includes(severity)) {
      continue;
    }

    const [problem, text] = check.problem ? [check.problem, check.advice] : splitSentence(check.detail);
    const finding = byProblem.get(problem) ?? { severity, problem, nodes: [], advice: [] };
    finding.nodes = [...new Set([...finding.nodes, ...check.nodes])].sort();
    if (text) {
      finding.advice.push({ nodes: check.nodes, text, commands: check.commands ?? [] });
    }

    byProblem.set(problem, finding);
  }

  return [...byProblem.values()].sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

/**
 * Returns the first sentence, and the rest.
 * @param {string} text
 * @returns {[string, string]}
 */
function splitSentence(text) {
  const end = text.indexOf('. ');
  return end < 0 ? [text, ''] : [text.slice(0, end + 1), text.slice(end + 2)];
}

/**
 * Returns what only a view of all nodes at one moment shows, and no node reports.
 * @param {Status} status
 * @returns {Check[]}
 */
function checksOfPage({ leader, voters, nodes }) {
  const withSpace = nodes.filter(node => node.voter && node.reachable && !node.storageLow);
  const isFull = Boolean(leader) && withSpace.length <= voters / 2 && nodes.some(node => node.storageLow);
  const full = { ...warning('Disks are full: only deletes are accepted.', []), critical: true };
  const different = 'The node has a different state from other nodes at the same entry.';
  return [
    ...isFull ? [full] : [],
    ...nodes.filter(node => differs(node, nodes)).map(node => warning(different, [node.name])),
    ...nodes.filter(node => node.lease === 'failsafe').map(node => warning('The node leads without the lease.', [node.name])),
  ];
}

/**
 * @param {Status} status
 * @returns {Check[]}
 */
function checksOfEarlierRelease({ leader, quorum, nodes }) {
  const withoutLeader = { ...warning('The cluster has no leader with a majority, so it takes no writes.', []), critical: true };
  return [
    ...leader && quorum ? [] : [withoutLeader],
    ...nodes.flatMap(node => (node.reachable ? node.warnings ?? [] : ['The node does not answer.']).map(text => warning(text, [node.name]))),
  ];
}

/**
 * @param {string} detail
 * @param {string[]} nodes
 * @returns {Check}
 */
const warning = (detail, nodes) => ({ name: '', state: 'warning', detail, nodes });
