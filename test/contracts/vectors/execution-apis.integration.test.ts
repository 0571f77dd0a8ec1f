import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { PUBLIC_DATA } from '#test/support/public-data.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import { type RecordedExchange, RecordedNode, readExchanges } from './recorded-node.ts';

const { directory, skip } = PUBLIC_DATA.executionApis;

/** Sends each request in turn. */
async function replay(url: string, exchanges: readonly RecordedExchange[]) {
  const mismatches: string[] = [];
  let hits = 0;
  for (const { file, request, response } of exchanges) {
    const reply = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: request });
    const text = await reply.text();
    if (reply.headers.get('relay-cache') === 'hit') hits++;
    if (reply.status !== 200 || !isDeepStrictEqual(JSON.parse(text), JSON.parse(response)))
      mismatches.push(`${file}: status ${reply.status}, ${text.slice(0, 300)}`);
  }
  return { mismatches, hits };
}

test("every exchange of Ethereum's conformance suite matches through a gateway", { skip }, async (t) => {
  const exchanges = readExchanges(directory);
  const node = new RecordedNode(exchanges);
  const world = await RelayWorld.start(t);
  const backend = await world.backend((request, response) => void node.serve(request, response));
  // The suite also has a method that builds blocks, which is restricted.
  const methods = { allowed_methods: ['*', 'testing_buildBlockV1'] };
  for (const number of [1, 2, 3])
    await world.servicer(number, backend, { services: { '0021': { url: backend, ...methods } } });

  for (const cache of [false, true]) {
    await t.test(cache ? 'twice with the cache' : 'without the cache', async (t) => {
      // At the default depth, no block of the suite's short chain would be final.
      const service = cache ? { cache, finality_depth: 4, cache_tip_ms: 60_000 } : {};
      const { url } = await world.startGateway({ services: { '0021': { ...service, ...methods } } });
      const sent = exchanges.flatMap((one) => (cache ? [one, one] : [one]));
      const { mismatches, hits } = await replay(`${url}/v1/0021`, sent);
      t.diagnostic(`${sent.length} exchanges, ${hits} cache hits`);
      for (const call of new Set(node.unrecorded.splice(0))) t.diagnostic(`not recorded: ${call.slice(0, 200)}`);
      assert.deepEqual(mismatches, []);
      assert.equal(hits > 0, cache);
    });
  }
});
