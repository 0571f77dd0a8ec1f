import type { ActorKey } from '#actors/pocket/persistence/protocol.ts';
import { withChanges } from '#chain/activation/activation.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { max } from '#chain/encoding/bigint.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import {
  ACTOR_FISHERMAN,
  ACTOR_SERVICER,
  ACTOR_TYPE_NAMES,
  ACTOR_VALIDATOR,
  type Actor,
  NEW_ACTOR,
  NO_HEIGHT,
} from '#chain/state/actor.ts';
import { actorOptions } from '#chain/state/actor-options.ts';
import type { BalanceCause } from '#chain/state/balance-changes.ts';
import { coveredUntil } from '#chain/state/bond.ts';
import { listsAddress } from '#chain/state/param-value.ts';
import { needsKeyProof, requireKeyProof } from '#chain/transactions/key-proof.ts';
import type {
  MessageEditStake,
  MessagePause,
  MessageStake,
  MessageUnpause,
  MessageUnstake,
} from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { actorsOfType, allActorOverlays, type BlockState } from './block-state.ts';
import { requirePermitted } from './governance/voting.ts';
import type { ActorOverlay } from './overlays/actor-overlay.ts';
import { removeCards } from './relays/cards.ts';
import { type LedgerRules, stakingRules } from './rules.ts';

/**
 * The handlers of staking messages. Each does all its checks before it writes. An error becomes the transaction's
 * result, and the fee is kept. The rules are in docs/protocol/staking.md.
 */

/**
 * @throws INSUFFICIENT_FUNDS, STAKE_BELOW_MINIMUM, ACTOR_EXISTS, ACTORS_FULL, FISHERMAN_NOT_LISTED,
 * VALIDATOR_NOT_LISTED, VALIDATOR_RETIRED, KEY_PROOF_INVALID
 */
export function stake(state: BlockState, message: MessageStake): void {
  const rules = stakingRules(state.rules, message.actorType);
  const actors = actorsOfType(state, message.actorType);
  const address = addressOf(message.publicKey);
  const actor = { type: message.actorType, address };
  if (actors.get(toHex(address)) !== undefined) {
    throw refuse('ACTOR_EXISTS', actor, 'is already staked. Edit the stake, or wait until it is paid out');
  }
  if (actor.type === ACTOR_VALIDATOR && state.stakes.hasBond(address)) {
    throw refuse(
      'VALIDATOR_RETIRED',
      actor,
      'was paid out, and still has delegators. Withdraw for them, or stake a new key',
    );
  }
  if (actor.type === ACTOR_FISHERMAN && !listsAddress(state.rules.params, 'fisherman_allow_list', address)) {
    throw refuse(
      'FISHERMAN_NOT_LISTED',
      actor,
      'is not in fisherman_allow_list. Ask the owner of that parameter to add it',
    );
  }
  requirePermitted(state, actor);
  if (message.amount < rules.minimumStake) {
    throw refuse('STAKE_BELOW_MINIMUM', actor, `must stake at least ${rules.minimumStake} uPOKT`);
  }
  if (actors.size >= rules.maxActors) {
    throw refuse(
      'ACTORS_FULL',
      actor,
      `cannot stake: the limit of ${rules.maxActors} actors is reached. Retry after one has unstaked`,
    );
  }
  if (needsKeyProof(message, withChanges(state.rules.params, state.changedParams))) {
    requireKeyProof(message, state.rules.networkId, state.height);
  }
  payIntoPool(state, rules.pool, message.signer, message.amount, stakeCause('stake', actor));
  const { publicKey, chains, serviceUrl, amount, output, geoZone } = message;
  actors.put({
    ...NEW_ACTOR,
    ...actor,
    publicKey,
    chains,
    serviceUrl,
    stakedAmount: amount,
    output,
    ...actorOptions({ geoZone }),
  });
}

