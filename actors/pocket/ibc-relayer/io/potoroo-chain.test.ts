import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { pack } from '#chain/ibc/messages.ts';
import { LaggingBalancer } from '#test/support/relays/lagging-balancer.ts';
import { StandInNode } from '#test/support/relays/relay-node.ts';
import { mayBeTooLarge } from '../core/transactions.ts';
import { PotorooChain } from './potoroo-chain.ts';

const UPDATE = [create(MsgUpdateClientSchema, { clientId: '07-tendermint-0', clientMessage: pack(HeaderSchema, {}) })];

async function behindBalancer(t: TestContext) {
  const [synced, lagging] = [await StandInNode.start(), await StandInNode.start()];
  const balancer = await LaggingBalancer.start(synced.url, lagging.url);
  const chain = new PotorooChain('pocket', balancer.url, async () => new Uint8Array(32).fill(7));
  t.after(() => Promise.all([chain.close(), balancer.stop(), synced.stop(), lagging.stop()]));
  return { synced, balancer, chain };
}

test('a committed transaction is not taken for expired, and no later read is older than it', async (t) => {
  const { synced, balancer, chain } = await behindBalancer(t);
  // After this, the first receipt is requested from the node that is behind, and the height from the other.
  await chain.head();
  await chain.submit(UPDATE, (hash) => {
    synced.committed.add(hash);
    synced.height = 100;
    synced.ibcState.set('receipts/ports/transfer/channels/channel-0/sequences/1', '01');
  });
  assert.deepEqual([...(await chain.received('channel-0', [1n]))], [1n]);
  balancer.hasSyncedNode = false;
  setTimeout(() => (balancer.hasSyncedNode = true), 400);
  assert.deepEqual([...(await chain.received('channel-0', [1n]))], [1n]);
});

test('a transaction has expired once every block of its window is known to lack it', async (t) => {
  const { synced, chain } = await behindBalancer(t);
  const expire = (): void => void Object.assign(synced, { height: 100 });
  await assert.rejects(chain.submit(UPDATE, expire), mayBeTooLarge);
});

test('the head after a transaction is not the older block of a cached health report', async (t) => {
  const { synced, chain } = await behindBalancer(t);
  synced.cachedTip = { height: synced.height, block_time: new Date(0).toISOString() };
  const sentNs = chain.nowNs();
  await chain.submit(UPDATE, (hash) => {
    synced.committed.add(hash);
    synced.height = 40;
  });
  const { height, timeNs } = await chain.head();
  assert.equal(height, 40n);
  assert.ok(timeNs >= sentNs);
});
