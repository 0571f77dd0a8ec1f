import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { bodyRoot, decodeBlock, encodeBlock } from '#chain/blocks/block.ts';
import type { NextLeader } from './protocol.ts';
import { genesisText, send, testKeys } from './testing/fixtures.ts';
import { World } from './testing/world.ts';

const [alice, bob, leader, rival] = testKeys(1, 2, 3, 4);
const GENESIS = genesisText([leader, rival], [[alice, 1_000_000n]]);
const transfer = (nonce: string): Uint8Array => send(alice, bob.address, 1n, nonce);
const AS_REPLICA: NextLeader = { proposer: leader.address, isSelf: false };

/** A node that has committed one block with these transactions. Without `next`, it never reads ahead. */
async function start(t: TestContext, next?: NextLeader, first: Uint8Array[] = []): Promise<World> {
  const world = new World(GENESIS);
  t.after(() => world.host.stop());
  await world.host.start();
  await world.host.advance(1_000);
  if (first.length > 0) await world.submit(...first);
  await world.commit((await world.propose(rival.address, { next })).blockHash);
  return world;
}

/** The second block, from a node that does not read ahead. */
async function blockOf(t: TestContext, transactions: Uint8Array[], proposer = leader): Promise<Uint8Array> {
  const world = await start(t);
  await world.submit(...transactions);
  return (await world.propose(proposer.address)).block;
}

/** The reads that an action causes at once. Deferred gossip is admitted only later. */
async function countReads(world: World, action: () => unknown): Promise<number> {
  const before = world.store.reads;
  await Promise.all([action(), world.host.advance(10)]);
  return world.store.reads - before;
}

function gossip(world: World, ...transactions: Uint8Array[]): Promise<number> {
  return countReads(world, () => world.emitGossip(transactions));
}

function execute(world: World, block: Uint8Array): Promise<number> {
  return countReads(world, () => world.utility.ask('execute', { block }));
}

test('a replica reads for a lone transfer when it arrives, and not again for its block', async (t) => {
  const block = await blockOf(t, [transfer('a')]);
  const world = await start(t, AS_REPLICA);
  assert.equal(await gossip(world, transfer('a')), 1);
  assert.equal(await execute(world, block), 0);
  assert.equal(await execute(world, block), 1, 'the ledger has used up the first read');
  await world.follow(block);
  assert.equal(world.balance(bob.hex), 1n);
});

test('the node that a client has submitted it to reads ahead too', async (t) => {
  const block = await blockOf(t, [transfer('a')]);
  const world = await start(t, AS_REPLICA);
  await world.submit(transfer('a'));
  assert.equal(await execute(world, block), 0);
});

test('a leader builds the same block without a read of its own, however soon it is asked', async (t) => {
  const block = await blockOf(t, [transfer('a')]);
  for (const waitMs of [0, 10]) {
    const world = await start(t, { ...AS_REPLICA, isSelf: true });
    const before = world.store.reads;
    world.emitGossip([transfer('a')]);
    await world.host.advance(waitMs);
    if (waitMs > 0) assert.equal(world.store.reads, before + 2);
    assert.deepEqual((await world.propose(leader.address)).block, block);
    assert.equal(world.store.reads, before + 2, 'one for admission, and one for the block');
  }
});

test('a block with other transactions or another proposer is read again', async (t) => {
  const blocks = [
    await blockOf(t, [send(alice, rival.address, 1n, 'b')]),
    await blockOf(t, [transfer('a'), transfer('b')]),
    await blockOf(t, [transfer('a')], rival),
  ];
  for (const block of blocks) {
    const world = await start(t, AS_REPLICA);
    await gossip(world, transfer('a'));
    assert.equal(await execute(world, block), 1);
  }
});

test('a failed read is repeated by the block', async (t) => {
  const block = await blockOf(t, [transfer('a')]);
  const world = await start(t, AS_REPLICA);
  world.store.failing.add('read');
  assert.equal(await gossip(world, transfer('a')), 0);
  assert.equal(await execute(world, block), 1);
});

test('a forged transfer that was read for still makes its block invalid', async (t) => {
  const good = transfer('a');
  const transactions = [good.with(-20, good.at(-20)! ^ 1)];
  const { header } = decodeBlock(await blockOf(t, [good]));
  const block = encodeBlock({ header: { ...header, bodyRoot: bodyRoot(transactions) }, transactions });
  const world = await start(t, AS_REPLICA);
  assert.equal(await gossip(world, ...transactions), 1);
  await assert.rejects(world.execute(block), { code: 'BLOCK_INVALID', message: /TX_SIGNATURE_INVALID/ });
});

test('nothing is read ahead after a busy block, for several transfers, or twice at one height', async (t) => {
  const busy = await start(t, AS_REPLICA, [transfer('x'), transfer('y')]);
  assert.equal(await gossip(busy, transfer('a')), 0);
  assert.equal(await gossip(await start(t, AS_REPLICA), transfer('a'), transfer('b')), 0);
  const quiet = await start(t, AS_REPLICA);
  await gossip(quiet, transfer('a'));
  assert.equal(await gossip(quiet, transfer('a')), 0);
});
