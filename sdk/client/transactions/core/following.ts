import { isOutage } from '#api/client/errors.ts';
import type { SearchedHeights } from '#api/routes/fields.ts';
import type { SubmitResult } from '#api/routes/transactions/broadcast.ts';
import { max } from '#chain/encoding/bigint.ts';
import {
  isAccepted,
  RESULT_COMMITTED,
  RESULT_DUPLICATE,
  RESULT_EXPIRED,
} from '#chain/transactions/submission-codes.ts';
import { CodedError } from '#runtime/errors.ts';

/**
 * Decides how a transaction is followed until its outcome is known. `await-commit.ts` performs the actions, and stops
 * as soon as a response has the transaction in its block. Any two observations may come from different nodes.
 *
 * A round is: `submitAndWait` if that is promising, `lookUp`, `resubmit` if that is due, and `pause`.
 * Only `conclude` says "expired".
 */

/** Most transactions are committed sooner, and are never submitted again. */
const RESUBMIT_BLOCKS = 5n;
/** A node that answers this quickly without a commit is not holding requests open, so the client polls it. */
const MIN_WAIT_MS = 1_000;
/** A proxy may give any response for a few seconds. One that lasts, such as for a wrong API key, needs the caller. */
const MAX_FAILED_POLLS = 20;

/** What is known when the wait begins. */
export interface Terms {
  readonly hash: string;
  /** Only the blocks from `firstHeight` to `lastHeight` can contain the transaction, unless `isCommitted` is set. */
  readonly firstHeight: bigint;
  readonly lastHeight: bigint;
  /** True if the client has the transaction's bytes. */
  readonly canSubmit: boolean;
  /** True if a node has reported that a block contains it. It never becomes false again. */
  readonly isCommitted: boolean;
  /**
   * True if a node has had the same transaction with another signature. Either one can be committed, and a search for
   * `hash` misses the other. It never becomes false again.
   */
  readonly hasTwin: boolean;
  /** The wait ends after this long without a new block. */
  readonly stallMs: number;
}

export interface State extends Terms {
  /** The highest height reported, or -1. It proves nothing about the transaction. */
  readonly height: bigint;
  /**
   * When `height` last rose. Invariant: the wait ends, because that happens a limited number of times before
   * `lastHeight` ends it, and every round takes time.
   */
  readonly progressMs: number;
  /** When a node last reported a height, or a request failed. */
  readonly heardMs: number;
  /** No block up to this one has the transaction. Null if no node has said so. It only goes into a `Pause`. */
  readonly searchedTo: bigint | null;
  /** What a network with slow blocks adds to `stallMs`. Null until it is needed. */
  readonly extraMs: number | null;
  /** The transaction is submitted again from this height on. Null: RESUBMIT_BLOCKS after the next reported height. */
  readonly resubmitHeight: bigint | null;
  /** True while a submission that waits for the commit is promising. */
  readonly shouldWait: boolean;
  /** The latest refusal of a submission. It ends nothing, because another node may have the transaction. */
  readonly refusal: SubmitResult | null;
  /** The rounds in a row that ended in an error. */
  readonly failedPolls: number;
}

export type Observation =
  /** After `submitAndWait`. The result is null if no request was made, or if it failed. */
  | { readonly type: 'waited'; readonly result: SubmitResult | null; readonly tookMs: number }
  /** After `lookUp`. */
  | { readonly type: 'notFound'; readonly searched: SearchedHeights }
  /** After `resubmit`, with the height of that action. */
  | { readonly type: 'resubmitted'; readonly result: SubmitResult; readonly height: bigint }
  /** After `lookUp` or `resubmit`. */
  | { readonly type: 'failed'; readonly error: unknown }
  | { readonly type: 'paused' }
  | { readonly type: 'timing'; readonly extraMs: number };

/**
 * It may be short. If `searchedTo` is set, it may also last until a later block has the transaction, the chain reaches
 * `untilHeight`, or `maxMs` have passed.
 */
export interface Pause {
  readonly searchedTo: bigint | null;
  readonly untilHeight: bigint | null;
  readonly maxMs: number;
  /** What ended the round, if it failed. */
  readonly error?: unknown;
}

export type Task =
  | { readonly type: 'submitAndWait' | 'lookUp' | 'readTiming' }
  | ({ readonly type: 'pause' } & Pause)
  | { readonly type: 'resubmit'; readonly height: bigint };

export type Ending =
  | { readonly type: 'expired' }
  | { readonly type: 'unknown'; readonly reason: 'pruned' | 'otherSignature' | 'stalled' }
  | { readonly type: 'throw'; readonly error: unknown };

export interface Step {
  readonly state: State;
  readonly action: Task | Ending;
}

/**
 * @param isSubmitted false if the transaction may not have reached any node yet
 * @param watchedAt the client's height if a pause watches the blocks, which saves the first look-up. Otherwise null.
 */
export function begin(terms: Terms, isSubmitted: boolean, watchedAt: bigint | null, nowMs: number): Step {
  const progress = { height: -1n, progressMs: nowMs, heardMs: nowMs, searchedTo: null, extraMs: null, failedPolls: 0 };
  const state = { ...terms, ...progress, resubmitHeight: isSubmitted ? null : 0n, shouldWait: true, refusal: null };
  if (!isSubmitted || watchedAt === null) return beginRound(state);
  const searchedTo = terms.firstHeight - 1n;
  return pause({ ...state, searchedTo, resubmitHeight: max(watchedAt, searchedTo) + RESUBMIT_BLOCKS });
}

