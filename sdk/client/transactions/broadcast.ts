import {
  RESULT_COMMITTED,
  RESULT_DUPLICATE,
  RESULT_OK,
} from '../../../actors/pocket/chain/transactions/submission-codes.ts';
import { CodedError, hasCode } from '../../../runtime/errors.ts';
import { isTransient } from '../errors.ts';
import { sleep } from '../http/abort.ts';
import type { RequestOptions } from '../http/connection.ts';
import type { QueryClient } from '../queries/query-client.ts';
import { hasBlock, type PendingTransaction, unknownOutcome } from './await-commit.ts';
import type { SignedTransaction } from './sign.ts';
import { type SubmitResult, submitOnce } from './submit-once.ts';

/** Retries send the same bytes, so the node recognises duplicates. */
const SUBMIT_TRIES = 5;
const SUBMIT_PAUSE_MS = 500;

const RESULT_EXPIRED = 202;

/**
 * Resolves once the node has stored the transaction. Sending one again is harmless, also after it was committed.
 * @param isNew true if nobody can have sent it before
 * @throws TX_REFUSED, TX_NOT_COMMITTED, and the errors of Connection. After all but the first, a node may have the transaction.
 */
export async function broadcastTransaction(
  node: QueryClient,
  { bytes, hash, validUntilHeight, maxFee }: SignedTransaction,
  options: RequestOptions = {},
  isNew = false,
): Promise<PendingTransaction> {
  const firstHeight = (await node.height(options)) + 1n;
  const pending = { hash, firstHeight, lastHeight: validUntilHeight, ...(maxFee !== undefined && { bytes }) };
  const { answer, lostResponse } = await submit(node, bytes, options);
  const { code, message } = answer;
  if (code === RESULT_OK) return pending;
  // The node may keep the same transaction under another signature, and so under another hash.
  if (code === RESULT_DUPLICATE) return { ...pending, hash: answer.hash || hash };
  if (code === RESULT_COMMITTED) return { ...pending, isCommitted: true };
  const refusal = `code ${code}, ${message}`;
  const isFirstAttempt = isNew && !lostResponse;
  if (code === RESULT_EXPIRED && !isFirstAttempt) {
    const earlier = isNew ? pending : { ...pending, firstHeight: 1n };
    if ((await node.transaction(hash, options)) !== null) return earlier;
    if (!(await hasBlock(node, earlier.firstHeight, options)))
      throw unknownOutcome(pending, `it has expired, and ${node.url} does not have every block that could contain it`);
  } else if (lostResponse) {
    // Behind a load balancer, another node may have accepted the earlier attempt.
    throw unknownOutcome(pending, `one attempt got no response, and the next was rejected (${refusal})`);
  }
  const hint = code === RESULT_EXPIRED && isFirstAttempt ? ' It expired, and is safe to send again.' : '';
  throw new CodedError('TX_REFUSED', refusal + hint, { code, message, hash });
}

/** `lostResponse` is true if a node may have accepted an earlier attempt. */
async function submit(
  node: QueryClient,
  bytes: Uint8Array,
  options: RequestOptions,
): Promise<{ answer: SubmitResult; lostResponse: boolean }> {
  let lostResponse = false;
  for (let tries = 1; ; tries++) {
    try {
      return { answer: await submitOnce(node, bytes, options), lostResponse };
    } catch (error) {
      if (!isTransient(error) || tries === SUBMIT_TRIES) throw error;
      lostResponse ||= !hasCode(error, 'RPC_BUSY');
      await sleep(SUBMIT_PAUSE_MS, options.signal);
    }
  }
}
