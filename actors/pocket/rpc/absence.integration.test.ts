import assert from 'node:assert/strict';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import { databaseConfigSchema } from '#actors/pocket/persistence/config.ts';
import { prune } from '#actors/pocket/persistence/io/pruning/prune.ts';
import { createSnapshot, restoreFrom } from '#actors/pocket/persistence/io/snapshots/snapshot-directory.ts';
import { type TestDatabases, testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import {
  address,
  decide,
  silent,
  startActor,
  type TestActor,
  testGenesis,
} from '#actors/pocket/persistence/testing/harness.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import { HEIGHT_HEADER } from '#api/routes/route.ts';
import { broadcastTxSync, broadcastTxsSync } from '#api/routes/transactions/broadcast.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { RESULT_COMMITTED, RESULT_EXPIRED } from '#chain/transactions/submission-codes.ts';
import { systemClock } from '#runtime/clock.ts';
import { healthyPeers, nodesOfEachTest, type TestNode } from './testing/node.ts';

const GENESIS = testGenesis({ window: 2 });
const genesis = parseGenesis(GENESIS);
const UNKNOWN = 'ab'.repeat(32);

const startTestNode = nodesOfEachTest();
let databases: TestDatabases;
let persistence: TestActor;
/** The hash of the one transfer in each block, from height 1 on. It is known before the block is committed. */
let hashes: string[];

beforeEach(async () => {
  hashes = [];
  databases = await testDatabases();
  persistence = await startActor(databases.url, { genesis: GENESIS, proofHeights: 1 });
  await grow(30);
});
afterEach(async () => {
  await persistence.stop();
  await databases.stop();
});

async function grow(blocks: number): Promise<void> {
  for (let left = blocks; left > 0; left--) {
    const payments = [{ to: address(2), balance: 1n, validUntil: BigInt(hashes.length + 1) }];
    await decide(persistence, {}, { payments }, ({ receipts }) => hashes.push(toHex(receipts[0]!.hash)));
  }
}

/** A node whose mempool refuses everything as expired. It takes the bytes of a transaction for its hash. */
function start(database?: { url: string; schema?: string }): Promise<TestNode> {
  const peers = healthyPeers();
  if (database?.schema === undefined) peers.sharedTip = persistence.sharedTip;
  peers.utility.submit = async (body) =>
    submitReply(submitted(body).map((bytes) => ({ code: RESULT_EXPIRED, hash: toHex(bytes), message: 'Expired.' })));
  return startTestNode(peers, {}, database);
}

test('an expired transaction is reported as committed, or with the blocks that lack it', async () => {
  const node = await start({ url: databases.url });
  const absent = { code: RESULT_EXPIRED, hash: UNKNOWN, message: 'Expired.', searched: { from: 1, to: 30 } };
  assert.deepEqual((await node.post(broadcastTxSync.path, { raw_hex_bytes: UNKNOWN })).body, absent);
  const { results } = (await node.post(broadcastTxsSync.path, { raw_hex_bytes: [hashes[4], UNKNOWN] })).body;
  assert.deepEqual([results[0].code, results[0].searched, results[1]], [RESULT_COMMITTED, undefined, absent]);
  const { status, body } = await node.post(getTx.path, { hash: UNKNOWN });
  assert.deepEqual([status, body.code, body.searched], [404, 'TX_NOT_FOUND', absent.searched]);
});

test('a node without its database claims no search', async () => {
  const { body } = await (await start()).post(broadcastTxSync.path, { raw_hex_bytes: hashes[4] });
  assert.deepEqual(body, { code: RESULT_EXPIRED, hash: hashes[4], message: 'Expired.' });
});

test('a node that joined from a snapshot has searched only the blocks after it', async () => {
  const directory = join(databases.home, 'snapshot');
  const snapshot = await withDatabase(databases.url, 'potoroo', (one) =>
    createSnapshot(one, directory, { height: 20n, genesis }),
  );
  await (await startActor(await databases.clone('joined'), { genesis: GENESIS, schema: 'joined' })).stop();
  await withDatabase(databases.urlOf('joined'), 'joined', (one) =>
    restoreFrom(one, snapshot, { genesis, relays: null }),
  );
  const node = await start({ url: databases.urlOf('joined'), schema: 'joined' });
  const lookup = await node.post(getTx.path, { hash: hashes[19] });
  const refusal = await node.post(broadcastTxSync.path, { raw_hex_bytes: hashes[19] });
  for (const { body } of [lookup, refusal]) assert.deepEqual(body.searched, { from: 21, to: 20 });
});

test('the searched heights never include the block of a transaction, while blocks are committed and pruned', async (t) => {
  const node = await start({ url: databases.url });
  const settings = databaseConfigSchema.parse({ url: databases.url, proof_heights: 1 });
  const target = { settings, genesis, snapshots: join(databases.home, 'none'), isEmbedded: true };
  const options = { mode: 'once', clock: systemClock, log: silent, signal: t.signal, onProgress: () => {} } as const;
  let isDone = false;
  const lookUp = async (pickHeight: () => number): Promise<void> => {
    while (!isDone) {
      const height = pickHeight();
      const { body, headers } = await node.post(getTx.path, { hash: hashes[height - 1] });
      if (body.code !== 'TX_NOT_FOUND') continue;
      const { from, to } = body.searched;
      assert.ok(height < from || height > to, `block ${height} is in ${from} to ${to}`);
      assert.ok(Number(headers.get(HEIGHT_HEADER)) <= to, 'the header is a lower bound');
    }
  };
  const change = async (): Promise<void> => {
    await grow(30);
    await Promise.all([grow(30), prune(target, { ...options, keep: 20n, isRunning: true })]);
  };
  await Promise.all([change().finally(() => (isDone = true)), lookUp(() => hashes.length), lookUp(() => 25)]);
  const { body, headers } = await node.post(getTx.path, { hash: hashes[24] });
  assert.deepEqual([body.searched.from > 25, body.searched.to, headers.get(HEIGHT_HEADER)], [true, 90, '90']);
});
