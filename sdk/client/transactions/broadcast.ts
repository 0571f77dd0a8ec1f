import type { Connection, RequestOptions } from '../../../actors/pocket/api/client/connection.ts';
import type { NodePosition } from '../../../actors/pocket/api/client/transport.ts';
import { broadcastTxSync, type SubmitResult } from '../../../actors/pocket/api/routes/broadcast.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import {
  isAccepted,
  RESULT_COMMITTED,
  RESULT_DUPLICATE,
  RESULT_EXPIRED,
  RESULT_OK,
} from '../../../actors/pocket/chain/transactions/submission-codes.ts';
import { CodedError, orNull } from '../../../runtime/errors.ts';
import { awaitCommit, unknownOutcome } from './await-commit.ts';
import type { PendingTransaction } from './pending.ts';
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
  node: Connection,
  { bytes, hash, networkId, validUntilHeight: lastHeight }: SignedTransaction,
  options: RequestOptions = {},
  isNew = false,
): Promise<PendingTransaction> {
  // The height of any node is a lower limit only for a transaction that no node has seen.
  const earliest = isNew ? Number(await node.height(options)) + 1 : Math.max(1, Number(lastHeight) - MAX_WINDOW_BLOCKS);
  const pending = { hash, firstHeight: BigInt(earliest), lastHeight, bytes, ...(networkId !== '' && { networkId }) };
  const tries = new Map<unknown, NodePosition>();
  const onTry = (result: unknown, position: NodePosition): void => void tries.set(result, position);
  const answer = await node.call(broadcastTxSync, { raw_hex_bytes: toHex(bytes) }, { ...options, onTry });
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
  if (result instanceof CodedError) return !result.data.isRefused && result.code !== 'RPC_BUSY';
  return isAccepted((result as SubmitResult).code);
}
