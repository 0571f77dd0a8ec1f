import type { ActorKey } from '#actors/pocket/persistence/protocol.ts';
import { withChanges } from '#chain/activation/activation.ts';
import { activeValidators, isQuorumOf, type VoteWeight, validatorSet } from '#chain/consensus/validators.ts';
import {
  allowListInForce,
  isPermitted,
  pendingVotingEntries,
  VALIDATOR_ALLOW_LIST,
  VOTE_WEIGHT,
} from '#chain/consensus/voting-rules.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { ACTOR_VALIDATOR, type Actor, isActive } from '#chain/state/actor.ts';
import type { Epoch } from '#chain/state/epoch.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';

/** The validators against which a change of the voting parameters is checked. */
export interface Electorate {
  /** All staked validators. */
  readonly validators: readonly Actor[];
  /** Its delegated amounts count as stake. */
  readonly epoch: Epoch | null;
  /** The maximum size of the validator set. */
  readonly limit: number;
  /** The hex addresses that the header proves present. If null, validators that missed no block count. */
  readonly signers: ReadonlySet<string> | null;
}

export function electorateOf({ validators, epoch, rules, signers }: BlockState): Electorate {
  return { validators: validators.list(), epoch, limit: rules.validatorLimit, signers };
}

/** True if the validators that are signing would be a quorum under the voting parameters in `params`. */
export function keepsQuorum(params: Params, { validators, epoch, limit, signers }: Electorate): boolean {
  const allowList = params.get(VALIDATOR_ALLOW_LIST)!;
  const permitted = validators.filter(({ address }) => isPermitted(allowList, address));
  const members = activeValidators(permitted, params.get(VOTE_WEIGHT) as VoteWeight, limit, epoch?.delegated);
  const signing = permitted.filter(({ address, missedBlocks }) => signers?.has(toHex(address)) ?? missedBlocks === 0n);
  return members.length > 0 && isQuorumOf(validatorSet(members), signing);
}

/**
 * At the end of a session's last block, puts changed voting parameters into force and pauses the validators that are no
 * longer permitted. Validators may have come or gone since the change was accepted. If it is no longer safe, it waits
 * for the next session.
 */
export function applyVotingChange(state: BlockState): void {
  const { rules, height, relays, changedParams, validators } = state;
  if (!hasRule(rules.version, 'governedVoting')) return;
  const session = relays?.sessions.at(-1);
  if (session === undefined || height + 1n !== session.height + session.blocks) return;
  const params = withChanges(rules.params, changedParams);
  const entries = pendingVotingEntries(params);
  if (entries.length === 0 || !keepsQuorum(params, electorateOf(state))) return;
  for (const [name, value] of entries) changedParams.set(name, value);
  for (const actor of validators.list().filter(isActive)) {
    if (!isPermitted(params.get(VALIDATOR_ALLOW_LIST)!, actor.address))
      validators.put({ ...actor, pausedHeight: height });
  }
}

/** Guards staking and unpausing, so every active validator is permitted. @throws VALIDATOR_NOT_LISTED */
export function requirePermitted({ rules }: BlockState, { type, address }: ActorKey): void {
  if (type !== ACTOR_VALIDATOR || isPermitted(allowListInForce(rules.params), address)) return;
  const actor = toHex(address);
  const message = `validator ${actor} is not in ${VALIDATOR_ALLOW_LIST}. Ask the owner of that parameter to add it, and retry in the next session`;
  throw new CodedError('VALIDATOR_NOT_LISTED', message, { actor });
}
