import { activatedAt, type Schedule, withChanges } from '#chain/activation/activation.ts';
import { MAX_STAKED_VALIDATORS, type VoteWeight } from '#chain/consensus/validators.ts';
import { initialVotingEntries, VOTE_WEIGHT } from '#chain/consensus/voting-rules.ts';
import { min } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type Genesis, maxValidators } from '#chain/genesis/genesis.ts';
import { missedBlocksLimit } from '#chain/governance/downtime.ts';
import { EVIDENCE_AGE } from '#chain/governance/param-rules.ts';
import { LARGEST } from '#chain/governance/parameters.ts';
import { type Params, protocolVersion } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { isIbcEnabled } from '#chain/ibc/ibc-feature.ts';
import { type RelayRules, readRelayRules, relayRulesOf } from '#chain/relays/relay-rules.ts';
import {
  ACTOR_APP,
  ACTOR_FISHERMAN,
  ACTOR_GATEWAY,
  ACTOR_SERVICER,
  ACTOR_TYPE_NAMES,
  ACTOR_VALIDATOR,
} from '#chain/state/actor.ts';
import { integerParam } from '#chain/state/param-value.ts';
import {
  POOL_APP_STAKE,
  POOL_FISHERMAN_STAKE,
  POOL_GATEWAY_STAKE,
  POOL_IBC_ESCROW,
  POOL_PROPOSER_REWARD,
  POOL_SERVICER_STAKE,
  POOL_VALIDATOR_STAKE,
  POOLS,
} from '#chain/state/pools.ts';
import { type StateSpace, stateSpaceOf, withInitialLimit } from '#chain/state/state-size.ts';
import { type RewardTerms, treasuryRewardPpm } from '#chain/state/treasury.ts';
import { IBC_BYTE_FEE_PARAM, transactionFee } from '#chain/transactions/fees.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { SEND_FEE_PARAM } from '#chain/transactions/rows/send.ts';
import { CodedError } from '#runtime/errors.ts';

/**
 * The most transactions in a block on any network. A full block of transfers verifies in a quarter of a second on
 * one core, well within a round's timeout.
 */
export const MAX_BLOCK_TRANSACTIONS = 10_000;

/**
 * The most staked actors of each other type. Persistence keeps them in memory. At the default minimum stake,
 * that many hold a billion POKT.
 */
const MAX_STAKED_ACTORS = 65_536;

/** The staking rules of one actor type. */
export interface StakingRules {
  /** Hex address of the pool that holds the stakes. */
  readonly pool: string;
  /** uPOKT. */
  readonly minimumStake: bigint;
  /** Blocks from unstaking to the payout. */
  readonly unstakingBlocks: bigint;
  readonly minimumPauseBlocks: bigint;
  /** An actor that stays paused for longer is unstaked. */
  readonly maxPauseBlocks: bigint;
  readonly maxChains: number;
  /** The most actors that can be staked at once. */
  readonly maxActors: number;
}

/** The actor types that can be staked, with their names in parameters. */
const VALIDATORS = {
  type: ACTOR_VALIDATOR,
  name: 'validator',
  pool: POOL_VALIDATOR_STAKE,
  maxActors: MAX_STAKED_VALIDATORS,
};
/** The types on a network with relays. */
const STAKED_TYPES = [
  VALIDATORS,
  { type: ACTOR_APP, name: 'app', pool: POOL_APP_STAKE, maxActors: MAX_STAKED_ACTORS },
  { type: ACTOR_SERVICER, name: 'servicer', pool: POOL_SERVICER_STAKE, maxActors: MAX_STAKED_ACTORS },
] as const;
/** The types that a protocol rule adds. */
const LATER_TYPES = [
  { type: ACTOR_FISHERMAN, name: 'fisherman', pool: POOL_FISHERMAN_STAKE, rule: 'reports' },
  { type: ACTOR_GATEWAY, name: 'gateway', pool: POOL_GATEWAY_STAKE, rule: 'stakedGateways' },
] as const;

