import * as z from 'zod';
import { isAccepted } from '#chain/transactions/submission-codes.ts';
import type { SignedTransaction } from '#load/generator/plan.ts';
import { MAX_BATCH } from '#load/generator/submitter.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

const answerSchema = z.object({ results: z.array(z.object({ code: z.int(), message: z.string() })) });

/** Submits transfers to one validator, batch by batch. @throws if it refuses one */
export async function submit(client: NodeClient, transfers: readonly SignedTransaction[]): Promise<void> {
  for (let first = 0; first < transfers.length; first += MAX_BATCH) {
    const body = { raw_hex_bytes: transfers.slice(first, first + MAX_BATCH).map(({ bytes }) => bytes) };
    const { results } = answerSchema.parse(await client.postJson('/v1/client/broadcast_txs_sync', body));
    const refused = results.find(({ code }) => !isAccepted(code));
    if (refused !== undefined)
      throw new Error(`${client.url} refused a transfer (${refused.code}): ${refused.message}`);
  }
}
