// The state of the cluster, asked for every second.

import { $, ask, clock, fill, make, pause, whenVisible, write } from '../shared/dom.js';
import { encoded } from '../shared/names.js';
import { availableOrigins, detectTunnel, knownOrigins, learn, problemOf, reachesNodes, send } from '../shared/nodes.js';
import { GAP, SPAN, ceiling, draw } from './chart.js';
import { showFindings, showOtherChecks } from './checks.js';
import { showFacts } from './facts.js';
import { findingsOf } from './findings.js';
import { update } from './history.js';
import { canChange, urlForChanges } from './homes.js';
import { showNeighbours } from './neighbours.js';
import { ago, availability, entries, leaseOf, retriesOf, size, time } from './sentences.js';

const POLL = 1_000; // milliseconds, as all times here
const REFUSED_POLL = 30_000; // after a refusal, because the key may get more rights
const REQUEST_TIMEOUT = 2_000; // a node waits up to a second for the others before it responds
const CHANGE_TIMEOUT = 30_000;
const OUTAGE = 3; // failed polls in a row. After fewer, a load balancer may only have chosen a frozen node

const cards = new Map();
const rates = [];

let last; // the last status
let isOutdated = false; // whether the page shows a status although no node gives one
let isChanging = false;

/** @returns {string[]} the names of the nodes in the last status */
export const nodeNames = () => last?.status.nodes.map(node => node.name) ?? [];

/** Returns the status from the first node that sees a majority. A node without one may be isolated, so it is the last choice. */
async function look() {
  let minority;
  for (const url of availableOrigins()) {
    const at = performance.now();
    const answer = await send(url, '/cluster', { timeout: REQUEST_TIMEOUT }).catch(() => {});
    const status = answer?.ok ? await answer.json().catch(() => {}) : undefined;
    const found = { url, at, clock: clock(new Date()), status };
    if (status?.quorum) {
      return found;
    }

    minority = status && !minority?.status ? found : minority || (answer && !answer.ok && { url, refusal: await problemOf(answer) });
  }

  return minority;
}

function show(found, changes) {
  const { url, at, status } = found;
  const nodes = [...status.nodes, ...status.remoteLearners ?? []];
  learn([status.leaderUrl, url, ...nodes.map(node => node.publicUrl)]);
  update({ ...status, nodes });
  if (last && status.leader && last.leader && status.leader !== last.leader) {
    clearAnswers();
  }

  last = { ...found, leader: status.leader ?? last?.leader };
  const { checks } = status;
  const findings = findingsOf(checks);
  const { takesWrites, text } = availability(status);
  const isServing = status.quorum && status.nodes.some(node => node.name === status.leader && node.serving);
  const hasClosedPort = checks.some(({ name, state }) => name === 'public-ports' && state === 'warning'); // writes may not reach the leader
  showFindings(findings, isServing && !hasClosedPort);
  showSummary(findings[0]?.severity ?? 'good', text, takesWrites, `${status.node}, ${url}`);
  showFacts(status);
  $('api').href = `${url}/swagger`;
  showOtherChecks(checks);
  showNeighbours(status);
  $('upgrade').hidden = !changes || !status.nextLevel;
  $('upgrade').querySelector('button').onclick = () => change($('upgrade'), 'POST', 'level');
  showHomes(changes ? [] : status.nodes.filter(node => node.publicUrl));

  const commit = Math.max(...status.nodes.map(node => node.commit ?? 0));
  const before = rates.at(-1);
  const isKnown = before && at - before.at < GAP && commit >= before.commit;
  const rate = isKnown ? (commit - before.commit) * 1000 / (at - before.at) : null;
  record(rates, { at, commit, value: rate });
  write($('rate'), isKnown ? Math.round(rate).toLocaleString('en') : '');
  const most = ceiling(rates, 10);
  draw($('flow'), rates, most, `${most.toLocaleString('en')}/s`);

  nodes.forEach(node => record(cardOf(node.name).points, { at, value: node.lagMs }));
  const top = ceiling([...cards.values()].flatMap(({ points }) => points), 100); // one scale for all nodes
  for (const [name, { element, chart, points }] of cards) {
    const node = nodes.find(other => other.name === name);
    if (node) {
      showNode(element, node, status, changes);
      draw(chart, points, top, time(top));
    } else {
      element.remove();
      chart.remove();
      cards.delete(name);
    }
  }
}

const clearAnswers = () => document.querySelectorAll('#cluster .answer').forEach(answer => write(answer, ''));

function updateButtons() {
  $('cluster').classList.toggle('outdated', isOutdated);
  document.querySelectorAll('#cluster .actions button').forEach(button => button.disabled = isOutdated || isChanging);
}

/** Shows why there is no status, in place of the findings. */
function showObstacle(severity, problem, explanation) {
  showFindings([{ severity, problem, nodes: [], advice: [] }]);
  write($('verdict').children[1], explanation);
}

function showSummary(severity, summary, takesWrites, asked) {
  write($('asked'), `Asking ${asked}`);
  write($('summary'), summary);
  $('summary').hidden = !summary;
  $('summary').dataset.state = severity;
  $('summary').dataset.trouble = takesWrites ? '' : `${summary} This page keeps trying for half a minute.`;
  document.querySelectorAll('.trouble').forEach(element => write(element, $('summary').dataset.trouble));
  document.title = `${$('summary').textContent} RestReplicas`;
}

