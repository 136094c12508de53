// Converts GET /cluster and /cluster/history to sentences. Nothing here changes the page.

const and = new Intl.ListFormat('en-GB');
const count = new Intl.NumberFormat('en');
const NO_LEADER = 'Writes wait:';
const FAILOVER = 30_000; // milliseconds within which a new leader reports that the previous one is silent
const WRITES_AGAIN = ' Writes continue.';
const WITHOUT_LEASE = 'leads without the lease';
const BRIEF = 2_000; // milliseconds; shorter troubles are part of a change of the leader, and not shown

/** The problems of a node: a test, the text when it begins, and a function for the text when it ends. */
const troubles = [
  [node => node.damage, 'has a damaged state, and serves no reads', () => 'has a sound state again'],
  [node => node.storageLow, 'has too little disk space', () => 'has enough disk space again'],
  [node => node.lease === 'failsafe', WITHOUT_LEASE, node => node.lease === 'held' ? 'took the lease' : `no longer ${WITHOUT_LEASE}`],
];

/** The topics of the findings with which a node says that the cluster takes no writes. */
const WRITE_STOPS = ['leader', 'majority', 'storage-full'];

/** Says whether the cluster takes writes, for the header of every page. */
export function availability({ leader, checks }) {
  const stop = checks.find(check => WRITE_STOPS.includes(check.topic));
  return { takesWrites: !stop, text: stop?.problem ?? `${leader} leads.` };
}

const LEASES = new Map([['held', 'held'], ['none', 'not held'], ['failsafe', 'leads without it'], ['not-configured', 'not configured']]);

export const leaseOf = ({ lease }) => LEASES.get(lease) ?? lease;

/** Formats a number of bytes with three digits at most, in decimal units. */
export function size(bytes) {
  const units = ['bytes', 'kB', 'MB', 'GB', 'TB', 'PB'];
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), units.length - 1);
  return `${count.format(Number((bytes / 1000 ** power).toPrecision(3)))} ${units[power]}`;
}

/**
 * Converts the events of all nodes, in the order of time, to { at, node, text }. Several nodes can report the same event of the cluster: it is listed
 * only once.
 */
export function story(events) {
  const sentences = [];
  const nodes = new Map(); // name → its last status event, and whether its process runs
  const cluster = { silent: [] };
  for (const event of events) {
    const { node, at } = event;
    const say = text => sentences.push({ at, node, text });
    const takeBack = isIt => { // removes the last matching sentence if it is recent; truthy if it did
      const last = sentences.findLastIndex(({ text }) => isIt(text));
      return new Date(at) - new Date(sentences[last]?.at) < BRIEF && sentences.splice(last, 1);
    };

    // A cause is reported after the election to which it has led, so it is put before that.
    const { election } = cluster;
    const followsElection = new Date(at) - new Date(election?.sentence.at) < FAILOVER;
    const explainElection = text => {
      const first = sentences.includes(election.outage) ? election.outage : election.sentence;
      sentences.splice(sentences.indexOf(first), 0, { at: first.at, node, text });
      cluster.election = undefined;
    };
    const before = nodes.get(node) ?? {};
    if (event.event === 'process') {
      nodes.set(node, { isRunning: event.state === 'started' });
      cluster.isPlanned ||= event.state === 'stopping' && node === cluster.leader;
      say(event.state === 'stopping' ? `${node} stops.` : before.isRunning ? `${node} started again. It had ended without being stopped.` : `${node} started.`);
    } else if (event.event === 'followers') {
      // Another leader knows all voters, but perhaps not the learners that were silent before.
      const isKnown = name => node === cluster.teller || cluster.voters?.includes(name);
      for (const name of event.silent.filter(each => !cluster.silent.includes(each))) {
        const isCause = followsElection && name === election.previous && !election.isPlanned;
        (isCause ? explainElection : say)(`${name} does not answer.`);
      }

      cluster.silent.filter(name => !event.silent.includes(name) && isKnown(name)).forEach(name => say(`${name} answers again.`));
      Object.assign(cluster, { silent: event.silent, teller: node });
    } else if (event.event === 'transfer') {
      const text = `${node} hands leadership over to ${event.to}. ${event.why}`;
      if (followsElection && node === election.previous && event.to === cluster.leader) {
        sentences.splice(0, Infinity, ...sentences.filter(sentence => sentence !== election.outage));
        election.sentence.text = election.sentence.text.replace(WRITES_AGAIN, '');
        explainElection(text);
      } else {
        say(text);
        cluster.isPlanned = true;
      }
    } else if (event.event === 'status') {
      const isNew = event.term > (cluster.term ?? 0);
      if (event.leader && (isNew || (!cluster.isLed && !before.status?.leader && event.term === cluster.term))) {
        const isBrief = (cluster.isPlanned || !isNew) && takeBack(text => text.startsWith(NO_LEADER));
        const outage = isBrief ? undefined : cluster.outage;
        if (isNew || !isBrief) {
          say((isNew ? electionOf(event) : `${node} hears ${event.leader} again.`) + (outage ? WRITES_AGAIN : ''));
        }

        if (isNew) {
          cluster.election = { sentence: sentences.at(-1), outage, previous: cluster.leader, isPlanned: cluster.isPlanned };
        }

        Object.assign(cluster, { term: event.term, leader: event.leader, isLed: true, isPlanned: false, outage: undefined });
      } else if (!event.leader && before.status?.leader && cluster.isLed && event.term >= cluster.term) {
        say(`${NO_LEADER} ${node} hears no leader.`);
        Object.assign(cluster, { isLed: false, outage: sentences.at(-1) });
      }

      if (event.voters && event.leader === node && String(event.voters) !== String(cluster.voters)) {
        say(`${and.format(event.voters.toSorted())} ${event.voters.length === 1 ? 'votes' : 'vote'}.`);
        cluster.voters = event.voters;
      }

      if (event.leader === node && !event.storageFull !== !cluster.storageFull) {
        say(event.storageFull ? 'Disks are full: only deletes are accepted.' : 'All writes are accepted again.');
        cluster.storageFull = event.storageFull;
      }

      for (const [holds, begins, ends] of troubles) {
        const [was, is] = [before.status ?? {}, event].map(status => Boolean(holds(status)));
        if (was !== is && (is || !takeBack(text => text === `${node} ${begins}.`))) {
          say(`${node} ${is ? begins : ends(event)}.`);
        }
      }

      if (event.leader === node && event.lease === 'held') {
        addLease(sentences, event);
      }

      nodes.set(node, { isRunning: true, ...before, status: event });
    }
  }

  return sentences;
}

