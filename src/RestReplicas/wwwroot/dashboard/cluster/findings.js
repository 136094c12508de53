// @ts-check
// Turns the checks of GET /cluster into findings: each problem once, the worst first. Nothing here changes the page.

/**
 * @typedef {object} Check
 * @property {string} name
 * @property {string} state
 * @property {string} detail
 * @property {string[]} nodes
 * @property {string} [topic]
 * @property {boolean} [critical]
 * @property {string} [problem]
 * @property {string} [advice]
 * @property {string[]} [commands]
 */

/**
 * @typedef {object} Node
 * @property {string} name
 * @property {boolean} reachable
 * @property {boolean} voter
 * @property {{ index: number, version: number, sum: string }} [digest]
 * @property {string} [version]
 * @property {string} [lease]
 * @property {boolean} [storageLow]
 * @property {string[]} [warnings]
 */

/** @typedef {{ node: string, leader?: string, quorum: boolean, voters: number, nodes: Node[], checks: Check[] }} Status */
/** @typedef {{ nodes: string[], text: string, commands: string[] }} Advice */
/** @typedef {{ severity: string, problem: string, nodes: string[], advice: Advice[] }} Finding */

/** From the worst on. */
const SEVERITIES = ['critical', 'warning', 'note'];

/**
 * @param {Check[]} checks
 * @returns {Finding[]}
 */
export function findingsOf(checks) {
  /** @type {Map<string, Finding>} */
  const byProblem = new Map();
  for (const check of checks) {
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
