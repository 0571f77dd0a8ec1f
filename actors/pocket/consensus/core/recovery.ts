import type { SafetyRecord } from '#actors/pocket/signer/protocol.ts';
import { type ConsensusMessage, decodeQc } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { Effect } from './effect.ts';
import type { Input } from './input.ts';
import type { VerifiedQc } from './rules.ts';
import { restoreState, type SavedState } from './saved-state.ts';
import { findPendingRequest, positionOf, type Start, type State } from './state.ts';
import { type StartResult, step } from './step.ts';

/** A journaled input. */
export interface JournaledInput {
  readonly nowMs: number;
  /** The state's `nextNumber` before the input. It reveals a replay that diverges. */
  readonly number: number;
  readonly input: Input;
}

/** The contents of a journal: a saved state and all later inputs, in order. */
export interface JournalContents {
  readonly memory: SavedState;
  readonly inputs: readonly JournaledInput[];
}

/**
 * Why a journal cannot be used.
 * - `other_tip`: it belongs to another height.
 * - `diverged`: the replay failed or produced a different state.
 * - `record_ahead`: the signer has signed something that the journal does not contain.
 */
export type RecoveryFailure = 'other_tip' | 'diverged' | 'record_ahead';

/**
 * Rule R1. Rebuilds the state of the previous incarnation by replaying its journal. The effects of replayed inputs have
 * already happened and are discarded. A final `recovered` input resumes whatever was in progress. The state takes
 * ownership of the objects in `past`.
 *
 * @param start as for `begin`. The journal must match its tip and contain everything that its record shows as signed.
 * @returns the state, or the reason why the journal cannot be used. In that case, call `begin` instead.
 */
export function recover(
  start: Start,
  past: JournalContents,
  nowMs: number,
): StartResult | { unfit: RecoveryFailure; error?: unknown } {
  if (!isOf(start.tip, past.memory.height, past.memory.tipHash)) return { unfit: 'other_tip' };
  try {
    const s = restoreState(start, past.memory);
    if (!replay(s, past.inputs)) return { unfit: 'diverged' };
    // The journal ends with a commit that the database has lost.
    if (!isOf(start.tip, s.height, s.tip.blockHash)) return { unfit: 'other_tip' };
    const order = compare(s, start.record);
    if (order === 'ahead') return { unfit: 'record_ahead' };
    const effects = step(s, { kind: 'recovered' }, nowMs);
    // The signer must learn that its record is stale before it is asked to sign again.
    return { state: s, effects: order === 'behind' ? [...recordBehind(s), ...effects] : effects };
  } catch (error) {
    return { unfit: 'diverged', error };
  }
}

function isOf(tip: Start['tip'], height: bigint, tipHash: Uint8Array): boolean {
  return tip.height + 1n === height && equalBytes(tip.blockHash, tipHash);
}

/** Returns false if the replay diverges from the recorded run or hits a fatal error. */
function replay(s: State, inputs: readonly JournaledInput[]): boolean {
  return inputs.every(({ nowMs, number, input }) => {
    if (s.nextNumber !== number && input.kind !== 'recovered') return false;
    return step(s, input, nowMs).every(({ kind }) => kind !== 'fatal');
  });
}

/**
 * Rules R2 and S5. Compares the signer's record with the replayed state.
 * - `ahead`: the end of the journal is lost. The signer would refuse this state's messages for the rest of the view.
 * - `behind`: the record is an old copy, because a signature is durable in the record before it reaches the journal.
 *   The signer is shown the missing message and stops signing.
 */
function compare(s: State, record: SafetyRecord): 'ahead' | 'behind' | 'equal' {
  const lastOwn = lastOwnMessage(s);
  const { round } = s.view;
  if (record.height > s.height || (record.height === s.height && record.round > round)) return 'ahead';
  if (record.height < s.height) return lastOwn ? 'behind' : 'equal';
  if (!holds(s.prepareQc, record.prepareQc) || !holds(s.lockedQc, record.lockedQc)) return 'ahead';
  if (record.round < round) return lastOwn ? 'behind' : 'equal';
  // The message was signed but the response was lost. A repeated request returns the same signature.
  if (record.step === findPendingRequest(s, 'sign')?.request.step) return 'equal';
  const step = lastOwn?.step ?? 0;
  return record.step > step ? 'ahead' : record.step < step ? 'behind' : 'equal';
}

/** The last message of the view that was signed, whether or not it was sent. */
function lastOwnMessage({ view: { ownMessages, earlyVote } }: State): ConsensusMessage | undefined {
  const sent = [...ownMessages.values()].findLast((message) => message !== null);
  return earlyVote && (!sent || positionOf(sent) < positionOf(earlyVote)) ? earlyVote : sent;
}

/** True if `own` is the recorded certificate or one of a later round. */
function holds(own: VerifiedQc | null, recorded: Uint8Array | null): boolean {
  if (!recorded) return true;
  return own !== null && (equalBytes(own.bytes, recorded) || own.qc.round > decodeQc(recorded).round);
}

function recordBehind(s: State): Effect[] {
  const message = lastOwnMessage(s);
  if (!message) return [];
  const { height, round, step } = message;
  return [
    { kind: 'recognize', message },
    { kind: 'event', event: { kind: 'recordBehind', height, round, step } },
  ];
}
