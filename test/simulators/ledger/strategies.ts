import type { RandomSource } from '../kit/random-source.ts';
import { CYCLE_BLOCKS } from './tactics/floods.ts';
import type { TacticName } from './tactics/tactics.ts';
import {
  ambushNetwork,
  contestedNetwork,
  delegatedNetwork,
  founderNetwork,
  interleavedNetwork,
  launchNetwork,
  listedNetwork,
  type Network,
  openNetwork,
  quartet,
  servedNetwork,
  tinyNetwork,
} from './world/networks.ts';

/** A network, and what happens on it. */
export interface Strategy {
  readonly summary: string;
  network(random: RandomSource): Network;
  readonly tactics: readonly TacticName[];
  /** The seed adds each of these with a probability of one half. */
  readonly extras?: readonly TacticName[];
  readonly blocks: readonly [usual: number, long: number];
}

const LONG_EPOCHS = { validator_epoch_blocks: '1200', validator_maximum_missed_blocks: '3' };
const EVERYDAY: readonly TacticName[] = ['transfers', 'relays', 'govern', 'churn', 'delegate', 'referenda'];

const TABLE = {
  takeover: {
    summary: '13.1 % of the stake, in 129 validators among 50 honest ones, tries to keep every turn',
    network: (random) => ({ ...interleavedNetwork(random), params: LONG_EPOCHS }),
    tactics: ['grind', 'omit-votes', 'censor', 'steer'],
    blocks: [60, 300],
  },
  ambush: {
    summary: '33 % places its validators to lead 32 rounds of one height',
    network: ambushNetwork,
    tactics: ['withhold'],
    blocks: [100, 200],
  },
  siege: {
    summary: '33 % omits votes, censors proofs and chooses seeds, with epochs of 1,200 blocks',
    network: (random) => ({ ...contestedNetwork(random), params: LONG_EPOCHS }),
    tactics: ['relays', 'hide-lock', 'omit-votes', 'censor'],
    blocks: [150, 1_300],
  },
  'short-epochs': {
    summary: '33 % pauses, omits votes and chooses seeds across many epochs',
    network: contestedNetwork,
    tactics: ['hide-lock', 'omit-votes', 'steer'],
    extras: ['abstain', 'govern', 'subsidize', 'stamp-behind'],
    blocks: [150, 600],
  },
  'free-evidence': {
    summary: 'slashed validators try to fill blocks with evidence, and to raise a covered stake',
    network: openNetwork,
    tactics: ['double-sign'],
    extras: ['govern', 'reorder'],
    blocks: [60, 200],
  },
  'abandoned-branch': {
    summary: 'the checkpoints of a longer branch are reported against all four validators',
    network: () => ({ ...quartet('steady'), hasIbc: true }),
    tactics: ['abandoned-branch'],
    blocks: [50, 100],
  },
  'listed-keys': {
    summary: 'an outsider stakes keys of an allow list',
    network: listedNetwork,
    tactics: ['churn', 'govern', 'steal-keys'],
    extras: ['spray', 'omit-votes'],
    blocks: [130, 400],
  },
  'dead-validator': {
    summary: 'one of four validators stops',
    network: () => ({ ...quartet('mortal'), params: { validator_maximum_missed_blocks: '3' } }),
    tactics: ['outage'],
    extras: ['govern', 'delegate', 'subsidize'],
    blocks: [70, 530],
  },
  'dead-founder': {
    summary: 'the only validator with turns stops after three have joined it',
    network: founderNetwork,
    tactics: ['newcomers', 'outage'],
    blocks: [60, 200],
  },
  messages: {
    summary: 'random messages of every type, on a network in everyday use',
    network: openNetwork,
    tactics: [...EVERYDAY, 'spray', 'reorder'],
    extras: ['outage', 'withhold', 'abstain', 'omit-votes', 'censor', 'steer', 'subsidize', 'stuff', 'stamp-ahead'],
    blocks: [200, 600],
  },
  'search-turns': {
    summary: '33 % searches for turns',
    network: contestedNetwork,
    tactics: ['search-turns'],
    blocks: [50, 200],
  },
  'search-gains': {
    summary: 'a search for stake, income and harm, on a network in everyday use',
    network: openNetwork,
    tactics: [...EVERYDAY, 'search-harm'],
    extras: ['search-stake', 'search-income', 'subsidize', 'stamp-ahead'],
    blocks: [70, 200],
  },
  'outlast-cover': {
    summary: "two offenders wait for the end of a slash's cover",
    network: () => ({ ...tinyNetwork(), params: { ...LONG_EPOCHS, double_sign_burn_percentage: '5' } }),
    tactics: ['outlast-cover'],
    blocks: [100_010, 100_010],
  },
  rounding: {
    summary: 'a delegator tries to gain from the rounding of shares and rewards, and from batches that fail',
    network: delegatedNetwork,
    tactics: ['delegate', 'skim'],
    extras: ['relays', 'govern', 'churn', 'referenda', 'spray', 'reorder', 'subsidize', 'exhaust-entries', 'stuff'],
    blocks: [100, 300],
  },
  flight: {
    summary: 'delegated stake gives power to a double sign, and leaves before the evidence',
    network: delegatedNetwork,
    tactics: ['delegate', 'flee'],
    extras: ['govern', 'referenda', 'reorder', 'steer', 'subsidize', 'exhaust-entries'],
    blocks: [90, 200],
  },
  coup: {
    summary: '33 % tries to pass a referendum alone, at the lowest quorum',
    network: delegatedNetwork,
    tactics: ['delegate', 'referenda', 'coup'],
    extras: ['churn', 'censor', 'spray', 'reorder'],
    blocks: [80, 250],
  },
  floods: {
    summary: 'users need a node that is flooded with batches, heavy votes or expired transfers',
    network: (random) => servedNetwork(16, random),
    tactics: ['profiles', 'errands', 'flood-batches', 'probe'],
    extras: ['flood-votes', 'flood-expired', 'restart'],
    blocks: [CYCLE_BLOCKS, 2 * CYCLE_BLOCKS],
  },
  forecasts: {
    summary: "users rely on a node's dry runs for payments in a nearly full state, and for referenda",
    network: (random) => ({ ...servedNetwork(3, random), isScarce: true }),
    tactics: ['payroll', 'petition'],
    extras: ['errands', 'flood-batches', 'restart'],
    blocks: [CYCLE_BLOCKS, 2 * CYCLE_BLOCKS],
  },
  outsider: {
    summary: 'an outsider with unlimited funds delegates to the offline validator of an allow list',
    network: launchNetwork,
    tactics: ['outage', 'profiles', 'errands', 'buy-votes'],
    extras: ['ignore-outage', 'restart'],
    blocks: [70, 200],
  },
} satisfies Record<string, Strategy>;

export type StrategyName = keyof typeof TABLE;
export const STRATEGIES: Readonly<Record<StrategyName, Strategy>> = TABLE;
/** Seeds take them in turn, from seed 1. */
export const STRATEGY_NAMES = Object.keys(TABLE) as StrategyName[];
