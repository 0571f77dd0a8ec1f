import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { ANSWER } from '#chain/relays/relay.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { NO_VALKEY, ValkeyServer } from '#runtime/io/valkey/testing/server.ts';
import { until } from '#test/support/command.ts';
import { batchOfPaths, countLoggedRelays, postBatch } from '#test/support/relays/relay-transport.ts';
import { RelayWorld, type TestServicer } from '#test/support/relays/relay-world.ts';

/** The session of height 20 is claimed from this height on. */
const CLAIM_OPEN = 31;

/** Two relayers of one key. The first holds the lease. */
async function startRelayers(t: TestContext) {
  const [world, valkey] = [await RelayWorld.start(), await ValkeyServer.start()];
  t.after(() => world.stop().then(() => valkey.stop()));
  const reached: string[] = [];
  const backend = await world.backend(({ url }, response) => {
    reached.push(url!);
    return url === '/cut' ? response.destroy() : response.end();
  });
  const start = () => world.servicer(1, backend, { valkey_url: valkey.url, claim_below_fee: true });
  const first = await start();
  await until('the lease', async () => ((await valkey.command('keys', '*:lease')) as string[]).length > 0);
  const batchOf = (...paths: string[]) => batchOfPaths(world, first.key, paths);
  return { world, valkey, reached, first, second: await start(), batchOf };
}

/** The codes of the relays, or the code that refused the batch. */
async function send(servicer: TestServicer, batch: Uint8Array): Promise<number[] | string> {
  const { refusal, codes } = await postBatch(servicer, batch);
  return refusal || codes;
}

test('relayers share duplicate detection and allowance, and refuse while Valkey is full or down', {
  skip: NO_VALKEY,
}, async (t) => {
  const { world, valkey, reached, first, second, batchOf } = await startRelayers(t);
  // A quarter of it is worth four units of 42 uPOKT.
  world.node.stake = String(4 * 42 * 4);
  const batch = batchOf('/a', '/cut');
  assert.deepEqual(await send(first, batch), [ANSWER.SERVED, ANSWER.BACKEND_TIMEOUT]);
  assert.deepEqual(await send(second, batch), [ANSWER.REPEATED, ANSWER.REPEATED]);
  assert.deepEqual(await send(first, batchOf('/b')), [ANSWER.SERVED]);

  await valkey.command('config', 'set', 'maxmemory', 1);
  assert.equal(await send(second, batchOf('/full')), 'RELAY_STORE_FULL');
  await valkey.kill();
  assert.equal(await send(second, batchOf('/down')), 'RELAY_STORE_DOWN');
  const readiness = await fetch(`${second.url}/v1/ready`);
  assert.deepEqual([readiness.status, (await readiness.json()).store.cause], [503, 'VALKEY_UNAVAILABLE']);
  await valkey.restart();
  await until('the recovery', async () => (await fetch(`${second.url}/v1/ready`)).ok);

  assert.deepEqual(await send(second, batchOf('/c', '/d', '/e')), [
    ANSWER.SERVED,
    ANSWER.SERVED,
    ANSWER.ALLOWANCE_SPENT,
  ]);
  assert.deepEqual(reached.sort(), ['/a', '/b', '/c', '/cut', '/d']);
  for (const key of (await valkey.command('keys', '*')) as string[])
    assert.ok(Number(await valkey.command('ttl', key)) > 2 * 86_400, `${key} survives a clock step of a day`);
});

test('one miner claims all relays, even with full memory, and another takes over with the same claim', {
  skip: NO_VALKEY,
}, async (t) => {
  const { world, valkey, first, second, batchOf } = await startRelayers(t);
  const { node } = world;
  await send(first, batchOf('/a', '/b'));
  await send(second, batchOf('/c'));
  await valkey.command('config', 'set', 'maxmemory', 1);
  // One block at a time, so that the first miner renews its lease before it runs out.
  const [lease] = (await valkey.command('keys', '*:lease')) as string[];
  while (node.height < CLAIM_OPEN) {
    node.height++;
    await until('the renewal', async () => Number(await valkey.command('hget', lease!, 'height')) === node.height);
  }
  await until('the claim', () => node.submitted.length === 1);
  assert.deepEqual([countLoggedRelays(first.logs), countLoggedRelays(second.logs)], [3, 0]);

  await first.stop();
  node.height += 2;
  await until('the second claim', () => node.submitted.length === 2);
  assert.equal(node.submitted[1], node.submitted[0]);
  node.committed.add(node.submitted[0]!);
  node.height = 500;
  await until('the settlement', () => readEarnings(second.logs).settled.relays === 3);
  assert.deepEqual(await valkey.command('keys', '*:records'), []);
  await until('the removal of the copy', () => !readdirSync(second.logs).some((name) => name.endsWith('.relays')));
});
