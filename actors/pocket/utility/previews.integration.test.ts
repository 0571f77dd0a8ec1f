import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { bodyRoot, decodeBlock, encodeBlock, type Header } from '#chain/blocks/block.ts';
import { encodeBody } from '#chain/blocks/body.ts';
import { encodeDraft, MIN_PREVIEWED_BYTES } from './core/ledger/preview.ts';
import { genesisText, send, testKeys } from './testing/fixtures.ts';
import { World } from './testing/world.ts';

const [alice, bob, leader, rival] = testKeys(1, 2, 3, 4);
const GENESIS = genesisText([leader, rival], [[alice, 1_000_000_000n]], { max_block_bytes: 1_000_000 });
const transfer = (number: number): Uint8Array => send(alice, bob.address, 1n, `${number}`);

async function start(t: TestContext): Promise<World> {
  const world = new World(GENESIS);
  t.after(() => world.host.stop());
  await world.host.start();
  await world.host.advance(1_000);
  return world;
}

async function commitBlock(world: World, ...transactions: Uint8Array[]): Promise<Uint8Array> {
  await world.submit(...transactions);
  const { block, blockHash } = await world.propose(leader.address);
  await world.commit(blockHash);
  return block;
}

function draftOf(block: Uint8Array, changes: Partial<Header> = {}, body = decodeBlock(block).transactions) {
  return encodeDraft({ ...decodeBlock(block).header, ...changes }, encodeBody(body));
}

/** Each run of the ledger reads the state. */
async function runsLedger(world: World, action: () => unknown): Promise<boolean> {
  const { reads } = world.store;
  await action();
  await world.host.advance(10);
  return world.store.reads > reads;
}

test('only a large block is previewed, and a replica then runs the ledger before the proposal', async (t) => {
  const [proposer, replica] = [await start(t), await start(t)];
  const length = Math.ceil(MIN_PREVIEWED_BYTES / transfer(0).length);
  const small = await commitBlock(proposer, transfer(-1));
  const large = await commitBlock(proposer, ...Array.from({ length }, (_, number) => transfer(number)));
  assert.equal(proposer.drafts.length, 1);
  const { blockHash } = await replica.execute(small);
  assert.ok(!(await runsLedger(replica, () => replica.emitPreview(2n, proposer.drafts[0]!))), 'it waits for its turn');
  assert.ok(await runsLedger(replica, () => replica.commit(blockHash)));
  assert.ok(!(await runsLedger(replica, () => replica.follow(large))));
  assert.deepEqual(replica.store.tip.hash, proposer.store.tip.hash);
});

test('a draft that differs from the block is not used', async (t) => {
  const block = await commitBlock(await start(t), transfer(0));
  for (const draft of [
    draftOf(block, { proposerAddress: rival.address }),
    draftOf(block, { proposerAddress: new Uint8Array() }),
    draftOf(block, { timestamp_ms: 1n }),
    draftOf(block, { parentHash: new Uint8Array(32) }),
    draftOf(block, { quorumCertificate: Uint8Array.of(1) }),
    draftOf(block, {}, [transfer(1)]),
    draftOf(block, {}, [Uint8Array.of(1)]),
    draftOf(block).subarray(0, -1),
  ]) {
    const replica = await start(t);
    await runsLedger(replica, () => replica.emitPreview(1n, draft));
    assert.ok(await runsLedger(replica, () => replica.follow(block)));
  }
});

test('a draft makes no invalid block valid', async (t) => {
  const { header, transactions } = decodeBlock(await commitBlock(await start(t), transfer(0)));
  const twice = [transfer(0), transfer(0)];
  for (const invalid of [
    { header: { ...header, stateHash: new Uint8Array(32) }, transactions },
    { header: { ...header, prevStateHash: new Uint8Array(32) }, transactions },
    { header: { ...header, bodyRoot: bodyRoot(twice) }, transactions: twice },
  ]) {
    const replica = await start(t);
    const draft = encodeDraft(invalid.header, encodeBody(invalid.transactions));
    assert.ok(await runsLedger(replica, () => replica.emitPreview(1n, draft)));
    await assert.rejects(replica.execute(encodeBlock(invalid)), { code: 'BLOCK_INVALID' });
  }
});

test('a second draft, a late one and one for the height of another leader cost nothing', async (t) => {
  const block = await commitBlock(await start(t), transfer(0));
  const [replica, quick] = [await start(t), await start(t)];
  const costs = (world: World, height: bigint) => runsLedger(world, () => world.emitPreview(height, draftOf(block)));
  assert.deepEqual(
    [await costs(replica, 2n), await costs(replica, 1n), await costs(replica, 1n)],
    [false, true, false],
  );
  await quick.execute(block);
  assert.ok(!(await costs(quick, 1n)));
});

test('a draft of another network, of a distant height, or not of the height that its sender leads costs nothing', async (t) => {
  const block = await commitBlock(await start(t), transfer(0));
  for (const [led, changes] of [
    [1n, { networkId: 'other' }],
    [3n, { height: 3n }],
    [3n, {}],
  ] as const) {
    const replica = await start(t);
    assert.ok(!(await runsLedger(replica, () => replica.emitPreview(led, draftOf(block, changes)))));
  }
});
