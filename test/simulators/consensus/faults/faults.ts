import { BEHAVIOURS, type BehaviourName } from '../byzantine/behaviours.ts';

/** The faults, by their names in `--faults`. */
export const FAULTS = {
  loss: 'messages are lost',
  delay: 'messages are delayed, along with later ones on the same link',
  duplication: 'messages are delivered twice',
  reordering: 'messages are delivered out of order',
  partition: 'the network splits into partitions',
  links: 'nodes are only partly connected; the links change, and the last topology stays',
  'one-way': 'some links deliver in one direction only',
  wan: 'links have a round trip of up to 300 ms and limited bandwidth, for the whole run',
  batches: 'proposals refer to gossip batches that are late, wrong, missing, withheld or lost in a restart',
  skew: 'clocks are offset',
  drift: 'clocks run fast or slow',
  crash: 'actors and processes crash and restart',
  power: 'machines lose power and all unsynced data',
  'slow-disk': 'fsync is slow',
  load: 'blocks are full, and take each machine its own time to build and execute',
  trouble: 'actors respond with unexpected errors',
  validators: 'validators join and leave',
  idle: 'the empty interval is up to an hour, so blocks depend on transactions',
  upgrade: 'the chain starts at an earlier protocol version, from 2 on, and switches within its first blocks',
  lie: 'byzantine: reports and builds on stale certificates, serves wrong ones, claims false heights and invents their blocks',
  equivocate: 'byzantine: proposes two blocks, votes for everything',
  forge: 'byzantine: sends forged certificates',
  withhold: 'byzantine: sends decisions, proposals and votes to only some validators',
  silent: 'byzantine: sends nothing in every other view',
  replay: 'byzantine: replays old messages of any validator',
  flood: 'byzantine: floods peers with junk messages',
  swap: 'byzantine: proposes and serves other transactions under the header of a block',
  siege: 'the network helps the byzantine validators: once a block is locked, only they can make progress',
  twins: 'byzantine: two honest instances share one key, each with its own disk',
  life: 'recovery: a further, honest network has passing troubles over a long life',
  join: 'recovery: a further node joins from a snapshot, whose peers are now and then wrong, slow, silent or gone',
  wake: 'recovery: a further, idle network with unequal stakes gets a transfer, and its leader freezes or restarts',
  bursts:
    'recovery: a further network alternates between idleness and load, with restarts, wrong clocks and leaders without early blocks',
  standby:
    'recovery: a further network has two nodes and a remote signer for each key, with handovers, lagging standbys and broken active nodes',
  pause: 'topology: a validator or its sentries freeze',
  outage: 'topology: a validator or its sentries are down, for up to hours',
  signer: 'topology: a signer refuses every message, and is repaired',
  clock: 'topology: clocks are wrong by up to hours, and are corrected',
} as const;
export type Fault = keyof typeof FAULTS;

/** The faults that need `--topology`. */
export const INCIDENTS = ['pause', 'outage', 'signer', 'clock'] as const satisfies Fault[];

/** The faults of a run without a topology. */
export const ALL_FAULTS = (Object.keys(FAULTS) as Fault[]).filter((fault) => !INCIDENTS.some((one) => one === fault));

/** The faults of a run with one. Its bounds hold among honest validators. */
export const TOPOLOGY_FAULTS: readonly Fault[] = [
  'loss',
  'delay',
  'duplication',
  'reordering',
  'partition',
  'one-way',
  'crash',
  'power',
  'slow-disk',
  'trouble',
  'idle',
  ...INCIDENTS,
];

/** Names for groups of faults. */
export const FAULT_GROUPS: Readonly<Record<string, readonly Fault[]>> = {
  all: ALL_FAULTS,
  none: [],
  network: ['loss', 'delay', 'duplication', 'reordering', 'partition', 'links', 'one-way', 'wan', 'batches'],
  clocks: ['skew', 'drift'],
  chain: ['validators', 'idle', 'upgrade'],
  machines: ['crash', 'power', 'slow-disk', 'load', 'trouble'],
  recovery: ['life', 'join', 'wake', 'bursts', 'standby'],
  byzantine: [...(Object.keys(BEHAVIOURS) as BehaviourName[]), 'siege', 'twins'],
};

/** How often each happened. */
export type FaultCounts = Partial<Record<Fault, number>>;

export function addCounts(to: FaultCounts, counts: FaultCounts) {
  for (const [fault, count] of Object.entries(counts) as [Fault, number][]) to[fault] = (to[fault] ?? 0) + count;
}
