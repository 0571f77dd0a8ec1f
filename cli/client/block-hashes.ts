import * as z from 'zod';
import { CodedError } from '../../runtime/errors.ts';
import type { NodeClient } from './node-client.ts';

/** The most heights that a node returns per request. */
export const MAX_HASH_BLOCKS = 200;

const rowSchema = z.object({
  height: z.int().min(0),
  block_hash: z.string(),
  state_hash: z.string(),
  timestamp_ms: z.number(),
  hashes: z.array(z.string()),
});
export type BlockHashes = z.infer<typeof rowSchema>;
const rowsSchema = z.array(rowSchema);

/**
 * Fetches the hashes of the committed heights from `from` to `to`. Returns fewer if the node has not reached `to` or
 * the response would be too large.
 */
export async function blockHashes(client: NodeClient, from: number, to: number): Promise<BlockHashes[]> {
  const last = Math.min(to, from + MAX_HASH_BLOCKS - 1);
  const answer = rowsSchema.safeParse(await client.getJson(`/v1/query/tx_hashes?from=${from}&to=${last}`));
  if (answer.success) return answer.data;
  throw new CodedError('NODE_ANSWER', `${client.url}/v1/query/tx_hashes returned an unexpected response`);
}

/** All committed heights of the range in order, page by page. Ends early where the node has no more. */
export async function* allBlockHashes(client: NodeClient, from: number, to: number): AsyncGenerator<BlockHashes> {
  for (let next = from; next <= to; ) {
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
