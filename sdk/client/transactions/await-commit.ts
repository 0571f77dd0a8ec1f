import { sleep } from '../../../actors/pocket/api/client/abort.ts';
import type { CallOptions, Connection } from '../../../actors/pocket/api/client/connection.ts';
import { checkTimeout, isOutage } from '../../../actors/pocket/api/client/errors.ts';
import { commitWaitMs, timingOf } from '../../../actors/pocket/api/client/lifetime.ts';
import { scanBlocks, searchedIn } from '../../../actors/pocket/api/client/transaction-search.ts';
import type { SearchedHeights } from '../../../actors/pocket/api/routes/fields.ts';
import { getHealth } from '../../../actors/pocket/api/routes/node.ts';
import { broadcastTxSync, type SubmitResult } from '../../../actors/pocket/api/routes/transactions/broadcast.ts';
import { getTx } from '../../../actors/pocket/api/routes/transactions/transactions.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import {
  isAccepted,
  RESULT_COMMITTED,
  RESULT_EXPIRED,
  RESULT_MAX_FEE_EXCEEDED,
} from '../../../actors/pocket/chain/transactions/submission-codes.ts';
import { CodedError, hasCode } from '../../../runtime/errors.ts';
import { type Hex, hashToHex } from '../arguments.ts';
import { toTransaction } from '../queries/results.ts';
import type { CommittedTransaction } from '../queries/types.ts';
import { CommitRoute } from './commit-route.ts';
import type { CommitOptions, PendingTransaction } from './pending.ts';
import { orUnknownOutcome, unknownOutcome } from './unknown-outcome.ts';

export const STALL_MS = 60_000;
const POLL_MS = 200;
/** Most transactions are committed sooner, and are never submitted again. */
const RESUBMIT_BLOCKS = 5n;
/** A node that responds sooner without a commit does not wait at the moment, and is polled. */
const MIN_WAIT_MS = 1_000;
/** A proxy may give any response for a few seconds. One that lasts, such as for a wrong API key, needs the caller. */
const MAX_FAILED_POLLS = 20;

/** One node's statement that it lacks a transaction. Nodes of earlier releases do not say what they searched. */
interface Absence {
  readonly searched: SearchedHeights | undefined;
}

/**
 * Waits until the transaction is committed or has expired. A committed transaction may have failed.
 * Invariant: TX_EXPIRED never rests on one node's height and another node's search.
 * @param isSubmitted false if it may not have reached any node yet
 * @throws TX_EXPIRED, TX_NOT_COMMITTED, ABORTED, and the node's own errors
 */
export function awaitCommit(
  node: Connection,
  pending: PendingTransaction,
  options: CommitOptions = {},
  isSubmitted = true,
): Promise<CommittedTransaction> {
  return orUnknownOutcome(pending, followPending(node, pending, options, isSubmitted));
}

async function followPending(
  node: Connection,
  pending: PendingTransaction,
  options: CommitOptions,
  isSubmitted: boolean,
): Promise<CommittedTransaction> {
  const { hash, firstHeight, lastHeight, bytes } = pending;
  const stallMs = checkTimeout('stallMs', options.stallMs ?? STALL_MS);
  const ofNetwork = { ...options, requiredNetwork: pending.networkId };
  const isPruned = ({ from, to }: SearchedHeights): boolean => from > firstHeight && (isCommitted || to >= lastHeight);
  const absenceIn = ({ from }: SearchedHeights) => (from > firstHeight ? 'pruned' : 'absent');
  let isCommitted = pending.isCommitted ?? false;
  let deadline = performance.now() + stallMs;
  let highest = -1n;
  let resubmitHeight = isSubmitted ? null : 0n;
  let refusal: SubmitResult | null = null;
  let shouldWait = true;
  let failedPolls = 0;
  let extraMs: Promise<number> | undefined;
  const isSlowBlockDue = async (): Promise<boolean> => {
    extraMs ??= readExtraWaitMs(node, options);
    return performance.now() < deadline + (await extraMs);
  };
  const record = (result: SubmitResult): void => {
    isCommitted = result.code === RESULT_COMMITTED;
    shouldWait = isAccepted(result.code);
    if (isAccepted(result.code) || result.code === RESULT_EXPIRED) return;
    const isNew = refusal?.code !== result.code;
    refusal = result;
    if (isNew) options.onRefused?.(result.message);
    if (isNew && result.code === RESULT_MAX_FEE_EXCEEDED) options.onMaxFeeExceeded?.(result.message);
  };
  do {
    if (shouldWait && bytes instanceof Uint8Array && !isCommitted) {
      const sinceMs = performance.now();
      const result = await CommitRoute.of(node).submit(bytes, ofNetwork);
      if (result?.committed) return toTransaction(result.committed);
      if (result !== null) {
        record(result);
        resubmitHeight = null;
      }
      shouldWait &&= result !== null && performance.now() - sinceMs >= MIN_WAIT_MS;
    }
    try {
      const found = await lookUp(node, hash, ofNetwork, isPruned);
      if (!('searched' in found)) return found;
      const { searched } = found;
      const height = searched ? BigInt(searched.to) : await node.height(ofNetwork);
      if (height > highest) [highest, deadline] = [height, performance.now() + stallMs];
      resubmitHeight ??= height + RESUBMIT_BLOCKS;
      if (height >= lastHeight) {
        const scan = searched ? absenceIn(searched) : await scanBlocks(node, pending, ofNetwork);
        if (scan === 'pruned')
          throw unknownOutcome(pending, `${node.url} does not have block ${firstHeight}`, isCommitted);
        if (scan === 'absent' && isCommitted) throw unknownOutcome(pending, 'it has another signature there', true);
        if (scan === 'absent') throw expiredError(pending, refusal);
      } else if (bytes instanceof Uint8Array && !isCommitted && height >= resubmitHeight) {
        // The node that accepted it may be gone, or may have dropped it.
        record(await node.call(broadcastTxSync, { raw_hex_bytes: toHex(bytes) }, ofNetwork));
        resubmitHeight = height + RESUBMIT_BLOCKS;
      }
      failedPolls = 0;
    } catch (error) {
      if (!canPollAgain(error, ++failedPolls)) throw error;
    }
    await sleep(POLL_MS, options.signal);
  } while (performance.now() < deadline || (await isSlowBlockDue()));
  throw unknownOutcome(pending, `${node.url} reported no new block for ${stallMs / 1_000} s`, isCommitted);
}