export function decide(state: State, observation: Observation, nowMs: number): Step {
  switch (observation.type) {
    case 'waited':
      return { state: afterWait(state, observation.result, observation.tookMs), action: { type: 'lookUp' } };
    case 'notFound':
      return onNotFound(state, observation.searched, nowMs);
    case 'resubmitted':
      return endRound({ ...record(state, observation.result), resubmitHeight: observation.height + RESUBMIT_BLOCKS });
    case 'failed':
      return onFailure({ ...state, heardMs: nowMs }, observation.error);
    case 'paused':
      return unlessStalled(state);
    case 'timing':
      return unlessStalled({ ...state, extraMs: observation.extraMs });
  }
}

export function isEnding(action: Task | Ending): action is Ending {
  return action.type === 'expired' || action.type === 'unknown' || action.type === 'throw';
}

/** True if a node that has searched these heights lacks blocks that matter now, so that another should be asked. */
export function lacksBlocks({ firstHeight, lastHeight, isCommitted }: State, { from, to }: SearchedHeights): boolean {
  return from > firstHeight && (isCommitted || to >= lastHeight);
}

/** @param failedPolls in a row, with this one */
export function canPollAgain(error: unknown, failedPolls: number): boolean {
  if (!(error instanceof CodedError)) return false;
  const { status } = error.data;
  // With a code of its own, a 400 is a node's verdict on the request.
  const isBadResponse = error.code === 'NODE_ANSWER' || (status !== undefined && status !== 400);
  return isOutage(error) || (isBadResponse && failedPolls < MAX_FAILED_POLLS);
}

/**
 * Invariant: "expired" needs a search of every block that can contain the transaction. The last of them exists then, so
 * no submission, not even one whose response was lost, can still be committed.
 * The range and the search come from one response. One node's height is never combined with another node's search.
 */
function conclude({ isCommitted, hasTwin }: State, isPruned: boolean): Ending {
  if (isPruned) return { type: 'unknown', reason: 'pruned' };
  return isCommitted || hasTwin ? { type: 'unknown', reason: 'otherSignature' } : { type: 'expired' };
}

function onNotFound(before: State, searched: SearchedHeights, nowMs: number): Step {
  const [height, isPruned] = [BigInt(searched.to), searched.from > before.firstHeight];
  const resubmitHeight = before.resubmitHeight ?? height + RESUBMIT_BLOCKS;
  const progress = height > before.height && { height, progressMs: nowMs };
  const state = { ...before, ...progress, searchedTo: isPruned ? null : height, resubmitHeight, heardMs: nowMs };
  if (height >= state.lastHeight) return { state, action: conclude(state, isPruned) };
  // The node that accepted it may be gone, or may have dropped it.
  if (needsSubmission(state) && height >= resubmitHeight) return { state, action: { type: 'resubmit', height } };
  return endRound(state);
}

/** An error says nothing about the transaction. */
function onFailure(before: State, error: unknown): Step {
  const state = { ...before, failedPolls: before.failedPolls + 1 };
  return canPollAgain(error, state.failedPolls) ? pause(state, error) : { state, action: { type: 'throw', error } };
}

function afterWait(state: State, result: SubmitResult | null, tookMs: number): State {
  if (result === null) return { ...state, shouldWait: false };
  const recorded = record(state, result);
  return { ...recorded, resubmitHeight: null, shouldWait: recorded.shouldWait && tookMs >= MIN_WAIT_MS };
}

/** "Expired" from a submission proves nothing, because an earlier submission may have been committed. */
function record(state: State, result: SubmitResult): State {
  const { code, hash } = result;
  const hasTwin = state.hasTwin || (code === RESULT_DUPLICATE && hash !== '' && hash !== state.hash);
  const refusal = isAccepted(code) || code === RESULT_EXPIRED ? state.refusal : result;
  return { ...state, refusal, hasTwin, isCommitted: code === RESULT_COMMITTED, shouldWait: isAccepted(code) };
}

function needsSubmission({ canSubmit, isCommitted }: State): boolean {
  return canSubmit && !isCommitted;
}

function beginRound(state: State): Step {
  return { state, action: { type: state.shouldWait && needsSubmission(state) ? 'submitAndWait' : 'lookUp' } };
}

function endRound(state: State): Step {
  return pause({ ...state, failedPolls: 0 });
}

function pause(state: State, error?: unknown): Step {
  const { lastHeight, resubmitHeight, isCommitted } = state;
  const isDueSooner = needsSubmission(state) && resubmitHeight !== null && resubmitHeight < lastHeight;
  const untilHeight = isDueSooner ? resubmitHeight : lastHeight;
  // A committed transaction may be in a block before `firstHeight`.
  const searchedTo = isCommitted ? null : state.searchedTo;
  return { state, action: { type: 'pause', searchedTo, untilHeight, maxMs: patienceMs(state), error } };
}

/** What was left of the time without a new block, when the client last heard from a node. */
function patienceMs({ progressMs, stallMs, extraMs, heardMs }: State): number {
  return progressMs + stallMs + (extraMs ?? 0) - heardMs;
}

/** Only a response or a failure shows a stall. Time in a pause, or in the client's own queue, does not. */
function unlessStalled(state: State): Step {
  if (patienceMs(state) > 0) return beginRound(state);
  return { state, action: state.extraMs === null ? { type: 'readTiming' } : { type: 'unknown', reason: 'stalled' } };
}
