import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { CodedError, hasCode } from '../../runtime/errors.ts';
import { hasBlock, latestHeight } from './block-hashes.ts';
import type { NodeClient } from './node-client.ts';

/** The wait ends when the node commits no block for this long. */
const STALL_MS = 60_000;
const POLL_MS = 200;

const amountSchema = z.object({ amount: z.string().regex(/^\d{1,39}$/) });
const txSchema = z
  .object({
    height: z.int(),
    result_code: z.int(),
    error: z.string().optional(),
    tx: z.object({ txMsg: z.object({ fee: amountSchema }) }),
  })
  .transform(({ tx, ...rest }) => ({ ...rest, fee: BigInt(tx.txMsg.fee.amount) }));
export type Committed = z.infer<typeof txSchema>;

/** A submitted transaction, and the heights at which it can be committed. */
export interface PendingTransaction {
  readonly hash: string;
  readonly firstHeight: number;
  readonly lastHeight: number;
}

/** Waits until the transaction is committed or has expired. @throws TX_EXPIRED, TX_NOT_COMMITTED, and the node's own errors */
export async function awaitCommit(
  client: NodeClient,
  pending: PendingTransaction,
  stallMs = STALL_MS,
): Promise<Committed> {
  let deadline = performance.now() + stallMs;
  let highest = -1;
  while (performance.now() < deadline) {
    try {
      // The height is read first: a transaction that is missing afterwards is in no block up to that height.
      const height = await latestHeight(client);
      if (height > highest) [highest, deadline] = [height, performance.now() + stallMs];
      const committed = await findTransaction(client, pending.hash);
      if (committed !== null) return committed;
      if (height >= pending.lastHeight) throw await expiryError(client, pending);
    } catch (error) {
      if (!isTransient(error) && !hasCode(error, 'NODE_UNREACHABLE')) throw error;
    }
    await sleep(POLL_MS);
  }
  throw unknownOutcome(pending, `${client.url} reported no new block for ${stallMs / 1_000} s`);
}

/** True if the same request may succeed when it is retried. */
export function isTransient(error: unknown): boolean {
  const status = error instanceof CodedError ? ((error.data.status as number | undefined) ?? 0) : 0;
  return status >= 500 || hasCode(error, 'NODE_TIMEOUT');
}

async function findTransaction(client: NodeClient, hash: string): Promise<Committed | null> {
  try {
    return await client.requestJson('/v1/query/tx', { hash }, txSchema);
  } catch (error) {
    if (hasCode(error, 'TX_NOT_FOUND')) return null;
    throw error;
  }
}

async function expiryError(client: NodeClient, pending: PendingTransaction): Promise<CodedError> {
  const { hash, firstHeight, lastHeight } = pending;
  // A node that pruned the blocks, or skipped them with a snapshot, cannot tell what they contained.
  if (!(await hasBlock(client, firstHeight)))
    return unknownOutcome(pending, `${client.url} does not have block ${firstHeight}`);
  const message = `Transaction ${hash} expired at height ${lastHeight} and was not committed. No fee was charged. It is safe to send again.`;
  return new CodedError('TX_EXPIRED', message, { hash });
}

function unknownOutcome({ hash, lastHeight }: PendingTransaction, cause: string): CodedError {
  const message = `The outcome of transaction ${hash} is unknown: ${cause}. It is valid up to height ${lastHeight}. Check with \`potoroo query tx\` after that height before you send it again.`;
  return new CodedError('TX_NOT_COMMITTED', message, { hash });
}
