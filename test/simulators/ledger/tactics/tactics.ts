import type { RandomSource } from '../../kit/random-source.ts';
import type { World } from '../world/world.ts';
import { delegate, exhaustEntries, flee, skim } from './delegation.ts';
import { abandonedBranch, doubleSign, outlastCover } from './evidence.ts';
import { floodBatches, floodExpired, floodVotes, probe, restart } from './floods.ts';
import { errands, payroll, petition, profiles } from './goals.ts';
import { grind, hideLock } from './grind.ts';
import { churn, govern, newcomers, outage, relays, transfers } from './honest.ts';
import { stealKeys } from './listed-keys.ts';
import { buyVotes, ignoreOutage } from './outsider.ts';
import { coup, referenda } from './referenda.ts';
import { stampAhead, stampBehind, stuff, subsidize } from './rewards.ts';
import { search, spray } from './search.ts';
import type { Tactic } from './tactic.ts';
import { abstain, censor, omitVotes, reorder, steer, withhold } from './turns.ts';

type Row = readonly [create: (world: World, random: RandomSource) => Tactic, summary: string];

/** In the order in which they act on a block. */
export const TACTICS = {
  transfers: [transfers, 'honest: users send transfers, and some empty their account'],
  relays: [relays, 'honest: a servicer claims and proves every session'],
  govern: [govern, 'honest: the owner changes parameters and owners'],
  subsidize: [subsidize, "honest: the owner changes the rate of the treasury's rewards"],
  churn: [churn, 'honest: small validators join, pause and leave'],
  delegate: [delegate, 'honest: validators set commissions, and holders delegate, move and leave'],
  referenda: [referenda, 'honest: holders submit referenda, vote and execute'],
  newcomers: [newcomers, 'honest: large validators join just before the outage'],
  outage: [outage, "honest: one validator's node stops"],
  profiles: [profiles, 'honest, with a node: all validators publish profiles'],
  errands: [errands, 'honest, with a node: users transfer, pause, unpause, vote and undelegate'],
  payroll: [payroll, 'honest, with a node: batches pay new accounts, and some lack their price'],
  petition: [petition, 'honest, with a node: a user submits the referenda that pass a dry run, and executes them'],
  restart: [restart, 'honest, with a node: it restarts during a flood'],
  'ignore-outage': [ignoreOutage, 'honest: validators pause, unstake and raise stakes while one is offline'],
  'buy-votes': [buyVotes, 'moves delegations until an offline validator has a third of the votes'],
  'flood-batches': [floodBatches, 'sends more batches of transfers than blocks take'],
  'flood-votes': [floodVotes, 'sends votes and withdrawals of delegators with 16 positions'],
  'flood-expired': [floodExpired, 'sends thousands of expired transfers at once'],
  probe: [probe, 'fills the mempool again after a flood, and that of a new node for comparison'],
  withhold: [withhold, 'lets some or all of its rounds time out'],
  grind: [grind, "withholds an epoch's last blocks to choose the best seed"],
  'hide-lock': [hideLock, "like grind, but from version 6 it also sees an honest leader's beacon before it chooses"],
  abstain: [abstain, 'stops voting for a while'],
  'omit-votes': [omitVotes, "leaves out its victims' votes, and hides its blocks from them"],
  'steal-keys': [stealKeys, 'stakes listed keys of others'],
  censor: [censor, 'leaves out evidence and all transactions of others'],
  'double-sign': [doubleSign, 'reports a double sign of its own in every block'],
  'abandoned-branch': [abandonedBranch, 'reports the checkpoints of a branch that all validators signed'],
  'outlast-cover': [outlastCover, "offends and raises its stake around the end of a slash's cover"],
  skim: [skim, 'enters and leaves bonds with odd amounts, also in batches that fail'],
  'exhaust-entries': [exhaustEntries, 'uses up its unbonding entries, leaves in full, and delegates again'],
  flee: [flee, 'moves its delegations away between a double sign and the evidence'],
  coup: [coup, 'votes for its own referenda, and moves its tokens to be counted twice'],
  spray: [spray, 'sends random messages of every type'],
  stuff: [stuff, 'adds transfers to its own blocks, and creates accounts'],
  'stamp-ahead': [stampAhead, 'gives its blocks the latest timestamp'],
  'stamp-behind': [stampBehind, 'gives its blocks the earliest timestamp'],
  reorder: [reorder, 'shuffles and repeats transactions'],
  steer: [steer, 'pauses and unpauses its validators to get the next turn'],
  'search-stake': [search('stake'), 'searches for blocks that raise its share of the votes'],
  'search-income': [search('income'), 'searches for blocks that raise its balances'],
  'search-harm': [search('harm'), 'searches for blocks that cost others stake, funds or presence'],
  'search-turns': [search('turns'), 'searches for blocks that give it the next turn'],
} as const satisfies Record<string, Row>;

export type TacticName = keyof typeof TACTICS;
export const TACTIC_NAMES = Object.keys(TACTICS) as TacticName[];
