// @ts-check
// Shows the findings: the worst one as the headline, and the others below it. Then the names of the checks that have found nothing.

import { $, fill, make, write } from '../shared/dom.js';

/** @import { Advice, Check, Finding } from './findings.js' */

const LABELS = new Map([['critical', 'Critical'], ['warning', 'Warning'], ['note', 'Note']]);
const STATES = new Map([['off', 'Not configured'], ['unknown', 'Could not tell'], ['pending', 'Checking']]);
const ALL_WELL = { severity: 'good', problem: 'All is well.', nodes: [], advice: [] };
const COPIED = 2_000; // milliseconds for which a button says so

/** The problems whose advice is unfolded. They stay so when the page is updated. */
const unfolded = new Set();

/** @type {WeakMap<Element, string>} */
const shown = new WeakMap();

/**
 * @param {Finding[]} findings The worst first.
 * @param {boolean} isServing Whether a leader with a majority serves clients.
 */
export function showFindings([worst = ALL_WELL, ...others], isServing = false) {
  const writesContinue = isServing && (worst.severity === 'warning' || worst.severity === 'note');
  showHeadline(worst, writesContinue ? ' Writes continue.' : '');
  $('findings').hidden = others.length === 0;
  update($('findings'), others, () => others.map(row));
}

/**
 * @param {Finding} finding
 * @param {string} consequence What the finding means for clients. A critical problem says that itself.
 */
function showHeadline(finding, consequence) {
  const [title, nodes, advice] = $('verdict').children;
  $('verdict').dataset.state = finding.severity;
  const isOfOne = finding.nodes.length === 1; // then the sentence is about that node, and its name comes first
  const problem = isOfOne ? sentenceAbout(finding.nodes, finding.problem) : [finding.problem];
  fill(title, problem, consequence);
  fill(nodes, isOfOne ? [] : namesOf(finding.nodes));
  update(advice, finding, () => [adviceOf(finding, finding.severity === 'critical')]);
}

/**
 * Puts a node's name in place of "The node" or "This machine", or else before the sentence.
 * @param {string[]} nodes
 * @param {string} problem
 */
function sentenceAbout(nodes, problem) {
  const [subject, noun] = /^(?:The|This) (node|leader|machine)\b/.exec(problem) ?? [];
  if (!subject) {
    return ['On ', ...namesOf(nodes), `: ${problem}`];
  }

  const rest = problem.slice(subject.length);
  return noun === 'machine' ? ['The machine of ', ...namesOf(nodes), rest] : [...namesOf(nodes), rest];
}

/** @param {Check[]} checks */
export function showOtherChecks(checks) {
  const withFinding = checks.filter(({ state }) => LABELS.has(state)).map(({ name }) => name);
  const quiet = checks.filter(({ name, topic }) => topic !== 'no-status' && !withFinding.includes(name));
  const once = [...new Map(quiet.map(check => [check.name, check])).values()];
  const holding = once.filter(({ state }) => state === 'ok')
    .map(({ name, detail }) => make('li', { 'data-state': 'ok', title: detail }, `✓ ${name}`));
  const others = [...STATES].flatMap(([state, label]) => {
    const names = once.filter(check => check.state === state).map(({ name }) => name);
    return names.length > 0 ? [make('li', {}, `${label}: ${names.join(', ')}`)] : [];
  });
  fill($('check-names'), [...holding, ...others]);
}

/**
 * Replaces an element's content only if its data has changed, so that a selection and the focus survive the polls.
 * @param {Element} element
 * @param {unknown} data
 * @param {() => (Element | null)[]} create
 */
function update(element, data, create) {
  const json = JSON.stringify(data);
  if (shown.get(element) !== json) {
    shown.set(element, json);
    element.replaceChildren(...create().filter(child => child !== null));
  }
}

/** @param {Finding} finding */
function row(finding) {
  return make('li', { 'data-state': finding.severity },
    make('strong', {}, LABELS.get(finding.severity)),
    make('div', {}, make('p', {}, finding.problem, ' ', namesOf(finding.nodes)), adviceOf(finding)));
}

/** @param {string[]} nodes */
const namesOf = nodes => nodes.map(name => make('span', { class: 'name' }, name));

/**
 * Nodes can advise the same with their own paths. Then one node's advice is shown, and the others' unfolds from it.
 * @param {Finding} finding
 * @param {boolean} [isUrgent] Whether the advice is shown without a click.
 */
function adviceOf({ problem, advice: [first, ...others] }, isUrgent) {
  if (!first) {
    return null;
  }

  const ofOthers = others.map(advice => fold(`${problem} ${advice.nodes}`, `As ${advice.nodes.join(', ')} says it`, describe(advice)));
  if (isUrgent) {
    return make('div', {}, describe(first), ofOthers);
  }

  return fold(problem, 'What to do', [...describe(first), ...ofOthers], others.length > 0 ? ` (as ${first.nodes.join(', ')} says it)` : '');
}

/**
 * @param {string} key
 * @param {string} label
 * @param {Element[]} content
 */
function fold(key, label, content, source = '') {
  const details = make('details', { open: unfolded.has(key) }, make('summary', {}, label, source), content);
  details.addEventListener('toggle', () => details.hasAttribute('open') ? unfolded.add(key) : unfolded.delete(key));
  return details;
}

/** @param {Advice} advice */
const describe = ({ text, commands }) => [make('p', {}, text), ...commands.map(copyable)];

/** @param {string} command */
function copyable(command) {
  const code = make('code', {}, command);
  const button = make('button', { 'aria-label': `Copy ${command}` }, 'Copy');
  button.addEventListener('click', async () => {
    try {
      await navigator.clipboard.writeText(command);
      write(button, 'Copied');
    } catch {
      getSelection()?.selectAllChildren(code); // a page without TLS has no clipboard
      write(button, 'Selected');
    }

    setTimeout(() => write(button, 'Copy'), COPIED);
  });
  return make('p', { class: 'command' }, code, button);
}
