import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { ThreeServicers } from '#actors/pocket/gateway/testing/three-servicers.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { systemRandom } from '#runtime/random.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { until } from '#test/support/command.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { StandInNode } from '#test/support/relays/relay-node.ts';
import { fishermanConfigSchema } from './config.ts';
import { SampleStore } from './io/sample-store.ts';
import { fishermanMetrics } from './metrics.ts';
import { Scheduler } from './scheduler.ts';

const BLOCK_MS = 2_000;
const SAMPLER = { sampler: 'custom', requests: [{ path: '/', body: { id: 1, method: 'eth_blockNumber' } }] };

test('a gateway in another session is a warning only far from a session change, and a forged record always', async (t) => {
  const { world, servicers } = await ThreeServicers.start(t);
  // The gateway stays in the session of blocks 20 to 29. The fisherman has a node of its own.
  const gateway = await world.gateway();
  const node = await StandInNode.start();
  node.height = 40;
  for (const { key, url } of servicers) node.stakeServicer(key, url);
  const api = new NodeApi({ url: node.url, address_file: '' });
  world.defer(() => node.stop());
  world.defer(() => api.close());

  /** Follows a session from its start, and runs one round while the block at this offset is being decided. */
  const sample = async (url: string, sessionHeight: bigint, offset: number) => {
    const { log, lines } = recordLog();
    const [clock, metrics] = [new VirtualClock(), fishermanMetrics(new Registry())];
    const scheduler = new Scheduler({
      config: fishermanConfigSchema.parse({
        gateways: [{ application: world.application, url }],
        services: { '0021': SAMPLER },
        samples_per_session: 1,
      }),
      fishermen: ['f'.repeat(40)],
      store: new SampleStore(mkdtempSync(join(world.directory, 'reports-')), log),
      random: { ...systemRandom, fraction: () => (offset + 0.5) / 10 },
      api,
      metrics,
      clock,
      log,
    });
    for (let block = 0n; block <= offset; block++) {
      await scheduler.follow(sessionHeight + block - 1n, sessionHeight, BLOCK_MS);
      await clock.advance(BLOCK_MS);
    }
    const result = await until('the round ends', async () => (await metrics.samples.get()).values[0]?.labels.result);
    await scheduler.stop();
    return [result, ...lines.flatMap(({ reason }) => reason ?? [])];
  };

  assert.deepEqual(await sample(gateway, 20n, 0), ['correct']);
  assert.deepEqual(await sample(gateway, 30n, 0), ['discarded'], 'the gateway has not seen the new session yet');
  assert.deepEqual(await sample(gateway, 10n, 7), ['discarded'], 'the gateway is three blocks ahead');
  assert.deepEqual(await sample(gateway, 30n, 5), ['discarded', 'the gateway is in another session']);

  const forger = await world.backend(async ({ headers }, response) => {
    const pinned = { 'relay-servicer': `${headers['relay-servicer']}` };
    const real = await fetch(`${gateway}/v1/0021`, {
      method: 'POST',
      headers: pinned,
      body: '{"id":1,"method":"status"}',
    });
    const record = Buffer.from(real.headers.get('relay-record')!, 'base64');
    record[20]! ^= 1;
    response.writeHead(200, { 'relay-record': record.toString('base64') }).end(await real.text());
  });
  for (const offset of [0, 9]) {
    assert.deepEqual(await sample(forger, 20n, offset), ['discarded', 'RELAY_RECORD_INVALID']);
  }
});
