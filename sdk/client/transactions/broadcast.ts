import type { RequestOptions } from '#api/client/connection.ts';
import { MAX_TX_WINDOW_BLOCKS } from '#api/client/lifetime.ts';
import type { Release } from '#api/client/slots.ts';
import type { NodePosition } from '#api/client/transport.ts';
import { broadcastTxSync, type SubmitResult } from '#api/routes/transactions/broadcast.ts';
import { toHex } from '#chain/encoding/hex.ts';
import {
  isAccepted,
  RESULT_COMMITTED,
  RESULT_DUPLICATE,
  RESULT_EXPIRED,
  RESULT_OK,
} from '#chain/transactions/submission-codes.ts';
import { CodedError, hasCode, orNull } from '#runtime/errors.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { QueryClient } from '../queries/query-client.ts';
import { toTransaction } from '../queries/results.ts';
import type { CommittedTransaction } from '../queries/types.ts';
import { awaitCommit, STALL_MS } from './await-commit.ts';
import { BlockWatch } from './block-watch.ts';
import { type CommitResult, CommitRoute } from './commit-route.ts';
import type { CommitOptions, PendingTransaction } from './pending.ts';
import { RecentChain } from './recent-chain.ts';
import type { SignedTransaction } from './sign.ts';
import { orUnknownOutcome, unknownOutcome } from './unknown-outcome.ts';

/** A node's mempool learns of a commit just after its API, and may still hold a transaction of the latest blocks. */
const MEMPOOL_LAG_BLOCKS = 8;
/** A submission without a result is looked for until the chain seems to stand still for this many request timeouts. */
const SEARCH_TIMEOUTS = 3;
/** A program repeats a broadcast soon. The refusal of an older one still warns of earlier attempts. */
const MAX_REMEMBERED = 10_000;
/** A node gives these before it reads a transaction. */
const UNREAD_CODES = ['RPC_BUSY', 'ROUTE_NOT_FOUND'];

/** For each client, the hashes of the transactions that a node may have from an earlier broadcast. */
const broadcasts = new WeakMap<QueryClient, BoundedMap<string, true>>();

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
  const earlier = broadcasts.get(node) ?? new BoundedMap<string, true>(MAX_REMEMBERED);
  broadcasts.set(node, earlier);
  const submission = await beginSubmission(node, signed, options, isNew);
  try {
    const pending = submit(submission, null).then((answer) => toPending(submission, answer));
    return await orUnknownOutcome(submission.pending, pending);
  } finally {
    if (mayBeStored(submission)) earlier.set(signed.hash, true);
  }
}

/**
 * Broadcasts a transaction and waits for its block, in one request if the node can.
 * @param onSubmitted called when the first submission has ended, with its error if it failed
 * @throws the errors of broadcastTransaction and awaitCommit
 */
export async function commitTransaction(
  node: QueryClient,
  signed: SignedTransaction,
  options: CommitOptions = {},
  isNew = false,
  onSubmitted?: Release,
): Promise<CommittedTransaction> {
  const submission = await beginSubmission(node, signed, options, isNew);
  const submitted = submit(submission, CommitRoute.of(node));
  const failure = await submitted.then(
    () => undefined,
    (error: unknown) => error,
  );
  onSubmitted?.(failure);
  // It never left the client's queue, so its outcome is known.
  if (isNew && submission.tries.size === 0) throw failure;
  const committed = submitted.then(
    async (answer) =>
      answer.committed
        ? toTransaction(answer.committed)
        : awaitCommit(node, await toPending(submission, answer), options),
    (error: unknown) => findOutcome(submission, error),
  );
  return orUnknownOutcome(submission.pending, committed);
}

interface Submission {
  readonly node: QueryClient;
  readonly pending: PendingTransaction & { readonly bytes: Uint8Array };
  readonly options: CommitOptions;
  readonly isNew: boolean;
  /** The response or error of every request, on either route. */
  readonly tries: Map<unknown, NodePosition>;
}

