import type { RequestOptions } from '../../../actors/pocket/api/client/connection.ts';
import {
  RESULT_COMMITTED,
  RESULT_DUPLICATE,
  RESULT_OK,
} from '../../../actors/pocket/chain/transactions/submission-codes.ts';
import { CodedError } from '../../../runtime/errors.ts';
import type { QueryClient } from '../queries/query-client.ts';
import { hasBlock, type PendingTransaction, unknownOutcome } from './await-commit.ts';
import type { SignedTransaction } from './sign.ts';
import { type SubmitResult, submitOnce } from './submit-once.ts';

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
  const tries: unknown[] = [];
  const answer = await submitOnce(node, bytes, { ...options, onTry: (result) => tries.push(result) });
  return { answer, lostResponse: tries.some((result) => result !== answer && mayBeAccepted(result)) };
}

function mayBeAccepted(result: unknown): boolean {
  if (result instanceof CodedError) return !result.data.isRefused && result.code !== 'RPC_BUSY';
  return [RESULT_OK, RESULT_DUPLICATE, RESULT_COMMITTED].includes((result as SubmitResult).code);
}