/** @throws INSUFFICIENT_FUNDS, STAKE_LOWERED, VALIDATOR_SLASHED, ACTOR_UNKNOWN, ACTOR_STATUS, TX_SIGNER_INVALID */
export function editStake(state: BlockState, message: MessageEditStake): void {
  const actor = requireEditableActor(state, message);
  if (message.amount < actor.stakedAmount) {
    throw refuse('STAKE_LOWERED', actor, `has staked ${actor.stakedAmount} uPOKT, and a stake cannot be lowered`);
  }
  if (actor.type === ACTOR_VALIDATOR && message.amount > actor.stakedAmount) requireUncovered(state, actor);
  const { pool } = stakingRules(state.rules, actor.type);
  payIntoPool(state, pool, message.signer, message.amount - actor.stakedAmount, stakeCause('stake', actor));
  const { chains, serviceUrl, amount, geoZone } = message;
  actorsOfType(state, actor.type).put({
    ...actor,
    chains,
    serviceUrl,
    stakedAmount: amount,
    ...(geoZone === actor.geoZone ? {} : { geoZone }),
  });
}

/** Otherwise the slash of a small stake would buy cover for a large one. @throws VALIDATOR_SLASHED */
export function requireUncovered({ stakes, height }: BlockState, validator: Actor): void {
  const last = coveredUntil(stakes.bond(validator.address));
  if (last === null || height > last) return;
  throw refuse('VALIDATOR_SLASHED', validator, `was slashed. Its stake cannot be raised before height ${last + 1n}`);
}

/** @throws LAST_VALIDATOR, ACTOR_UNKNOWN, ACTOR_STATUS, TX_SIGNER_INVALID */
export function unstake(state: BlockState, message: MessageUnstake): void {
  const actor = requireEditableActor(state, message);
  requireOthers(state, actor);
  beginUnstaking(state, actor);
}

/** @throws LAST_VALIDATOR, ACTOR_PAUSED, ACTOR_UNKNOWN, ACTOR_STATUS, TX_SIGNER_INVALID */
export function pause(state: BlockState, message: MessagePause): void {
  const actor = requireEditableActor(state, message);
  if (actor.pausedHeight !== NO_HEIGHT) {
    throw refuse('ACTOR_PAUSED', actor, `has been paused since height ${actor.pausedHeight}`);
  }
  requireOthers(state, actor);
  actorsOfType(state, actor.type).put({ ...actor, pausedHeight: state.height });
}

/** @throws ACTOR_NOT_PAUSED, UNPAUSE_TOO_EARLY, VALIDATOR_NOT_LISTED, ACTOR_UNKNOWN, ACTOR_STATUS, TX_SIGNER_INVALID */
export function unpause(state: BlockState, message: MessageUnpause): void {
  const actor = requireEditableActor(state, message);
  if (actor.pausedHeight === NO_HEIGHT) throw refuse('ACTOR_NOT_PAUSED', actor, 'is not paused');
  requirePermitted(state, actor);
  const first = actor.pausedHeight + stakingRules(state.rules, actor.type).minimumPauseBlocks;
  if (state.height < first) {
    throw refuse('UNPAUSE_TOO_EARLY', actor, `cannot be unpaused before height ${first}`);
  }
  actorsOfType(state, actor.type).put({ ...actor, pausedHeight: NO_HEIGHT, missedBlocks: 0n });
}

/** The actor is inactive from the next height. Its stake is paid out at the end of `unstakingHeight`. */
export function beginUnstaking(state: BlockState, actor: Actor): void {
  const { unstakingBlocks } = stakingRules(state.rules, actor.type);
  const heights = [state.height + unstakingBlocks, ...openSettlements(state, actor)];
  const unstakingHeight = heights.reduce(max);
  actorsOfType(state, actor.type).put({ ...actor, unstakingHeight });
}

/** A member of a session stays until its last claim or report is settled, whatever the parameters have become. */
function openSettlements({ rules, relays }: BlockState, { type }: Actor): bigint[] {
  if (type === ACTOR_VALIDATOR || !hasRule(rules.version, 'governance')) return [];
  return relays!.sessions.map((session) => relays!.windowsOf(session).lastSettlement);
}

/** At the end of a block, pays due stakes to their output addresses. Report cards and profiles go with their actor. */
export function payOutStakes(state: BlockState): void {
  for (const actors of allActorOverlays(state)) {
    for (const actor of dueActors(actors.list(), state.height)) {
      const { pool } = stakingRules(state.rules, actor.type);
      state.pools.add(pool, -actor.stakedAmount);
      state.accounts.add(toHex(actor.output), actor.stakedAmount, stakeCause('stake_payout', actor));
      actors.remove(actor.address);
      if (actor.type === ACTOR_SERVICER) removeCards(state.relays!.cards, actor.address);
      if (actor.type === ACTOR_VALIDATOR) retire(state, actor.address);
    }
  }
}

