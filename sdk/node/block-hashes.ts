import { type BlockHashes, listTxHashes, MAX_HASH_BLOCKS } from '#api/routes/blocks.ts';
import type { NodeClient } from './node-client.ts';

/**
 * Fetches the hashes of the committed heights from `from` to `to`. Returns fewer if the node has not reached `to` or
 * the response would be too large.
 */
export function blockHashes(client: NodeClient, from: number, to: number): Promise<BlockHashes[]> {
  return client.call(listTxHashes, { from, to: Math.min(to, from + MAX_HASH_BLOCKS - 1) });
}

/** All committed heights of the range in order, page by page. Ends early where the node has no more. */
export async function* allBlockHashes(client: NodeClient, from: number, to: number): AsyncGenerator<BlockHashes> {
  for (let next = from; next <= to;) {
    const rows = await blockHashes(client, next, to);
    if (rows.length === 0) return;
    yield* rows;
    next = rows.at(-1)!.height + 1;
  }
}

/** Latest committed height of a node, as a number. */
export async function latestHeight(client: NodeClient): Promise<number> {
  return Number(await client.height());
}
