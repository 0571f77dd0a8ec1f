import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { exportChain } from '#actors/pocket/persistence/io/genesis/export-chain.ts';
import { MIGRATIONS } from '#actors/pocket/persistence/io/migrations/index.ts';
import { checkChain } from '#actors/pocket/persistence/io/repair/check-chain.ts';
import { rollBack } from '#actors/pocket/persistence/io/repair/rollback.ts';
import { DEFINITIONS_SQL } from '#actors/pocket/persistence/io/schema/index.ts';
import { type TestDatabases, testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { migrateSchema, openDatabase, withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import { ledgerRules } from '#actors/pocket/utility/core/ledger/rules.ts';
import { NETWORK, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { scheduleOf } from '#chain/activation/activation.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { sumAmounts } from '#chain/state/account.ts';
import { ACTOR_APP } from '#chain/state/actor.ts';
import { DEFAULT_OWNER } from '#chain/state/params.ts';
import { decodeSnapshotManifest } from '#chain/sync/snapshot.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { type ActivationHeights, fetchActivationHeights } from '#cli/commands/init/activation-heights.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { assertHistoriesAddUp, readViews, untilRowsFilled } from '#test/contracts/sql/views.ts';
import { until } from '#test/support/command.ts';
import { RealLedger } from '#test/support/real-ledger.ts';
import { RunningProcess } from '#test/support/running-command.ts';

interface OlderChain {
  readonly genesis: string;
  /** Rows as PostgreSQL writes them as text. */
  readonly tables: Readonly<Record<string, readonly string[]>>;
}

const FILE = new URL('./chain-407996e.json.gz', import.meta.url);
const older = JSON.parse(gunzipSync(readFileSync(FILE)).toString()) as OlderChain;
const HEIGHT = 57n;
const BEGIN = 60n;
const SCHEMA_OF_0_5 = 20;
const LONG_CHAIN_BLOCKS = 50_000;
const STAKE = 15_000_000_000n;
const [owner, leaver, sleeper] = [5, 12, 14].map(testKey) as [TestKey, TestKey, TestKey];

let databases: TestDatabases;
before(async () => {
  databases = await testDatabases();
});
after(() => databases.stop());

/** Writes the rows into a new schema of that release's version. */
async function restore(schema: string): Promise<void> {
  const { migration: applied = [], ...tables } = older.tables;
  const sql = connect(await databases.createEmpty(schema), schema);
  await sql`drop schema if exists ${sql(schema)} cascade`;
  await migrateSchema(databases.urlOf(schema), schema, applied.length);
  for (const { checksum } of await sql`select checksum from migration`) {
    assert.ok(
      applied.some((row) => row.includes(String(checksum))),
      'a released migration was changed',
    );
  }
  for (const [table, rows] of Object.entries(tables)) {
    await sql`
      insert into ${sql(table)} overriding system value
      select (r.value::${sql(table)}).* from json_array_elements_text(${JSON.stringify(rows)}::text::json) r`;
  }
  await sql.end();
}

/** What `init --join` writes into the configuration of a new node. */
async function joinerActivations(): Promise<ActivationHeights> {
  const genesis = parseGenesis(older.genesis);
  const node = await startNode(healthyPeers(), {}, databases.url, '', genesis.networkId);
  const client = new NodeClient(node.url);
  try {
    return await fetchActivationHeights(client, genesis);
  } finally {
    client.close();
    await node.behaviour.stop();
  }
}

test('a chain from an earlier release continues, including past the activation height of relays', async () => {
  await restore('potoroo');
  const start = (relaysFrom: number | null) =>
    RealLedger.start(databases.url, { schema: 'potoroo', genesis: older.genesis, relaysFrom });
  let ledger = await start(Number(BEGIN));
  const tip = () => ledger.persistence.ask.tip({});
  const trees = async (): Promise<string[]> => {
    const { blockHash } = await tip();
    const sql = connect(databases.url, 'potoroo');
    const [row] = await sql`select header from v_blocks where hash = ${toHex(blockHash)}`;
    await sql.end();
    return decodeHeader(row!.header).stateTreeHashes.map(({ name }) => name);
  };
  assert.equal((await tip()).height, HEIGHT);
  const { headers: changes } = await ledger.persistence.ask.changes({ from: 1n });
  assert.equal(changes.length, 2, 'a validator joined and left');
  const former = await trees();
  while ((await tip()).height < BEGIN - 1n) await ledger.advance();
  assert.deepEqual(await trees(), former);
  assert.deepEqual(await joinerActivations(), {});
  const [waiting] = await ledger.balances(leaver);
  assert.equal(waiting, undefined, 'nobody paid out applications');
  await ledger.advance();
  assert.deepEqual(await trees(), [...former, 'session'].sort());
  const [paid] = await ledger.balances(leaver);
  assert.equal(paid, STAKE, 'who was due long ago');
  assert.deepEqual(await joinerActivations(), { relays_from_height: Number(BEGIN) });

  const signer = owner.address;
  const stake = { actorType: ACTOR_APP, publicKey: owner.publicKey, chains: ['0001'], amount: STAKE, serviceUrl: '' };
  const message = { type: 'utility.MessageStake' as const, ...stake, output: signer, signer };
  const unsigned = { message, nonce: 'application', networkId: NETWORK, validUntilHeight: BEGIN + 5n };
  await ledger.advance([signTransaction(unsigned, owner.seed).bytes]);

  const { stateHash } = await tip();
  await ledger.stop();
  for (const other of [null, 120]) await assert.rejects(start(other), { code: 'RELAYS_HEIGHT' }, String(other));
  ledger = await start(Number(BEGIN));
  assert.deepEqual(Buffer.from((await tip()).stateHash), Buffer.from(stateHash));
  await ledger.advance();
  await ledger.stop();

  const sql = connect(databases.url, 'potoroo');
  const actors = await sql`select address, unstaking_height from v_actors where actor_type <> 'validator'`;
  const leaving = new Map(actors.map((row) => [row.address, row.unstaking_height]));
  assert.equal(leaving.get(sleeper.hex), String(BEGIN + 2_016n), 'paused too long');
  assert.ok(leaving.has(owner.hex) && !leaving.has(leaver.hex));
  const params =
    await sql`select name, value, height from v_params where name in ('blocks_per_session', 'session_grace')`;
  assert.deepEqual(params.map(({ name, value, height }) => [name, value, height]).sort(), [
    ['blocks_per_session', '60', String(BEGIN)],
    ['session_grace', '6', String(BEGIN)],
  ]);
  const [journaled] = await sql`select count(*)::int as left from journal`;
  assert.equal(journaled!.left, 0, 'what waited is committed');
  await sql.end();
});

/** Migrates in another process, and kills it when it has run the statements of one migration. */
async function killMigration(schema: string, version: number): Promise<void> {
  const sql = connect(databases.urlOf(schema), schema);
  await sql.unsafe(`
    create function hold() returns trigger language plpgsql as 'begin perform pg_advisory_xact_lock(1); return new; end';
    create trigger hold before insert on migration for each row when (new.version = ${version}) execute function hold();
    select pg_advisory_lock(1)`);
  const script = fileURLToPath(new URL('../../../actors/pocket/persistence/testing/migrator.ts', import.meta.url));
  const child = new RunningProcess([process.execPath, script, databases.urlOf(schema), schema], { stdio: 'inherit' });
  await until(
    `migration ${version}`,
    async () => (await sql`select from pg_locks where not granted and objid = 1`).length > 0,
  );
  await child.end('SIGKILL');
  await sql`select pg_advisory_unlock(1)`;
  await sql`drop function hold cascade`;
  await sql.end();
}

for (const [release, version] of Object.entries({ '407996e': 6, '836d28e': 10, f55cd62b: 20 })) {
  test(`the schema of release ${release} migrates, also when killed halfway, and its histories add up`, async (t) => {
    const schema = `release_${release}`;
    await restore(schema);
    await migrateSchema(databases.urlOf(schema), schema, version);
    for (const killed of [16, 21, MIGRATIONS.length]) if (killed > version) await killMigration(schema, killed);
    await migrateSchema(databases.urlOf(schema), schema);
    const sql = connect(databases.urlOf(schema), schema);
    t.after(() => sql.end());
    await assertHistoriesAddUp(sql);
    const views = await readViews(sql);
    assert.equal(views.v_transactions!.length, older.tables.tx!.length);

    const ledger = await RealLedger.start(await databases.clone(schema), {
      schema,
      genesis: older.genesis,
      sqlRows: true,
    });
    t.after(() => ledger.stop());
    await untilRowsFilled(sql);
    assert.deepEqual(await readViews(sql), views);
    await ledger.advance();
    await assertHistoriesAddUp(sql);
    const { faults } = await withDatabase(databases.urlOf(schema), schema, (database) =>
      database.transaction(Number.POSITIVE_INFINITY, (tx) => checkChain(tx, () => undefined)),
    );
    assert.deepEqual(faults, []);
  });
}

test("an earlier release's blocks lead to the same states, whether relays are activated later or never", async () => {
  await restore('origin');
  const sql = connect(databases.urlOf('origin'), 'origin');
  const hashes = await sql`select hash, height from v_blocks where height > 0 order by height`;
  for (const relaysFrom of [null, Number(BEGIN)]) {
    const schema = `again_${relaysFrom ?? 'never'}`;
    const ledger = await RealLedger.start(await databases.clone(schema), {
      schema,
      genesis: older.genesis,
      relaysFrom,
    });
    const origin = await RealLedger.start(await databases.clone('origin'), {
      schema: 'origin',
      genesis: older.genesis,
      relaysFrom,
    });
    for (const { hash } of hashes) {
      const { block } = await origin.persistence.ask.block({ blockHash: Buffer.from(hash, 'hex') });
      await ledger.follow(block!);
    }
    assert.equal(toHex((await ledger.persistence.ask.tip({})).blockHash), hashes.at(-1)!.hash);
    await ledger.stop();
    await origin.stop();
  }
  await sql.end();
});

test('a chain from an earlier release crosses into versions 2 and 3, is governed, and stops before an unknown version', async () => {
  await restore('potoroo');
  const genesis = parseGenesis(older.genesis);
  const config = { upgrade_v2: { height: Number(BEGIN), owner: owner.hex } };
  const options = { genesis: older.genesis, ...scheduleOf(genesis, config), interval: 62 };
  let ledger = await RealLedger.start(databases.url, options);
  const tip = () => ledger.persistence.ask.tip({});
  const signer = owner.address;
  const sign = (message: Message, nonce = message.type as string, validUntilHeight = BEGIN + 10n): Uint8Array =>
    signTransaction({ message, nonce, networkId: NETWORK, validUntilHeight }, owner.seed).bytes;
  const change = (name: string, value: string) =>
    sign({ type: 'utility.MessageChangeParameter', name, value, signer }, name);
  await assert.rejects(ledger.advance([change('message_send_fee', '5')]), /needs protocol version 2/);
  while ((await tip()).height < BEGIN) await ledger.advance();
  await assert.rejects(ledger.advance([change('blocks_per_session', '10')]), /PARAM_CONFLICT/);
  await ledger.advance([
    change('message_send_fee', '5'),
    sign({ type: 'utility.MessageUpgrade', version: 3, height: 2n * BEGIN, signer }),
    sign({ type: 'utility.MessageFeature', name: 'burn_fees', enabled: true, height: 2n * BEGIN, signer }),
    sign({ type: 'utility.MessageDaoTreasury', action: 'send', to: testKey(40).address, amount: 7n, signer }),
  ]);
  await ledger.advance();
  const transfer = await ledger.advance([sign({ type: 'utility.MessageSend', from: signer, to: signer, amount: 1n })]);
  assert.equal((await ledger.balances(testKey(40)))[0], 7n);
  assert.deepEqual(await joinerActivations(), { relays_from_height: Number(BEGIN), ...config });

  const sql = connect(databases.url, 'potoroo');
  const rows = async (query: Promise<readonly object[]>) => (await query).map((row) => Object.values(row).join());
  assert.deepEqual(await rows(sql`select * from v_protocol`), ['2,3,120']);
  assert.deepEqual(await rows(sql`select * from v_features`), ['burn_fees,false,120']);
  const history = sql`select height, value from v_param_history where name = 'message_send_fee' order by height`;
  assert.deepEqual(await rows(history), ['0,10000', '61,5']);
  assert.deepEqual(await rows(sql`select name from v_params where value = ${DEFAULT_OWNER}`), []);

  // One run crosses the upgrade and the change of the fee.
  const follower = await RealLedger.start(await databases.clone('follower'), { ...options, schema: 'follower' });
  const stored = await ledger.persistence.ask.blocks({ from: 1n, count: 64, maxBytes: 4_000_000 });
  assert.equal(await follower.executeRun(stored.blocks.map(({ block }) => block)), 63);
  await follower.stop();

  // A snapshot has the changed fee and the pending upgrade.
  const restored = await RealLedger.start(await databases.clone('restored'), {
    ...options,
    schema: 'restored',
    retention: 1_000,
  });
  await restored.restoreFrom(ledger, 62n);
  await restored.follow(transfer);

  // The last block of version 2 leaves keys in the replay window.
  const pay = (nonce: string, validUntilHeight: bigint) =>
    sign({ type: 'utility.MessageSend', from: signer, to: signer, amount: 1n }, nonce, validUntilHeight);
  const [before, after] = [pay('before', 125n), pay('after', 126n)];
  while ((await tip()).height < 2n * BEGIN - 2n) await ledger.advance();
  await ledger.advance([pay('before, brief', 120n), before]);
  await ledger.stop();
  for (const upgradeV2 of [undefined, { height: 120, owner: owner.hex }, { height: 60, owner: leaver.hex }]) {
    await assert.rejects(RealLedger.start(databases.url, { ...options, upgradeV2 }), { code: 'UPGRADE_MISMATCH' });
  }
  ledger = await RealLedger.start(databases.url, options);
  const unknown = sign({ type: 'utility.MessageUpgrade', version: 99, height: 3n * BEGIN, signer }, 'unknown', 121n);
  await ledger.advance([pay('after, brief', 121n), after, unknown]);
  assert.deepEqual(await rows(sql`select * from v_protocol`), ['3,99,180']);
  await ledger.stop();
  ledger = await RealLedger.start(databases.url, options);
  while ((await tip()).height < 124n) await ledger.advance();
  const refusesReplays = async (node: RealLedger): Promise<void> => {
    for (const replay of [before, after]) await assert.rejects(node.advance([replay]), /already committed/);
  };
  await refusesReplays(ledger);

  // A snapshot has both tries of the window, and the restored node lets their leaves expire.
  const next = [await ledger.advance(), await ledger.advance(), await ledger.advance()];
  await restored.restoreFrom(ledger, 124n);
  const { manifest } = await ledger.persistence.ask.manifest({ height: 124n });
  const trees = decodeSnapshotManifest(manifest!).chunks.map(({ tree }) => tree);
  assert.ok(trees.includes('transactions') && trees.includes('replay'), trees.join());
  await refusesReplays(restored);
  for (const block of next) await restored.follow(block);
  await restored.stop();

  while ((await tip()).height < 3n * BEGIN - 1n) await ledger.advance();
  await assert.rejects(ledger.advance(), { code: 'UPGRADE_NEEDED', message: /Block 180 needs protocol version 99/ });
  await ledger.stop();
  ledger = await RealLedger.start(databases.url, { ...options, skipUpgrades: [180] });
  await ledger.advance();
  assert.deepEqual(await rows(sql`select * from v_protocol`), ['3,,']);
  assert.deepEqual((await joinerActivations()).skip_upgrades, [180]);
  await ledger.stop();

  const [database, copy] = [
    openDatabase(databases.url, 'potoroo'),
    openDatabase(databases.urlOf('restored'), 'restored'),
  ];
  for (const checked of [database, copy]) {
    const { faults } = await checked.transaction(Number.POSITIVE_INFINITY, (tx) => checkChain(tx, () => undefined));
    assert.deepEqual(faults, []);
  }
  await copy.close();
  // Height 57 is in version 1 and has no relays. Both have an unstaking actor.
  for (const height of [HEIGHT, 63n]) {
    const options = { networkId: 'test-2', height, statePath: join(databases.home, 'export.jsonl'), isSplit: false };
    const { genesis: exported } = await database.transaction(Infinity, (tx) => exportChain(tx, genesis, options));
    const supply = await rows(sql`
      select sum(amount)::text from (
        select amount from accounts_at(${Number(height)}) union all select amount from pools_at(${Number(height)})) held`);
    assert.deepEqual([String(sumAmounts([...exported.accounts, ...exported.pools]))], supply);
    assert.equal(ledgerRules(exported).fees.get('message_send_fee'), height === HEIGHT ? 10_000n : 5n);
  }
  // Each rollback checks the state hash of its new tip: 120, 119 and 59.
  for (const [blocks, protocol] of [
    [60n, '3,99,180'],
    [1n, '2,3,120'],
    [BEGIN, '1,,'],
  ] as const) {
    await rollBack(database, { blocks, genesis });
    assert.deepEqual(await rows(sql`select * from v_protocol`), [protocol]);
  }
  await database.close();
  await sql.end();
});

test('migrations after 0.5.0 scan no table of a long chain, because SQL readers wait for their locks', async (t) => {
  await restore('quick');
  await migrateSchema(databases.urlOf('quick'), 'quick', SCHEMA_OF_0_5);
  const sql = connect(databases.urlOf('quick'), 'quick');
  t.after(() => sql.end());
  await sql`
    insert into block (height, hash, header, state_hash, parent_hash, proposer, timestamp_ms, transactions, size_bytes)
    select n, sha256(int8send(n)), '', '', '', '', n, 0, 0 from generate_series(100, ${LONG_CHAIN_BLOCKS}::bigint) n`;
  await sql.unsafe('begin; set local enable_seqscan = off');
  for (const migration of MIGRATIONS.slice(SCHEMA_OF_0_5)) await sql.unsafe(migration.sql);
  await sql.unsafe(DEFINITIONS_SQL);
  // On any chain, `sql_rows` has one row and `index_segment` a few dozen.
  const scanned = await sql`
    select relname from pg_stat_xact_user_tables
    where relname not in ('sql_rows', 'index_segment')
      and case when relname = 'block' then seq_tup_read + idx_tup_fetch > ${LONG_CHAIN_BLOCKS / 2}
      else seq_tup_read > 0 or idx_tup_fetch > idx_scan end`;
  assert.deepEqual([...scanned], []);
});
