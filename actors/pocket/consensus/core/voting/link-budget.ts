import { STEP_COMMIT, STEP_DECIDE, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { getKnownBlock, type State } from '../state.ts';
import { stepAfter } from './phases.ts';
import { proposalTimeMs } from './schedule.ts';

/**
 * The size of a leader's blocks on a slow uplink. The PREPARE step of a block takes longer than the next step by
 * the time to send and execute the block. That time should stay within half of a round, so that rounds do not time out.
 * Time is measured, not traffic, so transactions that p2p sends by reference count only with their execution.
 */

/** The largest transaction still fits. Blocks below half of this are ignored, because their time is mostly noise. */
export const MIN_BUDGET_BYTES = MAX_IBC_TRANSACTION_BYTES + 4_096;
/** Gossip has usually delivered a block. If it has not, 20 Mbit/s still carry three copies of this within a round. */
export const FIRST_BUDGET_BYTES = 4 * MIN_BUDGET_BYTES;
/** TCP sends ten segments in its first round trip, and twice as many in each further one. */
const FIRST_WINDOW_BYTES = 14_600;
/** Learning a slow link again can cost a round, so a limit outlasts the pauses between bursts. */
const MEMORY_MS = 600_000;

/** What one block has shown. */
export interface BlockDelivery {
  readonly bytes: number;
  /** The time that its size cost, or null if the round ended without a prepareQC. */
  readonly tookMs: number | null;
  /** The time of a step without a block. */
  readonly latencyMs: number;
}

/**
 * Rule V11. The part of its limits, in bytes and in transactions, that a leader uses in this round. Each failed round
 * divides it by four: its block may have been too large to arrive, or too slow for the replicas. Without distant
 * validators the first one does not count, because it usually means an offline leader.
 */
export function blockShare(round: number, hasDistant: boolean): number {
  const failedRounds = hasDistant ? round : Math.max(0, round - 1);
  return 1 / 4 ** failedRounds;
}

/** Rule V11. The most bytes of transactions that this validator proposes now, or null for no limit. */
export function currentBudget(s: State, share: number): number | null {
  const budget = learnedBudget(s);
  return budget === null ? null : Math.max(MIN_BUDGET_BYTES, Math.floor(budget * share));
}

/** The own limit also applies, because other leaders may have faster uplinks. */
function learnedBudget({ blockBudget, sharedBudget, distant }: State): number | null {
  if (distant.size === 0) return blockBudget;
  return Math.min(blockBudget ?? Number.POSITIVE_INFINITY, sharedBudget ?? FIRST_BUDGET_BYTES);
}

/** Rule V11. Learns from the block of the view that ends. */
export function updateBudgets(s: State) {
  forgetBudgets(s);
  const delivery = measureBlock(s);
  if (!delivery || delivery.bytes < MIN_BUDGET_BYTES / 2) return;
  const { timeoutMs } = s.settings;
  s.largeBlockMs = s.nowMs;
  if (s.view.lead.kind === 'ready') s.blockBudget = nextBudget(s.blockBudget ?? learnedBudget(s), delivery, timeoutMs);
  s.sharedBudget = nextSharedBudget(s.sharedBudget ?? FIRST_BUDGET_BYTES, delivery, timeoutMs);
}

/** Only large blocks raise a lowered limit, so without them it expires. */
function forgetBudgets(s: State) {
  if (s.nowMs - s.largeBlockMs < MEMORY_MS) return;
  s.blockBudget = null;
  s.sharedBudget &&= Math.max(s.sharedBudget, FIRST_BUDGET_BYTES);
}

function measureBlock(s: State): BlockDelivery | null {
  const { lead, proposals, round, step, enteredMs, decidedMs } = s.view;
  const second = stepAfter(s, { round, step: STEP_PREPARE });
  const [proposed, prepared] = [proposals.get(STEP_PREPARE), proposals.get(second)];
  const bytes = proposed && getKnownBlock(s, proposed.blockHash)?.bytes.length;
  if (!proposed || !bytes) return null;
  // A decision can overtake the steps, and then the block has not failed.
  if (!prepared) return step === STEP_DECIDE ? null : { bytes, tookMs: null, latencyMs: 0 };
  const secondEndMs = second === STEP_COMMIT ? decidedMs : (proposals.get(STEP_COMMIT)?.acceptedMs ?? null);
  if (secondEndMs === null) return null;
  const latencyMs = secondEndMs - prepared.acceptedMs;
  // A replica does not know when the block left, and assumes the earliest time.
  const dueMs = Math.max(enteredMs, Math.min(s.earliestMs, proposalTimeMs(s, s.settings.blockIntervalMs)));
  const sentMs = lead.kind === 'ready' ? proposed.acceptedMs : Math.min(dueMs, proposed.acceptedMs);
  return { bytes, tookMs: prepared.acceptedMs - sentMs - latencyMs, latencyMs };
}

/**
 * Any leader can delay its block, so only a failed round lowers the shared budget, and at most by half. It grows to at
 * most twice the size of a block that a quorum has prepared.
 */
export function nextSharedBudget(budget: number, delivery: BlockDelivery, timeoutMs: number): number {
  const shown = nextBudget(budget, delivery, timeoutMs) ?? budget;
  if (delivery.tookMs === null) return Math.min(budget, Math.max(shown, Math.floor(budget / 2)));
  return Math.max(budget, Math.min(shown, 2 * delivery.bytes));
}

/**
 * The most bytes of transactions in the next block. A budget at most doubles with each block.
 * @param budget the current one. Null means no limit
 */
export function nextBudget(budget: number | null, delivery: BlockDelivery, timeoutMs: number): number | null {
  const { bytes, tookMs, latencyMs } = delivery;
  if (bytes < MIN_BUDGET_BYTES / 2) return budget;
  if (tookMs === null) return Math.max(MIN_BUDGET_BYTES, Math.floor(bytes / 2));
  const fitting = Math.floor((bytes * timeoutMs) / 2 / Math.max(1, tookMs));
  // A block below the budget that arrived in time does not show that the budget is too high.
  if (fitting >= bytes) return budget === null ? null : Math.max(budget, Math.min(fitting, 2 * budget));
  // Nor does one that was late only by the round trips of TCP's slow start, which a smaller block also takes.
  const slowStartMs = latencyMs * Math.log2(bytes / FIRST_WINDOW_BYTES);
  return tookMs - slowStartMs <= timeoutMs / 2 ? budget : Math.max(MIN_BUDGET_BYTES, fitting);
}
