import { type HealthReason, parseReason } from '#api/health-reason.ts';
import { HALT_CAUSES } from './halt-causes.ts';

/** The suggested fix for a health reason, and where the manual explains it. */
export interface Advice {
  readonly todo: string;
  /** Page and section. */
  readonly page: string;
}

/** A reason in the words of the node that reported it, with its fix. */
export interface Problem extends Advice {
  readonly reason: string;
}

const PAGE = 'docs/operate/troubleshooting.md';

type Fix = { readonly todo: string; readonly section: string };

const fix = (todo: string, section: string): Fix => ({ todo, section });

const DISK_FULL = fix('free space on the database disk; the node resumes automatically', 'the-disk-is-full');
const DATABASE_DOWN = fix('check that PostgreSQL is running and accepts writes', 'the-database-is-unavailable');
const ACTOR_DOWN = fix('wait a few seconds, then run `potoroo actor report`', 'an-actor-keeps-restarting');
const ACTOR_BUSY = fix('wait a few seconds; the actor is busy or restarting', 'an-actor-does-not-respond');

/** The fixes by `part: CODE`. A star stands for any part or code that has no row of its own. */
export const ADVICE: Readonly<Record<string, Fix>> = {
  ...HALT_CAUSES,
  'database: 53100': DISK_FULL,
  'database: DISK_FULL': DISK_FULL,
  'database: CHAIN_MISSING': fix(
    'wait until this new node has restored a snapshot or written genesis',
    'the-node-is-behind',
  ),
  'database: *': DATABASE_DOWN,
  'persistence: 53100': DISK_FULL,
  'persistence: DISK_FULL': DISK_FULL,
  'persistence: *': DATABASE_DOWN,
  'signer: SIGN_BEHIND': fix(
    'for a second launch, run `potoroo genesis relaunch` with a new chain_id; for a resync, add a peer that has the blocks',
    'the-genesis-file-has-changed',
  ),
  'signer: SIGNER_STANDBY_NOT_READY': fix('check the peers and the load of this standby', 'no-standby-is-ready'),
  'signer: SIGNER_NO_ACTIVE_NODE': fix('start the active node, or let this one sync', 'no-standby-is-ready'),
  'standby: *': fix(
    'check the replication and database.read_url; the primary answers meanwhile',
    'a-standby-is-not-used',
  ),
  'route: ONLY_FULL_NODES': fix(
    'connect to another validator, or set p2p.sentries here and p2p.private_peers on the sentries',
    'the-validator-has-no-route',
  ),
  'route: SENTRY_REFUSED': fix(
    'correct the sentry as the reason says; `potoroo peer list` shows the peer id of this node',
    'the-validator-has-no-route',
  ),
  'route: SENTRY_ISOLATED': fix('check p2p.peers and the firewall of that sentry', 'the-validator-has-no-route'),
  'route: *': fix('check that the sentry runs, and that this node can reach its address', 'the-validator-has-no-route'),
  'validator: FOREIGN_OUTPUT': fix(
    'add the address to output_addresses if it is yours; otherwise unstake the validator, and stake a new key',
    'someone-else-has-staked-your-key',
  ),
  'validator: PAUSED': fix(
    'run `potoroo validator unpause` before the validator is unstaked',
    'the-validator-is-paused',
  ),
  'validator: MISSED_BLOCKS': fix(
    'check the signer, peers, clock and CPU load; pause the validator for a long repair',
    'the-validator-misses-blocks',
  ),
  'validator: LOW_UPTIME': fix(
    'remove the most frequent cause; the problem clears as the validator signs new blocks',
    'the-validator-misses-blocks',
  ),
  'validator: UNSTAKING': fix(
    'wait until the stake is returned, then run `potoroo validator stake` to validate again',
    'the-validator-is-unstaking',
  ),
  'protocol: UPGRADE_NEEDED': fix('install a release that supports it, and restart the node', 'an-upgrade-is-needed'),
  'clock: *': fix('synchronize the clock of this machine with NTP', 'the-clock-is-wrong'),
  'transactions: PENDING': fix(
    'the node keeps offering them; if blocks have room, add a peer that is closer to the validators',
    'transactions-are-not-committed',
  ),
  'transactions: DROPPED': fix(
    'look up the hashes in the log, and sign again what is not committed',
    'transactions-are-not-committed',
  ),
  'consensus: SYNC_BLOCKS_PRUNED': fix(
    'connect to an archive node with `potoroo peer add`; the node resumes automatically',
    'no-peer-has-the-next-block',
  ),
  'consensus: NO_BLOCK_FOR': fix('check whether other nodes have newer blocks', 'no-new-blocks'),
  'consensus: SYNCING': fix('wait until the node has caught up', 'the-node-is-behind'),
  'consensus: CONSENSUS_STARTING': HALT_CAUSES['signer: *'],
  '*: RESTING': fix('run `potoroo actor report`; the actor restarts automatically', 'an-actor-keeps-restarting'),
  '*: RESTARTING': ACTOR_DOWN,
  '*: STARTING': ACTOR_DOWN,
  '*: ENDED': ACTOR_DOWN,
};

export function getAdvice({ part, code }: HealthReason): Advice {
  const { todo, section } = ADVICE[`${part}: ${code}`] ?? ADVICE[`${part}: *`] ?? ADVICE[`*: ${code}`] ?? ACTOR_BUSY;
  return { todo, page: `${PAGE}#${section}` };
}

/** The problems in the `reasons` of a node's health response. */
export function listProblems(texts: readonly string[]): Problem[] {
  const reasons = texts.map((text) => ({ text, ...parseReason(text) }));
  return findRootCauses(reasons).map((reason) => ({ reason: reason.text, ...getAdvice(reason) }));
}

/** The reasons that need action, without those that follow from another. A node that is syncing needs none. */
export function findRootCauses<T extends HealthReason>(reasons: readonly T[]): T[] {
  const problems = reasons.filter(({ code }) => code !== 'SYNCING');
  return problems.filter((reason) => !problems.some((other) => other !== reason && followsFrom(reason, other)));
}

/** The parts that a node needs in order to vote. */
const VOTING_PARTS = ['p2p', 'signer', 'database', 'persistence', 'utility'];

/** The parts whose trouble can keep blocks away. That of a gateway or an extension explains no halt. */
const CHAIN_PARTS = [...VOTING_PARTS, 'consensus', 'supervisor', 'route', 'validators', 'halt'];

/** Without peers there is no quorum, and without a quorum there are no blocks. */
function followsFrom({ part, code }: HealthReason, other: HealthReason): boolean {
  if (code === 'NO_BLOCK_FOR') return CHAIN_PARTS.includes(other.part);
  // A node that is cut off or cannot vote sees the others fall silent.
  if (part === 'halt') return VOTING_PARTS.includes(other.part);
  return code === 'NO_QUORUM' && other.part === 'p2p';
}

export const GENESIS_CHANGED: Advice = {
  todo: 'run `potoroo genesis relaunch` with the genesis file that this home should have',
  page: `${PAGE}#the-genesis-file-has-changed`,
};

export const FROZEN: Advice = {
  todo: 'resume the process if it is suspended (`kill -CONT`) or its container is paused; else check for swapping, and restart it',
  page: `${PAGE}#the-process-is-frozen`,
};

export const NOT_RUNNING: Advice = {
  todo: 'start the node; if it exits again, the last line of its log gives the reason',
  page: `${PAGE}#the-node-is-not-running`,
};