const electionOf = ({ leader, term }) => `${leader} leads, in term ${term}.`;

/** Adds the lease to the sentence of a leader's election, which a follower may have reported first. A later lease has its own sentence. */
function addLease(sentences, event) {
  const election = electionOf(event);
  const last = sentences.findLast(({ text }) => text.startsWith(election) || text === `${event.node} ${WITHOUT_LEASE}.`);
  if (last?.text === election || last?.text === election + WRITES_AGAIN) {
    last.text += ' It took the lease.';
  }
}

/** Converts the access events, which say who did what, to { at, node, text }. */
export const accesses = events => events.filter(({ event }) => event === 'access').map(({ at, node, key, request, status, refused, changed }) => ({
  at,
  node,
  text: key ? `${key} asked ${node} for ${request}: ${status}.`
    : refused ? `${node} refused ${and.format(Object.entries(refused).map(([name, n]) => `${count.format(n)} ${n === 1 ? 'request' : 'requests'} with ${name}`))}.`
    : `${node}: ${changed?.join(' ') ?? ''}`,
}));

/** Formats a staleness bound, rounded up so that it stays valid. */
export const time = ms => ms < 1000 ? `${Math.ceil(ms)} ms` : `${count.format(Math.ceil(ms / 100) / 10)} s`;
export const entries = n => `${count.format(n)} ${n === 1 ? 'entry' : 'entries'}`;

const spans = [['day', 86_400_000], ['hour', 3_600_000], ['minute', 60_000], ['second', 1_000]];
const relative = new Intl.RelativeTimeFormat('en');

/** Says how long ago a time was, in the largest unit of which at least two have passed: 47 hours ago. */
export function ago(at) {
  const passed = Math.max(0, Date.now() - new Date(at));
  const [unit, length] = spans.find(([, span]) => passed >= 2 * span) ?? spans.at(-1);
  return relative.format(-Math.floor(passed / length), unit);
}

/** Describes the leader's retries for one follower. Returns an empty string if there were none. */
export function retriesOf(pushes) {
  if (!pushes?.retries && !pushes?.failing) {
    return '';
  }

  const state = pushes.failing ? 'The last push failed. Retries' : 'Earlier retries of pushes';
  const retries = pushes.retries.toLocaleString('en');
  const breaks = pushes.circuitBreaks.toLocaleString('en');
  return `${state}: ${retries}. Circuit breaks: ${breaks}.`;
}
