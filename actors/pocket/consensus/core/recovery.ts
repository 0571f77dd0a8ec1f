import { equalBytes } from '#chain/encoding/hex.ts';
import { compareRecord, lastOwnMessage } from './compare-record.ts';
import type { Effect } from './effect.ts';
import type { Input } from './input.ts';
import { restoreState, type SavedState } from './saved-state.ts';
import type { Start, State } from './state.ts';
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
    const order = compareRecord(s, start.record);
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

function recordBehind(s: State): Effect[] {
  const message = lastOwnMessage(s);
  if (!message) return [];
  const { height, round, step } = message;
  return [
    { kind: 'recognize', message },
    { kind: 'event', event: { kind: 'recordBehind', height, round, step } },
  ];
}
