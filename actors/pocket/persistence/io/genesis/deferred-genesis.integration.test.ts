import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fromHex } from '#chain/encoding/hex.ts';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { relayRulesOf } from '#chain/relays/relay-rules.ts';
import { pinGenesis } from '#config/genesis-file.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { until } from '#test/support/command.ts';
import { enlargeGenesis, holderAddress } from '#test/support/networks/large-genesis.ts';
import { SharedTip } from '../../shared-tip.ts';
import { comparable, download, restore } from '../../testing/fixtures.ts';
import { advance, silent, type TestActor, testGenesis } from '../../testing/harness.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { hasGenesis, openChain } from '../open-chain.ts';
import { DeferredGenesis, SNAPSHOT_WAIT_MS } from './deferred-genesis.ts';

const SIZE = { accounts: 600, delegators: 300 };
const TABLES = 'genesis block pool actor param state_value position_key checkpoint checkpoint_page account_total';
const HOLDER = { height: 0n, tree: 'delegator', key: fromHex(holderAddress(7)) } as const;

const file = join(temporaryDirectory(), 'genesis.json');
writeFileSync(file, genesisJson(parseGenesis(JSON.stringify({ ...JSON.parse(testGenesis()), protocol_version: 5 }))));
enlargeGenesis(file, SIZE);
const { genesis, source } = pinGenesis(file);
const databases = await suiteDatabases();

function start(schema: string, expectsSnapshot: boolean): Promise<TestActor> {
  const text = readFileSync(file, 'utf8');
  return databases.startActor({ schema, genesis: text, genesisSource: source, expectsSnapshot, interval: 2 });
}

/** All rows of the state, whatever their order on disk. */
async function rowsOf(schema: string): Promise<string[]> {
  const query = TABLES.split(' ').map((table) => `select '${table} ' || t::text as row from ${table} t`);
  const rows = await databases.connect(schema).unsafe<{ row: string }[]>(`${query.join(' union all ')} order by 1`);
  return rows.map(({ row }) => row);
}

const origin = await start('origin', false);
const atGenesis = { rows: await rowsOf('origin'), tip: await origin.ask.tip({}) };
await advance(origin);
const atFirstBlock = await rowsOf('origin');
await advance(origin);
await advance(origin);

test('the delegators of an unsorted file are stored in key order', async () => {
  const sql = databases.connect('origin');
  const values = await sql`select encode(key, 'hex') as key from state_value where tree = 'delegator' order by ctid`;
  const positions = await sql`select delegator as key from position_key order by ctid`;
  const sorted = Array.from({ length: SIZE.delegators }, (_, index) => holderAddress(index)).sort();
  for (const rows of [values, positions])
    assert.deepEqual(
      rows.map(({ key }) => key),
      sorted,
    );
});

test('a node that waits for a snapshot stores nothing, and gets all of genesis before block 1', async () => {
  await (await start('waiting', true)).stop();
  const actor = await start('waiting', true);
  const shared = new SharedTip(actor.sharedTip);
  assert.equal(comparable(await actor.ask.tip({})), comparable(atGenesis.tip));
  assert.deepEqual([await rowsOf('waiting'), shared.isPending, shared.height], [[], true, null]);
  await assert.rejects(actor.ask.prove(HOLDER), { code: 'CHAIN_MISSING' });
  await assert.rejects(actor.ask.checkpointSet({ height: 1n }), { code: 'CHAIN_MISSING' });
  // A download that never ends.
  await download(origin, actor, 2n);

  await advance(actor);
  assert.deepEqual([await rowsOf('waiting'), shared.isPending, shared.height], [atFirstBlock, false, 1n]);
  assert.notEqual((await actor.ask.prove({ ...HOLDER, height: 1n })).value, null);
  assert.deepEqual((await databases.check('waiting')).faults, []);
  assert.deepEqual(actor.failures, []);
});

test('a node that joins writes no row of genesis, and ends like one that did', async () => {
  const [deferring, importing] = [await start('deferring', true), await start('importing', false)];
  await assert.rejects(deferring.ask.restoreEnd({}), { code: 'SNAPSHOT_NOT_BEGUN' });
  assert.equal(new SharedTip(deferring.sharedTip).isPending, true);
  for (const actor of [deferring, importing]) {
    await restore(origin, actor, 2n);
    await advance(actor);
  }
  assert.equal(new SharedTip(deferring.sharedTip).isPending, false);
  assert.deepEqual(await rowsOf('deferring'), await rowsOf('importing'));
  const sql = databases.connect('deferring');
  // Deleted rows would have come first on disk.
  const [first] = await sql`select min(ctid)::text as ctid from position_key`;
  assert.equal(first!.ctid, '(0,1)');
  const countAddresses = async (): Promise<number> => (await sql`select from address`).length;
  await until('all addresses are indexed', async () => (await countAddresses()) >= SIZE.accounts);
  assert.deepEqual((await databases.check('deferring')).faults, []);
  await deferring.stop();
  assert.equal((await (await start('deferring', true)).ask.tip({})).height, 3n);
});

test('genesis is written when no download has made progress for a while', async () => {
  await databases.clone('alone');
  const [database, clock] = [databases.open('alone'), new VirtualClock()];
  const { unwritten } = await openChain(database, {
    genesis,
    genesisSource: source,
    expectsSnapshot: true,
    relays: relayRulesOf(genesis, null),
    schedule: { relaysFrom: null },
    proofs: { heights: 1, memoryBytes: 2 ** 20 },
    cache: { directory: temporaryDirectory(), log: silent },
    deadlineMs: Number.POSITIVE_INFINITY,
    log: silent,
  });
  const written = Promise.withResolvers<void>();
  let isRestoring = false;
  const options = { database, clock, log: silent, isRestoring: () => isRestoring, onWritten: written.resolve };
  const deferred = new DeferredGenesis(unwritten, options);
  for (let step = 0; step < 3; step++) {
    deferred.keepWaiting();
    await clock.advance(SNAPSHOT_WAIT_MS - 1);
  }
  isRestoring = true;
  await clock.advance(2 * SNAPSHOT_WAIT_MS);
  // Transactions run in turn, so this one would follow a write.
  assert.equal(await database.longTransaction((tx) => hasGenesis(tx())), false);
  isRestoring = false;
  await clock.advance(SNAPSHOT_WAIT_MS);
  await written.promise;
  assert.deepEqual([await rowsOf('alone'), deferred.isPending, clock.next()], [atGenesis.rows, false, undefined]);
});
