import type { RpcCall } from '../../../relay-wire/json-rpc.ts';
import type { ErrorKind } from '../../core/rpc/error-kind.ts';
import { findNamedBlock } from '../../core/rpc/named-block.ts';
import type { BackendView } from './backend-view.ts';
import type { ChainTracker } from './chain-tracker.ts';
import type { Observation } from './observe.ts';

/** How good a response is, from best to worst. Only `good` ends the search at once. */
export const GRADE = {
  good: 0,
  /** A head, while another servicer's higher one is neither confirmed nor refuted. */
  disputed: 1,
  /** The backend does not have the block or the transaction. */
  missing: 2,
  /** A head below the announced height, or a block of a replaced branch. */
  behind: 3,
  /** An error about the backend. */
  failed: 4,
  /** An implausible head, or a chain ID that has no majority. */
  unconfirmed: 5,
  /** From a backend of another chain, or with a refuted head. It never reaches a client. */
  wrong: 6,
} as const;

/** One backend's response to a call. */
export interface Attempt extends Observation {
  readonly view: BackendView;
  readonly error?: ErrorKind | undefined;
  /** Set if the error counts against the backend. */
  readonly reason?: string | undefined;
}

/** The height that a backend needs for a call, or -1. A call for the latest block needs what clients have seen. */
export function neededHeight(tracker: ChainTracker, call: RpcCall): bigint {
  const block = findNamedBlock(call);
  if (tracker.isSplit || block === undefined || block === 'settled') return -1n;
  if (typeof block === 'object') return tracker.numberOf(block.hash) ?? -1n;
  return typeof block === 'bigint' ? block : tracker.announced;
}

/** Grades change as other servicers respond, so all attempts are graded again each time. */
export function findBest<T extends Attempt>(
  tracker: ChainTracker,
  call: RpcCall,
  attempts: readonly T[],
  nowMs: number,
): { readonly attempt: T; readonly grade: number } {
  const graded = attempts.map((attempt) => ({ attempt, grade: gradeOf(tracker, call, attempt, nowMs) }));
  const isDisputed = graded.some(({ attempt, grade }) => attempt.isHead && grade === GRADE.unconfirmed);
  const [best] = graded.sort(
    (a, b) => a.grade - b.grade || Number((b.attempt.height ?? 0n) - (a.attempt.height ?? 0n)),
  );
  return isDisputed && best!.grade === GRADE.good ? { ...best!, grade: GRADE.disputed } : best!;
}

function gradeOf(tracker: ChainTracker, { method }: RpcCall, attempt: Attempt, nowMs: number): number {
  const { view, height = -1n, isHead, flaw, error, reason } = attempt;
  if (view.isForeign || (isHead && view.isAhead)) return GRADE.wrong;
  if (reason !== undefined) return GRADE.failed;
  if (flaw === 'missing' || error === 'no-block') return GRADE.missing;
  if (flaw === 'stale') return GRADE.behind;
  if (method === 'eth_chainId' && tracker.isSplit) return GRADE.unconfirmed;
  if (!isHead) return GRADE.good;
  if (!tracker.isPlausible(view, height, nowMs)) return GRADE.unconfirmed;
  const lag = tracker.announced - height;
  // A number can be raised to the announced height, which saves a call. A block cannot.
  const canRaise = method === 'eth_blockNumber' && lag <= tracker.rules.allowance && !tracker.isAnnouncedInDoubt(nowMs);
  return lag <= 0n || canRaise ? GRADE.good : GRADE.behind;
}
