import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { parseSubscription } from './subscription.ts';

const canFetch = (...params: unknown[]): boolean => parseSubscription({ params } as RpcCall).topic !== undefined;

test('the events of what common clients send can be fetched, so their subscriptions move', () => {
  for (const kind of ['newHeads', 'logs']) {
    for (const options of [[], [null], [false], [{}], [[]], [''], [{}, null], [{ includeTransactions: false }]])
      assert.ok(canFetch(kind, ...options), JSON.stringify([kind, options]));
  }
  for (const fromBlock of [null, '', 0, 17, '0x0', '0x11', 'earliest', 'latest', 'pending', 'safe', 'finalized']) {
    for (const toBlock of [null, '0xffffff', 'latest', 'pending'])
      assert.ok(canFetch('logs', { address: [], topics: null, fromBlock, toBlock }), `${fromBlock} to ${toBlock}`);
  }
});

test('a parameter that may change the events keeps them from being fetched', () => {
  assert.ok(!canFetch('newHeads', true));
  for (const filter of [{ confirmations: 3 }, { toBlock: 'finalized' }, [{ topics: ['0xaa'] }]])
    assert.ok(!canFetch('logs', filter));
});
