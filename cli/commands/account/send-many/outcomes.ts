import { max, min } from '#chain/encoding/bigint.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { proposalOutcome } from '#cli/client/propose.ts';
import { CodedError, orNull } from '#runtime/errors.ts';
import { historyCursor } from '#sdk/client/queries/history-cursor.ts';
import type { QueryClient } from '#sdk/client/queries/query-client.ts';
import type { CommittedTransaction } from '#sdk/client/queries/types.ts';
import { awaitCommit } from '#sdk/client/transactions/await-commit.ts';
import type { Attempt } from './plan.ts';

/** Finds what became of transactions. Invariant: one counts as failed only if no block can pay its rows any more. */

/** A few requests. */
const RECENT_TRANSACTIONS = 1_000;

/** @param committed null if it has expired */
export function recordOutcome(attempt: Attempt, committed: CommittedTransaction | null): void {
  const outcome = proposalOutcome(committed?.created ?? []);
  attempt.state = committed?.resultCode === 0 ? 'committed' : 'failed';
  attempt.hash = committed?.hash ?? attempt.hash;
  attempt.bytes = undefined;
  attempt.proposal = outcome?.executed ? undefined : outcome?.proposal;
}

/**
 * Waits until a transaction that was signed here is committed or has expired.
 * @param isWanted false if it must not be submitted again
 * @throws TX_NOT_COMMITTED
 */
export async function settleSigned(
  client: QueryClient,
  networkId: string,
  attempt: Attempt,
  isWanted: boolean,
): Promise<void> {
  const { hash, bytes, firstHeight, lastHeight } = attempt;
  const pending = { hash: hash!, firstHeight, lastHeight, networkId, ...(isWanted && { bytes: fromHex(bytes!) }) };
  recordOutcome(attempt, await orNull(awaitCommit(client, pending, {}, false), 'TX_EXPIRED'));
}

/**
 * Looks for one signer's transactions that were handed out unsigned. Their hashes depend on the signatures, so they are
 * found by their nonces. Those that can still be committed stay pending.
 * @throws HEIGHT_PRUNED
 */
export async function settleGenerated(
  client: QueryClient,
  networkId: string,
  attempts: readonly Attempt[],
): Promise<void> {
  const { signer } = attempts[0]!;
  const open = new Map(attempts.map((attempt) => [attempt.nonce, attempt]));
  const first = attempts.map(({ firstHeight }) => firstHeight).reduce(min);
  const last = attempts.map(({ lastHeight }) => lastHeight).reduce(max);
  const tip = await client.height();
  const before = tip > last ? historyCursor({ height: last + 1n }) : undefined;
  const options = { before, requiredHeight: tip, requiredNetwork: networkId };
  try {
    for await (const found of client.history(signer, options)) {
      const attempt = found.signerAddr === signer ? open.get(found.nonce) : undefined;
      if (attempt !== undefined) {
        recordOutcome(attempt, found);
        open.delete(found.nonce);
      }
      if (found.height < first || open.size === 0) break;
    }
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== 'HEIGHT_PRUNED') throw error;
    if ((error.data.prunedBelow as bigint) > first)
      throw new CodedError(error.code, `${client.url} lacks block ${first}. Use a node that has it, with --node`);
  }
  for (const attempt of open.values()) if (attempt.lastHeight <= tip) recordOutcome(attempt, null);
}

/** A recent, successful transaction of this signer whose nonce satisfies the predicate. */
export async function findRecent(
  client: QueryClient,
  signer: string,
  isWanted: (nonce: string) => boolean,
): Promise<CommittedTransaction | null> {
  let searched = 0;
  for await (const found of client.history(signer, { allowPruned: true })) {
    if (found.signerAddr === signer && found.resultCode === 0 && isWanted(found.nonce)) return found;
    if (++searched === RECENT_TRANSACTIONS) break;
  }
  return null;
}
