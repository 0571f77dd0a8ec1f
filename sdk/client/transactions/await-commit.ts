import type { CallOptions, Connection } from '#api/client/connection.ts';
import { checkTimeout } from '#api/client/errors.ts';
import { commitWaitMs, timingOf } from '#api/client/lifetime.ts';
import { searchedIn } from '#api/client/transaction-search.ts';
import type { SearchedHeights } from '#api/routes/fields.ts';
import { getHealth } from '#api/routes/node.ts';
import { broadcastTxSync, type SubmitResult } from '#api/routes/transactions/broadcast.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { RESULT_MAX_FEE_EXCEEDED } from '#chain/transactions/submission-codes.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { CodedError } from '#runtime/errors.ts';
import { type Hex, hashToHex } from '../arguments.ts';
import { toTransaction } from '../queries/results.ts';
import type { CommittedTransaction } from '../queries/types.ts';
import { BlockWatch } from './block-watch.ts';
import { CommitRoute } from './commit-route.ts';
import {
  begin,
  canPollAgain,
  decide,
  type Ending,
  isEnding,
  lacksBlocks,
  type Observation,
  type State,
  type Task,
  type Terms,
} from './core/following.ts';
import type { CommitOptions, PendingTransaction } from './pending.ts';
import { orUnknownOutcome, unknownOutcome } from './unknown-outcome.ts';

export const STALL_MS = 60_000;

interface Found {
  readonly type: 'found';
  readonly transaction: CommittedTransaction;
}

/**
 * Waits until the transaction is committed or has expired. A committed transaction may have failed.
 * @param isSubmitted false if it may not have reached any node yet
 * @throws TX_EXPIRED, TX_NOT_COMMITTED, ABORTED, and the node's own errors
 */
export function awaitCommit(
  node: Connection,
  pending: PendingTransaction,
  options: CommitOptions = {},
  isSubmitted = true,
): Promise<CommittedTransaction> {
  const followed = BlockWatch.of(node).follow(() => followPending(node, pending, options, isSubmitted));
  return orUnknownOutcome(pending, followed);
}

/** Performs what `core/following.ts` decides. */
async function followPending(
  node: Connection,
  pending: PendingTransaction,
  options: CommitOptions,
  isSubmitted: boolean,
): Promise<CommittedTransaction> {
  const ofNetwork = { ...options, requiredNetwork: pending.networkId };
  const watchedAt = BlockWatch.of(node).isShared ? BigInt(node.observed.height) : null;
  let { state, action } = begin(termsOf(pending, options), isSubmitted, watchedAt, performance.now());
  while (!isEnding(action)) {
    const observation = await perform(action, state, node, pending, ofNetwork);
    if (observation.type === 'found') return observation.transaction;
    const { refusal } = state;
    ({ state, action } = decide(state, observation, performance.now()));
    if (state.refusal !== null && state.refusal.code !== refusal?.code) reportRefusal(state.refusal, options);
  }
  throw errorOf(action, state, node, pending);
}

function termsOf(pending: PendingTransaction, options: CommitOptions): Terms {
  const { lastHeight, bytes, isCommitted = false } = pending;
  // A JavaScript program may have stored it as JSON.
  const firstHeight = BigInt(pending.firstHeight ?? 1);
  const stallMs = checkTimeout('stallMs', options.stallMs ?? STALL_MS);
  const [hash, canSubmit] = [String(pending.hash).toLowerCase(), bytes instanceof Uint8Array];
  // A broadcast returns the hash of the twin that its node has.
  const hasTwin = canSubmit && toHex(transactionHash(bytes!)) !== hash;
  return { hash, firstHeight, lastHeight, canSubmit, isCommitted, hasTwin, stallMs };
}

/** @throws ABORTED, ARGUMENT_INVALID */
async function perform(
  task: Task,
  state: State,
  node: Connection,
  pending: PendingTransaction,
  options: CommitOptions & CallOptions,
): Promise<Observation | Found> {
  switch (task.type) {
    case 'submitAndWait': {
      const sinceMs = performance.now();
      const result = await CommitRoute.of(node).submit(pending.bytes!, options);
      if (result?.committed) return { type: 'found', transaction: toTransaction(result.committed) };
      return { type: 'waited', result, tookMs: performance.now() - sinceMs };
    }
    case 'lookUp':
      return lookUp(node, pending.hash, options, (searched) => lacksBlocks(state, searched)).catch(failed);
    case 'resubmit':
      return node
        .call(broadcastTxSync, { raw_hex_bytes: toHex(pending.bytes!) }, options)
        .then((result) => ({ type: 'resubmitted', result, height: task.height }), failed);
    case 'pause': {
      const committed = await BlockWatch.of(node).pause(state.hash, task, options.signal);
      return committed ? { type: 'found', transaction: toTransaction(committed) } : { type: 'paused' };
    }
    case 'readTiming':
      return { type: 'timing', extraMs: await readExtraWaitMs(node, options) };
  }
}

function reportRefusal({ code, message }: SubmitResult, options: CommitOptions): void {
  options.onRefused?.(message);
  if (code === RESULT_MAX_FEE_EXCEEDED) options.onMaxFeeExceeded?.(message);
}

function errorOf(ending: Ending, state: State, { url }: Connection, pending: PendingTransaction): unknown {
  if (ending.type === 'throw') return ending.error;
  if (ending.type === 'expired') return expiredError(pending, state.refusal);
  const causes = {
    pruned: `${url} does not have block ${state.firstHeight}`,
    otherSignature: state.isCommitted ? 'it has another signature there' : 'a node had it with another signature',
    stalled: `${url} reported no new block for ${state.stallMs / 1_000} s`,
  };
  return unknownOutcome(pending, causes[ending.reason], state.isCommitted);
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
  return orUnknownOutcome(
    { hash },
    BlockWatch.of(node).follow(() => followHash(node, hash, options)),
  );
}

async function followHash(node: Connection, hash: string, options: CommitOptions): Promise<CommittedTransaction> {
  const waitMs = checkTimeout('stallMs', options.stallMs ?? STALL_MS);
  const deadlineMs = performance.now() + waitMs;
  for (let polls = 0, failedPolls = 0; ; polls++) {
    const seen = await lookUp(node, hash, options, ({ from }) => polls === 0 && from > 1).catch(failed);
    if (seen.type === 'found') return seen.transaction;
    const { error, searched }: { error?: unknown; searched?: SearchedHeights | undefined } = seen;
    failedPolls = seen.type === 'failed' ? failedPolls + 1 : 0;
    if (failedPolls > 0 && !canPollAgain(error, failedPolls)) throw error;
    const maxMs = deadlineMs - performance.now();
    if (maxMs <= 0) throw unknownOutcome({ hash }, `${node.url} did not report it within ${waitMs / 1_000} s`);
    const pause = { searchedTo: searched ? BigInt(searched.to) : null, untilHeight: null, maxMs, error };
    const committed = await BlockWatch.of(node).pause(hash, pause, options.signal);
    if (committed) return toTransaction(committed);
  }
}

function failed(error: unknown): Extract<Observation, { type: 'failed' }> {
  return { type: 'failed', error };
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
): Promise<Found | Extract<Observation, { type: 'notFound' }>> {
  const isInsufficient = (result: unknown): boolean => {
    const searched = searchedIn(result);
    return searched !== undefined && isPruned(searched);
  };
  try {
    const found = await node.call(getTx, { hash }, { ...options, isInsufficient });
    return { type: 'found', transaction: toTransaction(found) };
  } catch (error) {
    const searched = searchedIn(error);
    if (searched === undefined) throw error;
    return { type: 'notFound', searched };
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