/** What a network with slow blocks adds to the default `stallMs`. */
async function readExtraWaitMs(node: Connection, { stallMs, signal, timeoutMs }: CommitOptions): Promise<number> {
  if (stallMs !== undefined) return 0;
  const timing = await node.call(getHealth, undefined, { signal, timeoutMs, retries: 0 }).then(timingOf, () => ({}));
  return commitWaitMs(STALL_MS, timing) - STALL_MS;
}

/**
 * Waits for a transaction whose last valid height is unknown, so it cannot be found to have expired.
 * @throws TX_NOT_COMMITTED after `stallMs`
 */
export async function awaitHash(
  node: Connection,
  given: Hex,
  options: CommitOptions = {},
): Promise<CommittedTransaction> {
  const hash = hashToHex(given);
  return orUnknownOutcome({ hash }, followHash(node, hash, options));
}

async function followHash(node: Connection, hash: string, options: CommitOptions): Promise<CommittedTransaction> {
  const waitMs = checkTimeout('stallMs', options.stallMs ?? STALL_MS);
  let failedPolls = 0;
  for (let polls = 0, deadline = performance.now() + waitMs; polls === 0 || performance.now() < deadline; polls++) {
    try {
      const found = await lookUp(node, hash, options, ({ from }) => polls === 0 && from > 1);
      if (!('searched' in found)) return found;
      failedPolls = 0;
    } catch (error) {
      if (!canPollAgain(error, ++failedPolls)) throw error;
    }
    await sleep(POLL_MS, options.signal);
  }
  throw unknownOutcome({ hash }, `${node.url} did not report it within ${waitMs / 1_000} s`);
}

/** @param failedPolls in a row, with this one */
function canPollAgain(error: unknown, failedPolls: number): boolean {
  if (!(error instanceof CodedError)) return false;
  const { status } = error.data;
  // With a code of its own, a 400 is a node's verdict on the request.
  const isBadResponse = error.code === 'NODE_ANSWER' || (status !== undefined && status !== 400);
  return isOutage(error) || (isBadResponse && failedPolls < MAX_FAILED_POLLS);
}

/** @throws TX_REFUSED, with the transaction in `data.transaction`, if it failed in its block */
export function checkSucceeded(transaction: CommittedTransaction): void {
  const { resultCode: code, error, hash } = transaction;
  if (code === 0) return;
  const message = `the transaction failed in the block, and its fee was charged (code ${code}: ${error || 'no reason given'})`;
  throw new CodedError('TX_REFUSED', message, { code, hash, transaction });
}

/** @param isPruned true if another node should be tried, because this one lacks blocks that matter */
async function lookUp(
  node: Connection,
  hash: string,
  options: CallOptions,
  isPruned: (searched: SearchedHeights) => boolean,
): Promise<CommittedTransaction | Absence> {
  const isInsufficient = (result: unknown): boolean => {
    const searched = searchedIn(result);
    return searched !== undefined && isPruned(searched);
  };
  try {
    return toTransaction(await node.call(getTx, { hash }, { ...options, isInsufficient }));
  } catch (error) {
    if (!hasCode(error, 'TX_NOT_FOUND')) throw error;
    return { searched: searchedIn(error) };
  }
}

function expiredError({ hash, lastHeight }: PendingTransaction, refusal: SubmitResult | null): CodedError {
  const message = `Transaction ${hash} expired at height ${lastHeight} and was not committed. No fee was charged. It is safe to send again.`;
  if (refusal === null) return new CodedError('TX_EXPIRED', message, { hash });
  return new CodedError('TX_EXPIRED', `${message} The node had refused it: ${refusal.message}`, {
    hash,
    code: refusal.code,
  });
}
