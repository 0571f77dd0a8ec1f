import { STEP_COMMIT, STEP_DECIDE, STEP_PRECOMMIT, STEP_PREPARE } from '../../../chain/consensus/consensus.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '../../../chain/encoding/sizes.ts';
import type { State, View } from '../state.ts';

/**
 * The size of a leader's blocks on a slow uplink. The PREPARE step of a block takes longer than the PRECOMMIT step by
 * the time to send and execute the block. That time should stay within half of a round, so that rounds do not time out.
 */

/** The largest transaction still fits. Blocks below half of this are ignored, because their time is mostly noise. */
export const MIN_BUDGET_BYTES = MAX_IBC_TRANSACTION_BYTES + 4_096;

/** What one of this validator's blocks has shown. */
export interface BlockDelivery {
  readonly bytes: number;
  /** The time that its size cost, or null if the round ended without a prepareQC. */
  readonly tookMs: number | null;
}

/**
 * The most bytes of transactions that this validator proposes now, or null for no limit. With distant validators it
 * starts at the minimum: TCP needs several round trips for a first megabyte, and the same block would fail in round
 * after round.
 */
export function currentBudget({ blockBudget, distant }: State): number | null {
  return blockBudget ?? (distant.size > 0 ? MIN_BUDGET_BYTES : null);
}

/** Measures a view that ends. Null if this validator did not propose in it, or its block was not measured. */
export function measureOwnBlock({ lead, proposals, step }: View): BlockDelivery | null {
  const [sent, prepared, locked] = [STEP_PREPARE, STEP_PRECOMMIT, STEP_COMMIT].map((one) => proposals.get(one));
  if (!lead.block || !sent) return null;
  const bytes = lead.block.bytes.length;
  // A decision can overtake the steps, and then the block has not failed.
  if (!prepared) return step === STEP_DECIDE ? null : { bytes, tookMs: null };
  if (!locked) return null;
  const latencyMs = locked.acceptedMs - prepared.acceptedMs;
  return { bytes, tookMs: prepared.acceptedMs - sent.acceptedMs - latencyMs };
}

/**
 * The most bytes of transactions in the next block. A budget at most doubles with each block.
 * @param budget the current one. Null means no limit
 */
export function nextBudget(budget: number | null, { bytes, tookMs }: BlockDelivery, timeoutMs: number): number | null {
  if (bytes < MIN_BUDGET_BYTES / 2) return budget;
  if (tookMs === null) return Math.max(MIN_BUDGET_BYTES, Math.floor(bytes / 2));
  const fitting = Math.floor((bytes * timeoutMs) / 2 / Math.max(1, tookMs));
  // A block below the budget that arrived in time does not show that the budget is too high.
  if (fitting >= bytes) return budget === null ? null : Math.max(budget, Math.min(fitting, 2 * budget));
  return Math.max(MIN_BUDGET_BYTES, fitting);
}
