import { divideUp } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { type Actor, isActive, NO_HEIGHT } from '#chain/state/actor.ts';
import { type Bond, coveredUntil } from '#chain/state/bond.ts';
import { type EvidenceMessage, type MessageFalseCheckpoint, offenceOf } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from './block-state.ts';
import type { CheckpointRecord } from './checkpoints/record.ts';
import type { Offence } from './recorded-accounts.ts';
import { stakingRules } from './rules.ts';
import { beginUnstaking } from './staking.ts';

/**
 * Runs at the start of a block. A still-active validator of the parent's set that is not in the parent's certificate
 * has missed one more block. A late vote excuses it. Only the header counts, so all nodes agree.
 * @param voters hex addresses of the parent's validator set
 * @param signers hex addresses in its certificate and in the header's late votes
 */
export function countMissedBlocks(state: BlockState, voters: readonly string[], signers: ReadonlySet<string>): void {
  for (const address of voters) {
    const actor = state.validators.get(address);
    if (actor === undefined || !isActive(actor)) continue;
    if (!signers.has(address)) miss(state, actor);
    // Write only on a change, so that a healthy network writes no rows.
    else if (actor.missedBlocks > 0n) state.validators.put({ ...actor, missedBlocks: 0n });
  }
}

function miss(state: BlockState, actor: Actor): void {
  const missedBlocks = actor.missedBlocks + 1n;
  if (missedBlocks < state.rules.maximumMissedBlocks) {
    state.validators.put({ ...actor, missedBlocks });
    return;
  }
  punish(state, { ...actor, missedBlocks: 0n }, state.rules.missedBlocksBurnPercentage, 'missed_blocks');
}

/**
 * Checks that the offender can be slashed for this evidence. The caller verifies the signatures.
 * @param offender the validator in the state, if any
 * @param record needed for a false checkpoint
 * @throws EVIDENCE_OFFENDER_UNKNOWN, EVIDENCE_PUNISHED, EVIDENCE_NOT_FALSE, EVIDENCE_EXPIRED
 */
export function requireSlashable(
  offender: Actor | undefined,
  bond: Bond | undefined,
  evidence: EvidenceMessage,
  record: CheckpointRecord | null,
  version: number,
): void {
  const { address, height } = offenceOf(evidence);
  const data = { validator: toHex(address), height };
  if (offender === undefined) {
    throw new CodedError('EVIDENCE_OFFENDER_UNKNOWN', 'The offender is not a staked validator.', data);
  }
  if (isFalseCheckpoint(evidence)) record!.requireFalse(evidence.vote);
  // An abandoned branch may be longer than the chain, and its checkpoints would each count as a new offence.
  const isServingSlash = offender.pausedHeight !== NO_HEIGHT && offender.pausedHeight <= offender.punishedHeight;
  const cover = coveredUntil(bond);
  const isCoveredByPause = cover !== null || (isFalseCheckpoint(evidence) && hasRule(version, 'singleSlash'));
  const last = cover ?? offender.punishedHeight;
  if (!(isServingSlash && isCoveredByPause) && last < offenceHeight(evidence, record)) return;
  throw new CodedError(
    'EVIDENCE_PUNISHED',
    `The validator was already slashed for height ${offender.punishedHeight}. Offences up to height ${last} no longer count.`,
    data,
  );
}

/** Slashes for evidence that passed requireSlashable. Paused and unstaking validators are slashed too. */
export function slash(state: BlockState, evidence: EvidenceMessage): void {
  const offender = state.validators.get(toHex(offenceOf(evidence).address))!;
  if (isFalseCheckpoint(evidence)) state.checkpoints!.markSlashed(evidence.vote);
  const { height, rules } = state;
  const offence = isFalseCheckpoint(evidence) ? 'false_checkpoint' : 'double_sign';
  if (!hasRule(rules.version, 'singleSlash')) {
    const punishedHeight = offenceHeight(evidence, state.checkpoints);
    punish(state, { ...offender, punishedHeight }, rules.doubleSignBurnPercentage, offence);
    return;
  }
  if (hasRule(rules.version, 'slashCover')) {
    const bond = state.stakes.bond(offender.address);
    state.stakes.putBond({ ...bond, slashes: [...bond.slashes, height] });
  }
  // An unstaking validator is paused too, which marks it as serving this slash.
  const isUnstakingOnly = offender.unstakingHeight !== NO_HEIGHT && offender.pausedHeight === NO_HEIGHT;
  const pausedHeight = isUnstakingOnly ? height : offender.pausedHeight;
  punish(state, { ...offender, punishedHeight: height, pausedHeight }, rules.doubleSignBurnPercentage, offence);
}

function isFalseCheckpoint(evidence: EvidenceMessage): evidence is MessageFalseCheckpoint {
  return evidence.type === 'utility.MessageFalseCheckpoint';
}

/** A vote for a future height counts as an offence in this block, or one slash would excuse all until then. */
function offenceHeight(evidence: EvidenceMessage, record: CheckpointRecord | null): bigint {
  const { height } = offenceOf(evidence);
  return isFalseCheckpoint(evidence) && height > record!.height ? record!.height : height;
}

/**
 * Burns part of the stake, pauses the validator, and unstakes it if it falls below the minimum. The last active
 * validator is neither paused nor unstaked, because the chain would halt.
 */
function punish(state: BlockState, actor: Actor, percentage: bigint, offence: Offence): void {
  const { pool, minimumStake } = stakingRules(state.rules, actor.type);
  const isLast = state.validators.isLastActive(actor);
  const share = (actor.stakedAmount * percentage) / 100n;
  // The last validator keeps at least 1 uPOKT, so that it has voting power when votes are weighted by stake.
  const burned = isLast && share > 0n && share === actor.stakedAmount ? share - 1n : share;
  const stakedAmount = actor.stakedAmount - burned;
  state.pools.add(pool, -burned);
  state.accounts.recordSlash(toHex(actor.address), burned, offence);
  burnBond(state, actor, percentage, offence);
  const pausedHeight = isLast || !isActive(actor) ? actor.pausedHeight : state.height;
  const punished = { ...actor, stakedAmount, pausedHeight };
  state.validators.put(punished);
  const leaves = !isLast && stakedAmount < minimumStake && actor.unstakingHeight === NO_HEIGHT;
  if (leaves) beginUnstaking(state, punished);
}

/** Rounds up, so that no bond is too small to be slashed. */
function burnBond(state: BlockState, { type, address }: Actor, percentage: bigint, offence: Offence): void {
  const bond = state.stakes.bond(address);
  if (bond.tokens === 0n) return;
  const burned = divideUp(bond.tokens * percentage, 100n);
  state.stakes.putBond({ ...bond, tokens: bond.tokens - burned });
  state.pools.add(stakingRules(state.rules, type).pool, -burned);
  state.accounts.recordLoss(toHex(address), { reason: 'delegation_slash', detail: offence, burned });
}
