import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { systemClock } from '#runtime/clock.ts';
import { LIMIT_MS } from '#test/support/command.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { StandInNode, testKey } from '#test/support/relays/relay-node.ts';
import { SessionCache, type SessionCacheOptions } from './session-cache.ts';

test('an ended session is forgotten, but not while it has batches in progress', async (t) => {
  const [node, servicer] = [await StandInNode.start(), testKey(1)];
  node.stakeServicer(servicer, '127.0.0.1:1');
  const api = new NodeApi({ url: node.url, address_file: '' });
  const chain = new ChainView({ api, clock: systemClock, log: recordLog().log });
  t.after(async () => {
    chain.stop();
    await api.close();
    await node.stop();
  });
  chain.start();
  const miner = { ask: async () => ({ units: 0n }) } as unknown as SessionCacheOptions['miner'];
  const cache = new SessionCache({ api, chain, miner, clock: systemClock, maxAgeMs: LIMIT_MS, volumeAccuracy: 0 });
  const seat = { application: node.application.address, service: '0021', servicer: servicer.address };
  const serve = async (sessionHeight: bigint) => {
    node.height = Number(sessionHeight) + 5;
    await chain.reached(BigInt(node.height), LIMIT_MS);
    return cache.getServedSession({ ...seat, sessionHeight });
  };

  const busy = await serve(20n);
  busy.underWay = 1;
  const [idle, current] = [await serve(30n), await serve(50n)];
  // The cache reports the batches only of the sessions that it still has.
  for (const session of [idle, current]) session.underWay = 1;
  const batches = [20n, 30n, 50n].map((sessionHeight) => cache.underWay({ ...seat, sessionHeight }));
  assert.deepEqual(batches, [1, 0, 1]);
});
