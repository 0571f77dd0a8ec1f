import * as z from 'zod';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { isTransient } from '../errors.ts';
import { sleep } from '../http/abort.ts';
import type { RequestOptions } from '../http/connection.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { SignedTransaction } from './sign.ts';

/** Retries send the same bytes, so the node recognises duplicates. */
const SUBMIT_TRIES = 5;
const SUBMIT_PAUSE_MS = 500;

/** Result codes of a submission. */
const ACCEPTED = 0;
const IN_MEMPOOL = 35;
const COMMITTED = 95;
const EXPIRED = 202;

const submitSchema = z.object({ code: z.int(), message: z.string() });

/** A submitted transaction, and the heights at which it can be committed. */
export interface PendingTransaction {
  readonly hash: string;
  readonly firstHeight: bigint;
  readonly lastHeight: bigint;
}

/**
 * Resolves once the node has stored the transaction. Sending one again is harmless, also after it was committed.
 * @param isNew true if nobody can have sent it before
 * @throws TX_REFUSED, and the errors of Connection. After those, the node may have the transaction.
 */
export async function broadcastTransaction(
  node: QueryClient,
  { bytes, hash, validUntilHeight }: SignedTransaction,
  options: RequestOptions = {},
  isNew = false,
): Promise<PendingTransaction> {
  const pending = { hash, firstHeight: (await node.height(options)) + 1n, lastHeight: validUntilHeight };
  const { answer, tries } = await submit(node, bytes, options);
  if (answer.code === ACCEPTED || answer.code === IN_MEMPOOL) return pending;
  const isFirstAttempt = isNew && tries === 1;
  const mayBeCommitted = answer.code === EXPIRED && !isFirstAttempt;
  // Any earlier block may contain it.
  if (answer.code === COMMITTED || (mayBeCommitted && (await node.transaction(hash, options)) !== null))
    return { ...pending, firstHeight: 1n };
  const hint = answer.code === EXPIRED && isFirstAttempt ? ' It expired, and is safe to send again.' : '';
  throw new CodedError('TX_REFUSED', `code ${answer.code}, ${answer.message}${hint}`, { ...answer, hash });
}

async function submit(
  node: QueryClient,
  bytes: Uint8Array,
  options: RequestOptions,
): Promise<{ answer: z.infer<typeof submitSchema>; tries: number }> {
  const body = { raw_hex_bytes: toHex(bytes) };
  for (let tries = 1; ; tries++) {
    try {
      return { answer: await node.requestJson('/v1/client/broadcast_tx_sync', body, submitSchema, options), tries };
    } catch (error) {
      if (!isTransient(error) || tries === SUBMIT_TRIES) throw error;
      await sleep(SUBMIT_PAUSE_MS, options.signal);
    }
  }
}
