import assert from 'node:assert/strict';
import { sumMetric } from '#load/observer/exposition.ts';
import { Client, fromHex, messages, signerFromKey } from '#sdk/client.ts';
import { until } from '../command.ts';
import { fetchJson, fetchText } from '../http.ts';

/** Enough for the pool, which leaves small batches to utility. */
export const BATCH_TRANSFERS = 32;
/** Gets 1 uPOKT with each transfer. */
export const BATCH_RECIPIENT = 'ab'.repeat(20);

interface NodeUrls {
  readonly rpc_url: string;
  readonly metrics_url: string;
}

/**
 * Sends one batch of transfers to a node, and waits until they are committed.
 * @param seed the key of a funded account
 * @param least the count to wait for, because a scrape can be cached, or lack an actor that answered late
 * @returns the number of signatures that the node has checked on pool threads so far
 */
export async function commitBatch(
  { rpc_url, metrics_url }: NodeUrls,
  seed: Uint8Array,
  least = BATCH_TRANSFERS,
): Promise<number> {
  const [client, signer] = [new Client(rpc_url), signerFromKey(seed)];
  const transfer = messages.send({ from: signer.address, to: fromHex(BATCH_RECIPIENT), amount: 1n });
  const signed = await Promise.all(Array.from({ length: BATCH_TRANSFERS }, () => client.sign(signer, transfer)));
  const raw_hex_bytes = signed.map(({ bytes }) => bytes);
  const answer = JSON.stringify(await fetchJson(`${rpc_url}/v1/client/broadcast_txs_sync`, { raw_hex_bytes }));
  assert.equal(answer.match(/"code":0\b/g)?.length, BATCH_TRANSFERS, answer);
  for (const { hash } of signed) await client.waitForCommit(hash);
  let pooled = 0;
  await until(`${least} signatures on pool threads`, async () => {
    pooled = sumMetric(await fetchText(`${metrics_url}/metrics`), 'potoroo_utility_pooled_signatures_total');
    return pooled >= least;
  });
  return pooled;
}