/** Shows links to the nodes' own pages if this page is not allowed to change the cluster. */
function showHomes(nodes) {
  $('homes').hidden = !nodes.length;
  fill($('homes').querySelector('span'), nodes.flatMap(({ publicUrl }) => [make('a', { href: publicUrl }, publicUrl), ' ']));
}

function record(points, point) {
  points.push(point);
  points.splice(0, points.findIndex(({ at }) => at >= point.at - SPAN));
}

function cardOf(name) {
  if (!cards.has(name)) {
    const element = $('node').content.firstElementChild.cloneNode(true);
    element.querySelector('.lead').onclick = ({ target }) => change(element, 'POST', `transfer${target.value}`);
    element.querySelector('.vote').onclick = async ({ target: { value: method } }) =>
      (method === 'PUT' || await ask('asking', `Take ${name}'s vote?`)) && change(element, method, encoded`voters/${name}`);
    $('nodes').append(element);
    const chart = $('age').content.firstElementChild.cloneNode(true);
    write(chart.querySelector('b'), name);
    $('ages').append(chart);
    cards.set(name, { element, chart, points: [] });
  }

  return cards.get(name);
}

function showNode(element, node, { leader, nodes, voters }, changes) {
  const leads = node.name === leader;
  const put = (part, text) => write(element.querySelector(part), text || '');
  element.classList.toggle('leads', leads);
  if (node.publicUrl && reachesNodes()) {
    element.querySelector('a').href = node.publicUrl;
  }

  put('a', node.name);
  put('.role', leads ? 'leader' : !node.voter ? 'learner' : node.reachable ? 'follower' : 'voter');
  put('.silence', !node.reachable && (node.heardByLeader ? 'Answers only the leader' : node.refusesSecret ? 'Refuses the secret' : 'No answer'));
  element.classList.toggle('silent', !node.reachable && !node.heardByLeader);
  put('.pushes', retriesOf(nodes.find(({ name }) => name === leader)?.pushes?.find(({ follower }) => follower === node.name)));
  put('.error', node.lastError && `Last error: ${node.lastError}`);

  const isKnownToLeader = node.silentMs != null;
  element.querySelector('.by-leader').hidden = !isKnownToLeader;
  put('.lacks', isKnownToLeader && entries(node.lagEntries));
  put('.heard', isKnownToLeader && ago(Date.now() - node.silentMs));

  element.querySelector('.by-node').hidden = !node.reachable;
  put('.staleness', node.lagMs == null ? 'of unknown age' : `up to ${time(node.lagMs)} behind`);
  put('.lag', entries(node.lagEntries ?? 0));
  put('.applied', node.applied);
  put('.version', node.version || 'earlier than the others');
  put('.space', node.space ? `${size(node.space.freeBytes)} of ${size(node.space.totalBytes)}` : 'not known');
  put('.lease', leaseOf(node));
  element.querySelector('.lease').parentElement.hidden = !leads;

  const [lead, vote] = element.querySelectorAll('.actions button');
  lead.value = leads ? '' : encoded`?to=${node.name}`;
  vote.value = node.voter ? 'DELETE' : 'PUT';
  put('.lead', changes && (leads ? voters > 1 && 'Hand leadership over' : leader && node.voter && node.reachable && `Let ${node.name} lead`));
  put('.vote', changes && leader && !leads && (node.voter ? `Make ${node.name} a learner …` : node.reachable && `Make ${node.name} a voter`));
}

/**
 * Sends a change to any node. It redirects to the leader, which fetch follows, or forwards the request. The buttons are disabled until the page shows
 * the result: otherwise the second click of a double click would undo the change.
 */
async function change(element, method, path) {
  const answer = element.querySelector('.answer');
  isChanging = true;
  updateButtons();
  clearAnswers();
  write(answer, 'Asking …');
  try {
    const response = await send(urlForChanges(last.url), `/cluster/${path}`, { method, timeout: CHANGE_TIMEOUT });
    const body = await response.json();
    const title = body.type === 'no-leader' ? '' : `${body.title} `; // that type also serves a leader whose successor has failed
    write(answer, response.ok ? '' : title + body.detail);
  } catch {
    write(answer, 'No response arrived, so the change may have happened. Check the status before you try again.');
  }

  await pause(POLL);
  isChanging = false;
  updateButtons();
}

export async function watchCluster() {
  let isOpening = true;
  let failures = 0;
  for (;;) {
    await whenVisible();
    const [found] = await Promise.all([look(), detectTunnel()]);
    const isRefused = found?.refusal?.type?.endsWith('key-refused');
    failures = found?.status ? 0 : failures + 1;
    if (!found?.refusal?.type && failures > 0 && failures < OUTAGE) {
      continue;
    }

    isOutdated = !found?.status && last !== undefined;
    if (found?.status) {
      show(found, await canChange(found.status));
    } else if (found) {
      showObstacle('warning', found.refusal.title, found.refusal.detail);
      showSummary('warning', '', true, found.url);
      if (isOpening && isRefused && !$('cluster').hidden) {
        location.replace('#/data'); // most keys have the right to read documents
      }
    } else {
      showObstacle('critical', 'No node answers.', last ? `The status below is from ${last.clock}.` : 'They are asked again every second.');
      showSummary('critical', 'No node answers.', false, knownOrigins().join(', '));
    }

    updateButtons();
    isOpening &&= !found;
    await pause(isRefused ? REFUSED_POLL : POLL);
  }
}
