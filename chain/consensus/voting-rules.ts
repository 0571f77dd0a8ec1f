import { toHex } from '../encoding/hex.ts';
import { IN_FORCE_PREFIX, type Params, protocolVersion } from '../governance/protocol-state.ts';
import { hasRule } from '../governance/versions.ts';
import { splitAddresses } from '../state/param-value.ts';
import { DEFAULT_OWNER, ownerOf } from '../state/params.ts';
import { SAFE_EPOCH_BLOCKS } from './epochs.ts';
import type { VoteWeight } from './validators.ts';

/**
 * Who may validate, and what a vote weighs. From protocol version 4, governance sets both as parameters. They take
 * effect together, at the first session start at which that is safe, so the state also holds the values that are in
 * force.
 */

export const VOTE_WEIGHT = 'vote_weight';
export const VALIDATOR_ALLOW_LIST = 'validator_allow_list';
export const VOTING_PARAMS: readonly string[] = [VOTE_WEIGHT, VALIDATOR_ALLOW_LIST];
export const VOTE_WEIGHT_IN_FORCE = IN_FORCE_PREFIX + VOTE_WEIGHT;

/** @param genesisWeight applies before protocol version 4 */
export function voteWeightInForce(params: Params, genesisWeight: VoteWeight): VoteWeight {
  return (params.get(VOTE_WEIGHT_IN_FORCE) as VoteWeight | undefined) ?? genesisWeight;
}

/** The list of permitted validators that is in force. Empty if anyone may stake. */
export function allowListInForce(params: Params): string {
  return params.get(IN_FORCE_PREFIX + VALIDATOR_ALLOW_LIST) ?? '';
}

export function isPermitted(allowList: string, address: Uint8Array): boolean {
  return allowList === '' || splitAddresses(allowList).includes(toHex(address));
}

/**
 * True if this hex address needs no key proof to stake a validator. The list's owner could as well list a dead key of its
 * own, and without a list anyone could stake one.
 */
export function canStakeAnyKey(params: Params, signer: string): boolean {
  if (!hasRule(protocolVersion(params), 'keyProofs') || allowListInForce(params) === '') return true;
  return signer === params.get(ownerOf(VALIDATOR_ALLOW_LIST)) && signer !== DEFAULT_OWNER;
}

/** The entries that put the voting parameters into force. Empty if they already are. */
export function pendingVotingEntries(params: Params): [string, string][] {
  const entries = VOTING_PARAMS.map((name): [string, string] => [IN_FORCE_PREFIX + name, params.get(name)!]);
  return entries.filter(([name, value]) => params.get(name) !== value);
}

/** The voting entries with which a network enters protocol version 4. */
export function initialVotingEntries(weight: VoteWeight, allowList = ''): [string, string][] {
  const values = new Map([
    [VOTE_WEIGHT, weight as string],
    [VALIDATOR_ALLOW_LIST, allowList],
  ]);
  return [...values, ...pendingVotingEntries(values)];
}

/**
 * A warning for a network with one vote per validator, or null if it has an allow list.
 * @param validators the size of the validator set
 */
export function openNetworkWarning(params: Params, validators: number): string | null {
  if (allowListInForce(params) !== '') return null;
  // k newcomers hold a third of the votes once 2k >= validators.
  const newcomers = Math.ceil(validators / 2);
  const cost = BigInt(newcomers) * BigInt(params.get('validator_minimum_stake') ?? 0);
  const stakes = newcomers === 1 ? '1 minimum stake' : `${newcomers} minimum stakes`;
  const fix = params.has(VOTE_WEIGHT)
    ? `Set ${VOTE_WEIGHT} to stake, or set ${VALIDATOR_ALLOW_LIST}`
    : `Set ${VOTE_WEIGHT} to stake in a new genesis file, or by governance from protocol version 4`;
  return `each validator has one vote and anyone can stake. A third of the votes, enough to halt the chain, costs ${cost} uPOKT (${stakes}). ${fix}.`;
}

/** A warning for a network whose epochs are too short for fair leaders, or null. */
export function shortEpochWarning(params: Params): string | null {
  const blocks = Number(params.get('validator_epoch_blocks') ?? SAFE_EPOCH_BLOCKS);
  if (blocks >= SAFE_EPOCH_BLOCKS) return null;
  return `epochs have only ${blocks} blocks, so a large holder can win more than its share of turns. Set validator_epoch_blocks to at least ${SAFE_EPOCH_BLOCKS}.`;
}
