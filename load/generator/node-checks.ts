/** The generator's few requests that are not load. */
import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { isOutage } from '#api/client/errors.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { getTx, listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';

/** The longest time that a node needs to respond again if it was killed as the load began. */
const START_TIMEOUT_MS = 60_000;
const RETRY_MS = 250;
/** Of the largest mempool that a node can have. */
const MAX_PAGES = 1_000;

const resultSchema = z.object({ result_code: z.int(), error: z.string() });
const pageSchema = z.object({ transactions: z.array(z.object({ hash: z.string() })), total_txs: z.int() });

/** The latest height of the best node. @throws NODE_UNREACHABLE */
export async function readTip(urls: readonly string[]): Promise<number> {
  for (const endMs = performance.now() + START_TIMEOUT_MS; ; await sleep(RETRY_MS)) {
    try {
      return await withClient(urls.join(), latestHeight, { retries: 0 });
    } catch (error) {
      if (!isOutage(error) || performance.now() > endMs) throw error;
    }
  }
}

/** The error of a committed transaction. Null if it succeeded, or if the node cannot tell. */
export async function findFailure(url: string, hash: string): Promise<string | null> {
  const lookUp = (client: NodeClient) => client.requestJson(getTx.path, { hash }, resultSchema);
  const committed = await withClient(url, lookUp, { retries: 0 }).catch(() => null);
  return committed?.result_code ? committed.error : null;
}

/**
 * The hashes in a node's mempool, and a height that includes every block that took one from it meanwhile.
 * @throws the node's errors
 */
export function readMempool(url: string): Promise<{ hashes: Set<string>; height: number }> {
  return withClient(url, async (client) => {
    const hashes = new Set<string>();
    const list = (page: number, per_page: number) =>
      client.requestJson(listUnconfirmedTxs.path, { page, per_page }, pageSchema);
    const { total_txs } = await list(1, 1);
    // A commit moves transactions to earlier pages, so reading backwards misses none.
    for (let page = Math.min(MAX_PAGES, Math.ceil(total_txs / MAX_PER_PAGE)); page >= 1; page--) {
      const { transactions } = await list(page, MAX_PER_PAGE);
      for (const { hash } of transactions) hashes.add(hash);
    }
    return { hashes, height: await latestHeight(client) };
  });
}
