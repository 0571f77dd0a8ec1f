import { HALT_CAUSES } from './halt-causes.ts';

/** The suggested fix for a health reason, and where the manual explains it. */
export interface Advice {
  readonly todo: string;
  /** Page and section. */
  readonly page: string;
}

const PAGE = 'docs/operate/troubleshooting.md';

/** Pattern of the reason (`part: CODE …`), fix, and section. The first match applies. */
export const ADVICE: readonly (readonly [RegExp, string, string])[] = [
  [
    /^(database|persistence): (53100|DISK_FULL)/,
    'free space on the database disk; the node resumes automatically',
    'the-disk-is-full',
  ],
  [/^(database|persistence): /, 'check that PostgreSQL is running and accepts writes', 'the-database-is-unavailable'],
  [
    /^signer: SIGN_BEHIND/,
    'for a second launch, run `potoroo genesis relaunch` with a new chain_id; for a resync, add a peer that has the blocks',
    'the-genesis-file-has-changed',
  ],
  ...Object.entries(HALT_CAUSES).map(([start, { todo, section }]) => [new RegExp(`^${start}`), todo, section] as const),
  [/^standby: /, 'check the replication and database.read_url; the primary answers meanwhile', 'a-standby-is-not-used'],
  [
    /^route: ONLY_FULL_NODES/,
    'connect to another validator, or set p2p.sentries here and p2p.private_peers on the sentries',
    'the-validator-has-no-route',
  ],
  [
    /^route: SENTRY_REFUSED/,
    'correct the sentry as the reason says; `potoroo peer list` shows the peer id of this node',
    'the-validator-has-no-route',
  ],
  [/^route: SENTRY_ISOLATED/, 'check p2p.peers and the firewall of that sentry', 'the-validator-has-no-route'],
  [/^route: /, 'check that the sentry runs, and that this node can reach its address', 'the-validator-has-no-route'],
  [
    /^validator: FOREIGN_OUTPUT/,
    'add the address to output_addresses if it is yours; otherwise unstake the validator, and stake a new key',
    'someone-else-has-staked-your-key',
  ],
  [/^validator: PAUSED/, 'run `potoroo validator unpause` before the validator is unstaked', 'the-validator-is-paused'],
  [
    /^validator: MISSED_BLOCKS/,
    'check the signer, peers, clock and CPU load; pause the validator for a long repair',
    'the-validator-misses-blocks',
  ],
  [
    /^validator: UNSTAKING/,
    'wait until the stake is returned, then run `potoroo validator stake` to validate again',
    'the-validator-is-unstaking',
  ],
  [/^protocol: UPGRADE_NEEDED/, 'install a release that supports it, and restart the node', 'an-upgrade-is-needed'],
  [
    /^protocol: SIGNER_OUTDATED/,
    "install this release on the signer's machine, and restart the signer",
    'an-upgrade-is-needed',
  ],
  [/^clock: /, 'synchronize the clock of this machine with NTP', 'the-clock-is-wrong'],
  [
    /^transactions: PENDING/,
    'the node keeps offering them; if blocks have room, add a peer that is closer to the validators',
    'transactions-are-not-committed',
  ],
  [
    /^transactions: DROPPED/,
    'look up the hashes in the log, and sign again what is not committed',
    'transactions-are-not-committed',
  ],
  [
    /^consensus: SYNC_BLOCKS_PRUNED/,
    'connect to an archive node with `potoroo peer add`; the node resumes automatically',
    'no-peer-has-the-next-block',
  ],
  [/^consensus: NO_BLOCK_FOR/, 'check whether other nodes have newer blocks', 'no-new-blocks'],
  [/^consensus: SYNCING/, 'wait until the node has caught up', 'the-node-is-behind'],
  [/^consensus: CONSENSUS_STARTING/, HALT_CAUSES['signer:'].todo, HALT_CAUSES['signer:'].section],
  [/: RESTING/, 'run `potoroo actor report`; the actor restarts automatically', 'an-actor-keeps-restarting'],
  [/: (RESTARTING|STARTING|ENDED)/, 'wait a few seconds, then run `potoroo actor report`', 'an-actor-keeps-restarting'],
  [/./, 'wait a few seconds; the actor is busy or restarting', 'an-actor-does-not-respond'],
];

export function getAdvice(reason: string): Advice {
  const [, todo, section] = ADVICE.find(([pattern]) => pattern.test(reason))!;
  return { todo, page: `${PAGE}#${section}` };
}

/** Health lists this as a reason for not being ready, but it needs no action. */
const SYNCING = 'consensus: SYNCING';

/** The health reasons that need action, without those that follow from another. */
export function findRootCauses(reasons: readonly string[]): string[] {
  const problems = reasons.filter((reason) => reason !== SYNCING);
  return problems.filter((reason) => !isConsequence(reason, problems));
}

/** The parts whose trouble can keep blocks away. That of a gateway or an extension explains no halt. */
const CHAIN_PART = /^(database|persistence|signer|p2p|utility|consensus|supervisor|route|validators|halt): /;

/** Without peers there is no quorum, and without a quorum there are no blocks. */
function isConsequence(reason: string, reasons: readonly string[]): boolean {
  if (reason.startsWith('consensus: NO_BLOCK_FOR'))
    return reasons.some((one) => one !== reason && CHAIN_PART.test(one));
  // A node that is cut off or cannot vote sees the others fall silent.
  if (reason.startsWith('halt: '))
    return reasons.some((one) => /^(p2p|signer|database|persistence|utility): /.test(one));
  return reason === 'validators: NO_QUORUM' && reasons.some((one) => one.startsWith('p2p: '));
}

export const GENESIS_CHANGED: Advice = {
  todo: 'run `potoroo genesis relaunch` with the genesis file that this home should have',
  page: `${PAGE}#the-genesis-file-has-changed`,
};

export const NOT_RUNNING: Advice = {
  todo: 'start the node; if it exits again, the last line of its log gives the reason',
  page: `${PAGE}#the-node-is-not-running`,
};