/** The rules of one block. They are the same on all nodes of a network. */
export interface LedgerRules extends RewardTerms {
  /** The protocol version. See `hasRule`. */
  readonly version: number;
  /** The parameters in force. A change by one of the block's transactions applies from the next block. */
  readonly params: Params;
  /** The parameters that change at the start of the block. */
  readonly activated: Params;
  readonly schedule: Schedule;
  readonly networkId: string;
  readonly addressPrefix: string;
  readonly token: string;
  readonly maxBlockBytes: number;
  readonly txWindowBlocks: bigint;
  readonly allowV1Transactions: boolean;
  /** uPOKT that a message costs, by the name of its parameter. */
  readonly fees: ReadonlyMap<string, bigint>;
  /** Whole percent of a block's fees that its proposer gets; the rest is the DAO's. */
  readonly proposerPercentage: bigint;
  /** The maximum size of the validator set. */
  readonly validatorLimit: number;
  /** The network keeps it when the weight becomes a parameter. */
  readonly genesisVoteWeight: VoteWeight;
  /** By actor type. */
  readonly staking: ReadonlyMap<number, StakingRules>;
  /** A validator is slashed when it has missed this many consecutive blocks. */
  readonly maximumMissedBlocks: bigint;
  /** Whole percent of the stake. */
  readonly missedBlocksBurnPercentage: bigint;
  /** Whole percent of the stake. */
  readonly doubleSignBurnPercentage: bigint;
  /** Heights after the offence at which evidence still counts. */
  readonly maxEvidenceAge: bigint;
  /** Hex addresses that nobody can sign for. */
  readonly poolAddresses: ReadonlySet<string>;
  /** The rules of a session that begins in this block. Null if relays are never enabled. */
  readonly relays: RelayRules | null;
  /** The room in the parent's state, and its price. Null before the state is bounded. */
  readonly space: StateSpace | null;
  /** Null while the feature `ibc` is off. */
  readonly ibc: { readonly bytesPerBlock: number } | null;
}

/**
 * The rules at genesis. `rulesAt` derives those of a block from them.
 * @throws CodedError RELAY_PARAMS_INVALID
 */
export function ledgerRules(genesis: Genesis, schedule: Schedule = { relaysFrom: null }): LedgerRules {
  const relays = relayRulesOf(genesis, schedule.relaysFrom);
  return {
    networkId: genesis.networkId,
    addressPrefix: genesis.addressPrefix,
    token: genesis.token,
    maxBlockBytes: genesis.maxBlockBytes,
    emptyBlockIntervalMs: genesis.emptyBlockInterval_ms,
    txWindowBlocks: BigInt(genesis.txWindowBlocks),
    allowV1Transactions: genesis.allowV1Transactions,
    validatorLimit: maxValidators(genesis),
    genesisVoteWeight: genesis.voteWeight,
    poolAddresses: new Set(POOLS.map(({ address }) => toHex(address))),
    schedule,
    activated: new Map(),
    space: null,
    ...governedRules(relays?.params ?? genesis.params, relays),
    ibc: ibcRules(genesis.params, genesis),
  };
}

/**
 * The rules of a block.
 * @param rules the network's rules at genesis
 * @param parent the parameters in the state before the block
 * @param stateBytes the size of that state
 * @param earlier any earlier result for these `rules`. If it has the same parameters in force, they are not parsed
 * again
 */
export function rulesAt(
  rules: LedgerRules,
  parent: Params,
  height: bigint,
  stateBytes = 0,
  earlier?: LedgerRules,
): LedgerRules {
  const scheduled = activatedAt(parent, height, rules.schedule);
  const voting = scheduled.has(VOTE_WEIGHT) ? initialVotingEntries(rules.genesisVoteWeight) : [];
  const activated = withInitialLimit(withChanges(scheduled, new Map(voting)), stateBytes);
  const params = withChanges(parent, activated);
  if (!hasRule(protocolVersion(params), 'governance')) return { ...rules, activated };
  const parsed =
    earlier?.params === params
      ? earlier
      : {
          ...rules,
          ...governedRules(params, readRelayRules(params, rules.relays!.from)),
          ibc: ibcRules(params, rules),
        };
  const space = stateSpaceOf(params, stateBytes);
  // The replay key of an unbound transaction stays for ever, even if its message fails or is exempt.
  const allowV1Transactions = rules.allowV1Transactions && !space?.isScarce;
  return { ...parsed, activated, space, allowV1Transactions };
}

function ibcRules(params: Params, network: Pick<Genesis, 'networkId' | 'maxBlockBytes'>): LedgerRules['ibc'] {
  return isIbcEnabled(params, network) ? { bytesPerBlock: Number(integerParam(params, 'ibc_bytes_per_block')) } : null;
}

/** The rules that depend on parameters. Those are checked at genesis and when they change. */
function governedRules(params: Params, relays: RelayRules | null) {
  const stakedTypes = relays === null ? [VALIDATORS] : STAKED_TYPES;
  return {
    version: protocolVersion(params),
    params,
    fees: fees(params),
    proposerPercentage: integerParam(params, 'proposer_percentage_of_fees'),
    treasuryRewardPpm: treasuryRewardPpm(params),
    staking: new Map([
      ...stakedTypes.map((row) => [row.type, stakingRulesOf(params, row)] as const),
      ...LATER_TYPES.filter(({ rule }) => hasRule(protocolVersion(params), rule)).map(
        (row) => [row.type, laterStakingRulesOf(params, row)] as const,
      ),
    ]),
    maximumMissedBlocks: missedBlocksLimit(
      protocolVersion(params),
      integerParam(params, 'validator_maximum_missed_blocks'),
    ),
    missedBlocksBurnPercentage: integerParam(params, 'missed_blocks_burn_percentage'),
    doubleSignBurnPercentage: integerParam(params, 'double_sign_burn_percentage'),
    maxEvidenceAge: integerParam(params, EVIDENCE_AGE),
    relays,
  };
}

