import * as z from 'zod';
import { sleep } from '../../../actors/pocket/api/client/abort.ts';
import type { Connection, RequestOptions } from '../../../actors/pocket/api/client/connection.ts';
import { checkTimeout, isOutage } from '../../../actors/pocket/api/client/errors.ts';
import { RESULT_MAX_FEE_EXCEEDED } from '../../../actors/pocket/chain/transactions/submission-codes.ts';
import { CodedError, orNull } from '../../../runtime/errors.ts';
import { errorWithFix } from '../errors.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { CommittedTransaction } from '../queries/types.ts';
import { submitOnce } from './submit-once.ts';

const STALL_MS = 60_000;
const POLL_MS = 200;
/** Most transactions are committed sooner, and are never submitted again. */
const RESUBMIT_BLOCKS = 5n;

/** A submitted transaction, and the heights at which it can be committed. */
export interface PendingTransaction {
  readonly hash: string;
  readonly firstHeight: bigint;
  readonly lastHeight: bigint;
  /** True if the node has reported that an earlier block contains it. */
  readonly isCommitted?: boolean;
  /** Set if it has a maximum fee. Nodes drop it while it costs more, so it is submitted again during the wait. */
  readonly bytes?: Uint8Array;
}

export interface CommitOptions extends RequestOptions {
  /** The wait ends when the node commits no block, or does not respond, for this long. Default: 60 s. */
  readonly stallMs?: number | undefined;
  /** Called with the node's reason when the cost has risen above the maximum fee. The wait goes on, because it may fall again. */
  readonly onMaxFeeExceeded?: ((reason: string) => void) | undefined;
}

/**
 * Waits until the transaction is committed or has expired. A committed transaction may have failed.
 * @throws TX_EXPIRED, TX_NOT_COMMITTED, ABORTED, and the node's own errors
 */
export async function awaitCommit(
  node: QueryClient,
  pending: PendingTransaction,
  options: CommitOptions = {},
): Promise<CommittedTransaction> {
  const stallMs = checkTimeout('stallMs', options.stallMs ?? STALL_MS);
  let deadline = performance.now() + stallMs;
  let highest = -1n;
  let resubmitHeight = pending.firstHeight + RESUBMIT_BLOCKS;
  let refusal: string | null = null;
  while (performance.now() < deadline) {
    try {
      // The height is read first: a transaction that is missing afterwards is in no block up to that height.
      const height = await node.height(options);
      if (height > highest) [highest, deadline] = [height, performance.now() + stallMs];
      const committed = await node.transaction(pending.hash, options);
      if (committed !== null) return committed;
      if (height >= pending.lastHeight) throw await expiryError(node, pending, refusal, options);
      if (pending.bytes !== undefined && height >= resubmitHeight) {
        resubmitHeight = height + RESUBMIT_BLOCKS;
        const { code, message } = await submitOnce(node, pending.bytes, options);
        if (code === RESULT_MAX_FEE_EXCEEDED && refusal === null) options.onMaxFeeExceeded?.(message);
        if (code === RESULT_MAX_FEE_EXCEEDED) refusal = message;
      }
    } catch (error) {
      if (!isOutage(error)) throw error;
    }
    await sleep(POLL_MS, options.signal);
  }
  throw unknownOutcome(pending, `${node.url} reported no new block for ${stallMs / 1_000} s`);
}

/** @throws TX_REFUSED, with the transaction in `data.transaction`, if it failed in its block */
export function checkSucceeded(transaction: CommittedTransaction): void {
  const { resultCode: code, error, hash } = transaction;
  if (code === 0) return;
  const message = `the transaction failed in the block, and its fee was charged (code ${code}: ${error || 'no reason given'})`;
  throw new CodedError('TX_REFUSED', message, { code, hash, transaction });
}

/** False if the node has pruned the block, started from a later snapshot, or has not reached it. */
export async function hasBlock(node: Connection, height: bigint, options?: RequestOptions): Promise<boolean> {
  const path = `/v1/query/tx_hashes?from=${height}&to=${height}`;
  const blocks = await orNull(node.requestJson(path, null, z.array(z.unknown()), options), 'HEIGHT_PRUNED');
  return blocks !== null && blocks.length > 0;
}

async function expiryError(
  node: QueryClient,
  pending: PendingTransaction,
  refusal: string | null,
  options: RequestOptions,
): Promise<CodedError> {
  const { hash, firstHeight, lastHeight } = pending;
  if (pending.isCommitted)
    return unknownOutcome(
      pending,
      `${node.url} says that it is committed, in a pruned block or under another signature`,
    );
  // A node that pruned the blocks, or skipped them with a snapshot, cannot tell what they contained.
  if (!(await hasBlock(node, firstHeight, options)))
    return unknownOutcome(pending, `${node.url} does not have block ${firstHeight}`);
  const message = `Transaction ${hash} expired at height ${lastHeight} and was not committed. No fee was charged. It is safe to send again.`;
  if (refusal === null) return new CodedError('TX_EXPIRED', message, { hash });
  return new CodedError('TX_EXPIRED', `${message} The node had dropped it: ${refusal}`, {
    hash,
    code: RESULT_MAX_FEE_EXCEEDED,
  });
}

export function unknownOutcome({ hash, lastHeight }: PendingTransaction, cause: string): CodedError {
  const problem = `The outcome of transaction ${hash} is unknown: ${cause}. It is valid up to height ${lastHeight}.`;
  const fix = 'Look it up by its hash after that height before you send it again.';
  return errorWithFix('TX_NOT_COMMITTED', problem, fix, { hash, lastHeight });
}