async function beginSubmission(
  node: QueryClient,
  { bytes, hash, networkId, validUntilHeight: lastHeight }: SignedTransaction,
  options: CommitOptions,
  isNew: boolean,
): Promise<Submission> {
  // The height of any node is a lower limit only for a transaction that no node has seen.
  const firstHeight = isNew
    ? (await RecentChain.of(node).height(options)) + 1n
    : BigInt(Math.max(1, Number(lastHeight) - MAX_TX_WINDOW_BLOCKS));
  const pending = { hash, firstHeight, lastHeight, bytes, ...(networkId !== '' && { networkId }) };
  return { node, pending, options, isNew, tries: new Map() };
}

async function submit({ node, pending, options, tries }: Submission, route: CommitRoute | null): Promise<CommitResult> {
  const recording = {
    ...options,
    onTry: (result: unknown, position: NodePosition) => void tries.set(result, position),
  };
  const waited = await route?.submit(pending.bytes, recording);
  if (waited) return waited;
  const [failedWait] = [...tries.keys()].filter(mayBeAccepted);
  const request = { raw_hex_bytes: toHex(pending.bytes) };
  const answer = await BlockWatch.of(node).follow(() => node.call(broadcastTxSync, request, recording));
  // Otherwise no refusal would be final behind a proxy with a list of routes.
  if (!isAccepted(answer.code) && (await route?.isClosedBy(failedWait, options))) tries.delete(failedWait);
  return answer;
}

/** Looks for a transaction whose submission has ended in this error. The error stands if the outcome stays unknown. */
async function findOutcome(submission: Submission, error: unknown): Promise<CommittedTransaction> {
  const { node, pending, options } = submission;
  if (!mayBeStored(submission) || hasCode(error, 'NODE_UNREACHABLE')) throw error;
  const { timeoutMs = node.limits.timeoutMs, stallMs = Math.min(STALL_MS, SEARCH_TIMEOUTS * timeoutMs) } = options;
  const committed = await orNull(awaitCommit(node, pending, { ...options, stallMs }, false), 'TX_NOT_COMMITTED');
  if (committed === null) throw error;
  return committed;
}

async function toPending(submission: Submission, answer: SubmitResult): Promise<PendingTransaction> {
  const { node, options, isNew, tries } = submission;
  // The chain may have been rolled back since that height was read.
  const earliest = Math.min(Number(submission.pending.firstHeight), (tries.get(answer)!.height ?? Infinity) + 1);
  const pending = { ...submission.pending, firstHeight: BigInt(earliest) };
  const { hash, lastHeight } = pending;
  const { code, message } = answer;
  if (code === RESULT_OK || code === RESULT_DUPLICATE) {
    // The same response gives the node's height, and says that none of its blocks has the transaction.
    const firstHeight = BigInt(Math.max(earliest, (tries.get(answer)!.height ?? 0) - MEMPOOL_LAG_BLOCKS));
    // The node may keep the same transaction under another signature, and so under another hash.
    return { ...pending, firstHeight, hash: (code === RESULT_DUPLICATE && answer.hash) || hash };
  }
  if (code === RESULT_COMMITTED) return { ...pending, isCommitted: true };
  const refusal = `code ${code}, ${message}`;
  const mayBeElsewhere = mayBeStored(submission) || broadcasts.get(node)?.has(hash);
  const isFirstAttempt = isNew && !mayBeElsewhere;
  if (code === RESULT_EXPIRED && !isFirstAttempt) {
    if ((await orNull(awaitCommit(node, pending, options), 'TX_EXPIRED')) !== null) return pending;
  } else if (mayBeElsewhere) {
    throw unknownOutcome(pending, `one attempt may have reached a node, and another was rejected (${refusal})`);
  }
  const expiredHint = isFirstAttempt ? ' It expired, and is safe to send again.' : '';
  const otherHint = isNew ? '' : ` (If ${hash} was sent before, it may still be committed up to height ${lastHeight}.)`;
  const hint = code === RESULT_EXPIRED ? expiredHint : otherHint;
  throw new CodedError('TX_REFUSED', refusal + hint, { code, message, hash });
}

function mayBeStored({ tries }: Submission): boolean {
  return [...tries.keys()].some(mayBeAccepted);
}

function mayBeAccepted(result: unknown): boolean {
  if (result instanceof CodedError) return !result.data.isRefused && !UNREAD_CODES.includes(result.code);
  return isAccepted((result as SubmitResult).code);
}
