import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ChainState } from '#actors/pocket/persistence/core/chain-state.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { STEP_WEIGHT } from '#chain/transactions/weight.ts';
import { BatchAdmitter } from './batch-admitter.ts';
import { testDatabase } from './testing/database.ts';
import { genesisText, SHORT_SESSIONS, send, sendOf, signMessage, testKey } from './testing/fixtures.ts';
import { A, ALICE, batchMessageOf, HolderChain } from './testing/holders.ts';
import { batchOf, ledgerOf } from './testing/ledger.ts';
import { World } from './testing/world.ts';

const genesisOf = (rest = {}) =>
  genesisText(
    [A],
    [A, ALICE].map((key) => [key, 10n ** 12n]),
    rest,
  );
const VERSION_5 = genesisOf({ protocol_version: 5, max_block_bytes: 1_000_000, params: SHORT_SESSIONS });
const database = await testDatabase();

/** Each has 64 transfers. */
function batchesOf(length: number): Uint8Array[] {
  const message = batchMessageOf(ALICE, Array(64).fill(sendOf(ALICE, A.address)));
  return Array.from({ length }, (_, n) => signMessage(message, ALICE, { nonce: `${n}` }));
}

async function start(t: TestContext): Promise<World> {
  const world = new World(genesisOf());
  t.after(() => world.host.stop());
  await world.host.start();
  await world.commit((await world.propose(A.address)).blockHash);
  return world;
}

test('refusals count as work, and each transaction keeps its own result across steps', async (t) => {
  const world = await start(t);
  const expired = send(ALICE, A.address, 1n, 'old', { validUntilHeight: 1n });
  const codes = Array.from({ length: 3 * STEP_WEIGHT }, (_, n) => (n % 500 === 1 ? 10 : n % 4 === 0 ? 0 : 202));
  const transactions = codes.map((code, n) => {
    const bytes = code === 202 ? expired : send(ALICE, A.address, 1n, `${n}`);
    return code === 10 ? bytes.with(-20, bytes.at(-20)! ^ 1) : bytes;
  });
  const { reads } = world.store;
  assert.deepEqual(await world.submit(...transactions), codes);
  assert.equal(world.store.reads - reads, 3);
});

test('each step reads only its own payers and replay keys', async (t) => {
  const node = await database.startLedger('ranges', VERSION_5);
  const committed = send(ALICE, A.address, 1n, 'committed');
  await node.trySubmit(committed);
  await node.decide();
  const read = t.mock.method(ChainState.prototype, 'lookUp');
  const results = await node.trySubmit(...batchesOf(40), committed, send(testKey(200), A.address, 1n, 'unfunded'));
  assert.deepEqual(
    results.map(({ code }) => code),
    [...Array(40).fill(0), 95, 41],
  );
  assert.deepEqual(
    read.mock.calls.map((call) => call.arguments[1].accounts.length / ADDRESS_BYTES),
    [16, 16, 10],
  );
});

test('a node that starts on an old block gossips its journal only after it has caught up', async (t) => {
  const [world, leader] = [await start(t), await start(t)];
  await world.host.kill('persistence');
  await world.host.restart('persistence');
  await world.host.advance(1_000);
  world.store.write([send(ALICE, A.address, 1n, 'rolled back')]);
  await world.restart();
  world.emitConnected(A.address);
  await world.host.advance(5_000);
  const { block } = await leader.propose(A.address);
  for (const node of [world, leader]) await node.follow(block);
  assert.deepEqual(world.gossiped, []);
  await world.follow((await leader.propose(A.address, { timestamp_ms: BigInt(world.host.clock.now()) })).block);
  assert.equal(world.gossiped.length, 1);
});

test('the ledger pauses after each step of a heavy block', () => {
  const chain = new HolderChain();
  const batch = batchMessageOf(ALICE, Array(50).fill(sendOf(ALICE, A.address)));
  const transactions = Array.from({ length: (3 * STEP_WEIGHT) / 50 }, () => chain.signed(batch));
  const { view, block } = chain.execute({});
  assert.equal([...ledgerOf(view, batchOf(transactions), block, chain.rules).applyInSteps()].length, 3);
});

test('after a repeated restart, requests share no batch for a minute, so a crash is blamed on one', async (t) => {
  const world = await start(t);
  const admit = t.mock.method(BatchAdmitter.prototype, 'admit');
  const countBatches = async (nonce: string): Promise<number> => {
    admit.mock.resetCalls();
    await world.settle(
      Promise.all([1n, 2n, 3n, 4n].map((amount) => world.send(send(ALICE, A.address, amount, nonce)))),
    );
    return admit.mock.callCount();
  };
  await world.restart();
  assert.equal(await countBatches('once'), 1);
  await world.restart();
  assert.equal(await countBatches('twice'), 4);
  await world.host.advance(60_000);
  assert.equal(await countBatches('later'), 1);
});

test('a journal from before limits counted weight is restored and committed whole', async () => {
  const earlier = await database.startLedger('overweight', VERSION_5);
  await earlier.trySubmit(...batchesOf(6));
  await database.stop(earlier);
  const node = await database.startLedger('overweight', VERSION_5, {
    utility: { max_transactions: 100, max_per_sender: 10 },
  });
  const results = await node.trySubmit(send(ALICE, A.address, 1n, 'more'), send(A, ALICE.address, 1n, 'first'));
  assert.deepEqual(
    results.map(({ code }) => code),
    [212, 0],
  );
  assert.equal((await node.decide()).length, 7);
});
