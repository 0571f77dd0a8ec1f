import type { RequestOptions } from '../../../actors/pocket/api/client/connection.ts';
import type { NodePosition } from '../../../actors/pocket/api/client/transport.ts';
import { broadcastTxSync, type SubmitResult } from '../../../actors/pocket/api/routes/transactions/broadcast.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import {
  isAccepted,
  RESULT_COMMITTED,
  RESULT_DUPLICATE,
  RESULT_EXPIRED,
  RESULT_OK,
} from '../../../actors/pocket/chain/transactions/submission-codes.ts';
import { CodedError, orNull } from '../../../runtime/errors.ts';
import type { QueryClient } from '../queries/query-client.ts';
import { toTransaction } from '../queries/results.ts';
import type { CommittedTransaction } from '../queries/types.ts';
import { awaitCommit, unknownOutcome } from './await-commit.ts';
import { type CommitResult, CommitRoute, isRouteRefused } from './commit-route.ts';
import type { CommitOptions, PendingTransaction } from './pending.ts';
import { RecentChain } from './recent-chain.ts';
import type { SignedTransaction } from './sign.ts';

/** The largest `tx_window_blocks` of a genesis file: the most blocks between a transaction's block and its expiry. */
const MAX_WINDOW_BLOCKS = 100_000;
/** A node's mempool learns of a commit just after its API, and may still hold a transaction of the latest blocks. */
const MEMPOOL_LAG_BLOCKS = 8;

/**
 * Resolves once the node has stored the transaction. Sending one again is harmless, also after it was committed.
 * @param isNew true if nobody can have sent it before
 * @throws TX_REFUSED, TX_NOT_COMMITTED, and the errors of Connection. After all but the first, a node may have the
 * transaction.
 */
export async function broadcastTransaction(
  node: QueryClient,
  signed: SignedTransaction,
  options: RequestOptions = {},
  isNew = false,
): Promise<PendingTransaction> {
  return toPending(node, signed, await submit(node, signed, options, isNew, null), options);
}

/**
 * Broadcasts a transaction and waits for its block, in one request if the node can.
 * @throws the errors of broadcastTransaction and awaitCommit
 */
export async function commitTransaction(
  node: QueryClient,
  signed: SignedTransaction,
  options: CommitOptions = {},
  isNew = false,
): Promise<CommittedTransaction> {
  const submission = await submit(node, signed, options, isNew, CommitRoute.of(node));
  const { committed } = submission.answer;
  if (committed !== undefined) return toTransaction(committed);
  return awaitCommit(node, await toPending(node, signed, submission, options), options);
}

interface Submission {
  readonly answer: CommitResult;
  /** The response or error of every request, on either route. */
  readonly tries: ReadonlyMap<unknown, NodePosition>;
  /** No earlier block has the transaction. */
  readonly earliest: number;
  readonly isNew: boolean;
}

async function submit(
  node: QueryClient,
  { bytes, validUntilHeight }: SignedTransaction,
  options: CommitOptions,
  isNew: boolean,
  route: CommitRoute | null,
): Promise<Submission> {
  // The height of any node is a lower limit only for a transaction that no node has seen.
  const known = isNew
    ? Number(await RecentChain.of(node).height(options)) + 1
    : Math.max(1, Number(validUntilHeight) - MAX_WINDOW_BLOCKS);
  const tries = new Map<unknown, NodePosition>();
  const recording = {
    ...options,
    onTry: (result: unknown, position: NodePosition) => void tries.set(result, position),
  };
  const answer =
    (await route?.submit(bytes, recording)) ??
    (await node.call(broadcastTxSync, { raw_hex_bytes: toHex(bytes) }, recording));
  // The chain may have been rolled back since that height was read.
  const earliest = Math.min(known, (tries.get(answer)!.height ?? known) + 1);
  return { answer, tries, earliest, isNew };
}

async function toPending(
  node: QueryClient,
  { bytes, hash, networkId, validUntilHeight: lastHeight }: SignedTransaction,
  { answer, tries, earliest, isNew }: Submission,
  options: RequestOptions,
): Promise<PendingTransaction> {
  const pending = { hash, firstHeight: BigInt(earliest), lastHeight, bytes, ...(networkId !== '' && { networkId }) };
  const { code, message } = answer;
  if (code === RESULT_OK || code === RESULT_DUPLICATE) {
    // The same response gives the node's height, and says that none of its blocks has the transaction.
    const firstHeight = BigInt(Math.max(earliest, (tries.get(answer)!.height ?? 0) - MEMPOOL_LAG_BLOCKS));
    // The node may keep the same transaction under another signature, and so under another hash.
    return { ...pending, firstHeight, hash: (code === RESULT_DUPLICATE && answer.hash) || hash };
  }
  if (code === RESULT_COMMITTED) return { ...pending, isCommitted: true };
  const refusal = `code ${code}, ${message}`;
  const mayBeElsewhere = [...tries.keys()].some(mayBeAccepted);
  const isFirstAttempt = isNew && !mayBeElsewhere;
  if (code === RESULT_EXPIRED && !isFirstAttempt) {
    if ((await orNull(awaitCommit(node, pending, options), 'TX_EXPIRED')) !== null) return pending;
  } else if (mayBeElsewhere) {
    throw unknownOutcome(pending, `one attempt may have reached a node, and another was rejected (${refusal})`);
  }
  const hint = code === RESULT_EXPIRED && isFirstAttempt ? ' It expired, and is safe to send again.' : '';
  throw new CodedError('TX_REFUSED', refusal + hint, { code, message, hash });
}

function mayBeAccepted(result: unknown): boolean {
  if (result instanceof CodedError)
    return !result.data.isRefused && !isRouteRefused(result) && result.code !== 'RPC_BUSY';
  return isAccepted((result as SubmitResult).code);
}