/** The rules for relays in a block of this height; null before they begin. */
export function relaysAt({ relays }: LedgerRules, height: bigint): RelayRules | null {
  return relays !== null && height >= relays.from ? relays : null;
}

/** The hex addresses of the pools at this height. Pools have no keys. */
export function poolsAt(rules: LedgerRules, height: bigint): string[] {
  const pools = [...rules.poolAddresses];
  if (hasRule(rules.version, 'stakedGateways')) pools.push(toHex(POOL_GATEWAY_STAKE));
  if (relaysAt(rules, height) !== null) pools.push(toHex(POOL_PROPOSER_REWARD));
  // The IBC parameters stay when the feature is turned off, and so does its pool.
  if (rules.params.has(IBC_BYTE_FEE_PARAM)) pools.push(toHex(POOL_IBC_ESCROW));
  return pools;
}

export function isPool(rules: LedgerRules, height: bigint, address: Uint8Array): boolean {
  return poolsAt(rules, height).includes(toHex(address));
}

/** The staking rules of an actor type at this height. @throws CodedError TX_ACTOR_TYPE */
export function stakeableAt(rules: LedgerRules, height: bigint, actorType: number): StakingRules {
  const found = rules.staking.get(actorType);
  if (found !== undefined && (actorType === ACTOR_VALIDATOR || relaysAt(rules, height) !== null)) return found;
  const needs = LATER_TYPES.some(({ type }) => type === actorType) ? 'protocol version 2' : 'relays';
  const text = `Staking as ${ACTOR_TYPE_NAMES[actorType]} (${actorType}) needs ${needs}, which this network does not have yet.`;
  throw new CodedError('TX_ACTOR_TYPE', text, { actor_type: actorType });
}

/** The staking rules of a type that the caller has already checked. */
export function stakingRules(rules: LedgerRules, actorType: number): StakingRules {
  return rules.staking.get(actorType)!;
}

/** uPOKT that a transaction costs. */
export function feeOf(rules: LedgerRules, prepared: { bytes: Uint8Array; transaction: { message: Message } }): bigint {
  return transactionFee(prepared.transaction.message, prepared.bytes.length, rules.fees);
}

/** `feeOf` a Send. */
export function transferFee(rules: LedgerRules): bigint {
  return rules.fees.get(SEND_FEE_PARAM) ?? 0n;
}

function fees(params: Params): ReadonlyMap<string, bigint> {
  const names = [...params.keys()].filter((name) => /^message_.*_fee$/.test(name) || name === IBC_BYTE_FEE_PARAM);
  return new Map(names.map((name) => [name, integerParam(params, name)]));
}

function stakingRulesOf(params: Params, { type, name, pool, maxActors }: (typeof STAKED_TYPES)[number]): StakingRules {
  return {
    pool: toHex(pool),
    minimumStake: integerParam(params, `${name}_minimum_stake`),
    unstakingBlocks: integerParam(params, `${name}_unstaking_blocks`),
    minimumPauseBlocks: integerParam(params, `${name}_minimum_pause_blocks`),
    maxPauseBlocks: integerParam(params, `${name}_max_pause_blocks`),
    maxChains: type === ACTOR_VALIDATOR ? 0 : Number(integerParam(params, `${name}_max_chains`)),
    maxActors,
  };
}

/** An older genesis may hold any number for these unused parameters. Clamping keeps the upgrade from failing. */
function laterStakingRulesOf(params: Params, { name, pool }: (typeof LATER_TYPES)[number]): StakingRules {
  const blocks = (suffix: string): bigint => min(integerParam(params, `${name}_${suffix}`), LARGEST);
  return {
    pool: toHex(pool),
    minimumStake: integerParam(params, `${name}_minimum_stake`),
    unstakingBlocks: blocks('unstaking_blocks'),
    minimumPauseBlocks: blocks('minimum_pause_blocks'),
    maxPauseBlocks: blocks('max_pause_blocks'),
    maxChains: Number(min(integerParam(params, `${name}_max_chains`), 1_000n)),
    maxActors: MAX_STAKED_ACTORS,
  };
}