function retire({ stakes }: BlockState, validator: Uint8Array): void {
  const profile = stakes.profiles.get(toHex(validator));
  if (profile !== undefined) stakes.profiles.remove(profile);
  stakes.releaseBond(validator);
}

/** The account that gets a proposer's rewards. A block whose proposer is not among the validators is invalid. */
export function rewardAddress(
  { version }: LedgerRules,
  validators: Pick<ActorOverlay, 'get'>,
  proposer: Uint8Array,
): Uint8Array {
  return (hasRule(version, 'outputRewards') && validators.get(toHex(proposer))?.output) || proposer;
}

/** The actors whose stakes are paid out at the end of this height. */
export function dueActors(actors: Iterable<Actor>, height: bigint): Actor[] {
  return [...actors].filter(({ unstakingHeight }) => unstakingHeight !== NO_HEIGHT && unstakingHeight <= height);
}

/** At the end of a block, unstakes the actors that have been paused too long. */
export function unstakeLongPaused(state: BlockState): void {
  for (const actor of allActorOverlays(state).flatMap((actors) => actors.list())) {
    const { pausedHeight, unstakingHeight } = actor;
    if (pausedHeight === NO_HEIGHT || unstakingHeight !== NO_HEIGHT) continue;
    const { maxPauseBlocks } = stakingRules(state.rules, actor.type);
    if (state.height - pausedHeight > maxPauseBlocks) beginUnstaking(state, actor);
  }
}

/**
 * The actor, if the signer controls it and it is not unstaking.
 * @throws ACTOR_UNKNOWN, TX_SIGNER_INVALID, ACTOR_STATUS
 */
export function requireEditableActor(
  state: BlockState,
  { actorType: type, address, signer }: Omit<MessageUnstake, 'type'>,
): Actor {
  const actor = requireAuthorizedActor(actorsOfType(state, type), { type, address }, signer);
  requireNotUnstaking(actor);
  return actor;
}

/** Returns the actor if the signer is its operator or output address. @throws ACTOR_UNKNOWN, TX_SIGNER_INVALID */
export function requireAuthorizedActor(actors: ActorOverlay, key: ActorKey, signer: Uint8Array): Actor {
  const actor = actors.get(toHex(key.address));
  if (actor === undefined) throw refuse('ACTOR_UNKNOWN', key, 'is not staked');
  if (equalBytes(signer, actor.address) || equalBytes(signer, actor.output)) return actor;
  throw refuse('TX_SIGNER_INVALID', key, 'accepts messages only from its operator or output address');
}

/** @throws ACTOR_STATUS */
export function requireNotUnstaking(actor: Actor): void {
  if (actor.unstakingHeight === NO_HEIGHT) return;
  throw refuse('ACTOR_STATUS', actor, `is unstaking. Its stake will be paid out at height ${actor.unstakingHeight}`);
}

/** The chain would halt without an active validator. @throws LAST_VALIDATOR */
function requireOthers(state: BlockState, actor: Actor): void {
  if (actor.type !== ACTOR_VALIDATOR || !state.validators.isLastActive(actor)) return;
  throw refuse('LAST_VALIDATOR', actor, 'is the last active validator. The chain would halt without it');
}

/** @throws INSUFFICIENT_FUNDS */
export function payIntoPool(
  state: BlockState,
  pool: string,
  signer: Uint8Array,
  amount: bigint,
  cause: BalanceCause,
): void {
  const payer = toHex(signer);
  const balance = state.accounts.get(payer);
  if (balance < amount) {
    throw new CodedError(
      'INSUFFICIENT_FUNDS',
      `the fee was paid, but the remaining ${balance} uPOKT do not cover ${amount}`,
      {
        address: payer,
        balance,
        needed: amount,
      },
    );
  }
  state.accounts.add(payer, -amount, cause);
  state.pools.add(pool, amount);
}

function stakeCause(reason: 'stake' | 'stake_payout', { type, address }: ActorKey): BalanceCause {
  return { reason, counterparty: toHex(address), detail: ACTOR_TYPE_NAMES[type]! };
}

function refuse(code: string, { type, address }: ActorKey, reason: string): CodedError {
  const actor = toHex(address);
  return new CodedError(code, `${ACTOR_TYPE_NAMES[type]} ${actor} ${reason}`, { actor });
}
