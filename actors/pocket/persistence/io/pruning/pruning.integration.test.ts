import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { dereference } from '#actors/pocket/rpc/testing/dereference.ts';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { createHome } from '#config/home.ts';
import { systemClock } from '#runtime/clock.ts';
import { potorooJson, until } from '#test/support/command.ts';
import { databaseConfigSchema } from '../../config.ts';
import { openDatabase } from '../../testing/earlier-rows.ts';
import { restore, staked } from '../../testing/fixtures.ts';
import { address, advance, connect, draft, silent, startActor, testGenesis } from '../../testing/harness.ts';
import { HOLDER, IBC_HISTORY } from '../../testing/ibc-history.ts';
import { checkDatabase, suiteServer } from '../../testing/suite.ts';
import { exportChain } from '../genesis/export-chain.ts';
import type { Sql } from '../pool.ts';
import { rollBack } from '../repair/rollback.ts';
import { readBlocks } from '../serving/blocks.ts';
import { createSnapshot } from '../snapshots/snapshot-directory.ts';
import { type PruneOptions, prune } from './prune.ts';

const GENESIS = testGenesis({ window: 6 });
const genesis = parseGenesis(GENESIS);
const PAYEES = Array.from({ length: 30 }, (_, index) => address(index + 2));
const PAYEE = toHex(PAYEES[0]!);
const OPTIONS = {
  mode: 'once',
  clock: systemClock,
  log: silent,
  signal: new AbortController().signal,
  onProgress: () => {},
} as const;

const server = await suiteServer();
const sql = server.connect();
const home = join(server.home, 'node');

/**
 * Each step continues the chain of the one before it. The first 100 blocks have 3,000 transfers. A validator stakes at
 * 10 and unstakes at 20, and 76 to 82 use IBC.
 */
test('a pruned chain', async (t) => {
  const database = server.open();
  const start = (retention?: number) =>
    server.startActor({
      genesis: GENESIS,
      snapshots: join(home, 'snapshots'),
      interval: 1_000,
      proofHeights: 5,
      ...(retention && { retention }),
    });
  const tip = async (): Promise<bigint> => (await actor.ask.tip({})).height;
  const grow = async (blocks: number, payees = PAYEES): Promise<void> => {
    for (let left = blocks; left > 0; left--) {
      const height = (await tip()) + 1n;
      // One transfer never leaves the replay window.
      const validUntil = (index: number) => (height === 3n && index === 0 ? 0n : height + BigInt(index % 6));
      await advance(actor, {
        payments: payees.map((to, index) => ({ to, balance: height, validUntil: validUntil(index) })),
        // Enough replaced rows that their table is compacted.
        ibc: height < 76n ? [{ tree: 'ibc', key: 'record', value: randomBytes(4_000) }] : undefined,
        ...IBC_HISTORY[Number(height) - 76],
        actors: height === 10n ? [staked(50)] : [],
        removedActors: height === 20n ? [{ type: ACTOR_VALIDATOR, address: address(50) }] : [],
      });
    }
  };
  const run = (keep: bigint, options: Partial<PruneOptions> = {}) => {
    const settings = databaseConfigSchema.parse({ url: server.url, proof_heights: 5 });
    const target = { settings, genesis, snapshots: join(home, 'snapshots'), isEmbedded: true };
    return prune(target, { ...OPTIONS, keep, isRunning: true, ...options });
  };
  const faults = async () => (await checkDatabase(database)).faults;
  const bytesOf = async (table: string) => Number((await sql`select pg_total_relation_size(${table}) as n`)[0]!.n);
  const walFiles = async () => (await sql`select from pg_ls_waldir()`).length;
  const exportAt = (height: bigint) => {
    const options = { networkId: 'next-2', height, statePath: join(home, 'export.jsonl'), isSplit: false };
    return database.transaction(Infinity, (tx) => exportChain(tx, genesis, options));
  };

  createHome(home, { config: { database: { url: server.url } }, genesis: GENESIS });
  let actor = await start();
  await grow(100);

  await t.test('shrinks while blocks go on, and answers for the kept heights as before', async () => {
    const answers = async (directory: string) => {
      await createSnapshot(database, join(home, directory), { height: 80n, genesis });
      return {
        snapshot: readFileSync(join(home, directory, 'manifest')),
        exported: await exportAt(80n),
        accounts: [...(await sql`select * from accounts_at(80) order by 1`)],
        pools: [...(await sql`select * from pools_at(80) order by 1`)],
        ibc: [...(await sql`select * from v_ibc_state order by 1, 2`)],
        vouchers: [...(await sql`select * from vouchers_of(${HOLDER}, 80)`)],
        transactions: [...(await sql`select * from transactions_of(${PAYEE}) where height between 81 and 100`)],
        blocks: await actor.ask.blocks({ from: 81n, count: 20, maxBytes: 1e7 }),
        changes: (await actor.ask.changes({ from: 1n })).headers.map((one) => Object.values(one).map(toHex)),
      };
    };
    const [expected, bytes] = [await answers('before'), await bytesOf('block_page')];
    await sql.unsafe('create table public.filler as select 1; select pg_switch_wal(); drop table public.filler');
    assert.ok((await walFiles()) > 1);
    let growing: Promise<void> | undefined;
    const steps: string[] = [];
    const onProgress = (step: string): void => {
      steps.push(step);
      growing = growing?.then(() => grow(2, PAYEES.slice(0, 2))) ?? Promise.resolve();
    };
    const { blocksFrom, removedBlocks, removedTransactions, snapshot, isCompacted } = await run(20n, { onProgress });
    await growing;
    assert.deepEqual(
      [blocksFrom, removedBlocks, removedTransactions, snapshot, isCompacted],
      [81n, 80n, 2_400, 99n, true],
    );
    assert.ok((await bytesOf('block_page')) < 0.4 * bytes, `${await bytesOf('block_page')} of ${bytes} bytes are left`);
    assert.equal(await walFiles(), 1);
    assert.equal(expected.changes.length, 2);
    assert.ok(steps.includes('compacting table ibc_value'), steps.join());
    assert.deepEqual(await answers('after'), expected);
    const kept =
      await sql`select key from ibc_value where height <= 80 and (value is null or key ~ '^(packet|escrow)/') order by 1`;
    assert.deepEqual(
      kept.map(({ key }) => key),
      ['escrow/channel-0/upokt', 'packet/channel-0/3'],
    );
    await assert.rejects(sql`select * from vouchers_of(${HOLDER}, 79)`, { code: 'PT410' });
    assert.deepEqual(await faults(), []);
  });

  await t.test('tells peers what it has, and lets a new node join', async () => {
    assert.deepEqual(await actor.ask.snapshots({}), { heights: [99n], earliest: 81n });
    assert.deepEqual(await actor.ask.blocks({ from: 80n, count: 5, maxBytes: 1e7 }), { blocks: [] });
    const heights = async (from: bigint, count: number) =>
      (await actor.ask.headers({ from, count })).headers.map(({ header }) => decodeHeader(header).height);
    assert.deepEqual(await heights(1n, 1), []);
    assert.deepEqual([await heights(1n, 2), await heights(11n, 2), await heights(21n, 2)], [[10n], [20n], [80n]]);
    const joiner = await server.startActor({ schema: 'joiner', genesis: GENESIS });
    assert.equal((await restore(actor, joiner, 99n).finally(joiner.stop)).height, 99n);
  });

  await t.test('refuses a pruned height in every documented SQL function', async () => {
    const reference = readFileSync('docs/reference/sql.md', 'utf8');
    const height = /^(at|up_to|wanted|\w+_height) bigint$/;
    const signatures = [...reference.matchAll(/^\| `(\w+)\((.*?)\)`/gm)].map(([, name, list]) => [
      name!,
      ...list!.split(', '),
    ]);
    const calls = signatures.filter((parts) => parts.some((part) => height.test(part)));
    assert.ok(calls.length >= 17, calls.join());
    const values: Record<string, string> = {
      kind: `'validator'`,
      descending: 'true',
      block_index: '0',
      before_index: '0',
      most: '1',
      referendum_id: '1',
    };
    for (const [call, ...parameters] of calls) {
      const at = (wanted: number) => {
        const list = parameters.map((one) =>
          height.test(one) ? wanted : (values[one.split(' ')[0]!] ?? `'${PAYEE}'`),
        );
        const filled = `${call}(${list.join(', ')})`;
        return sql.unsafe(`select * from ${filled}`);
      };
      await assert.rejects(at(79), { code: 'PT410', message: /^HEIGHT_PRUNED: height 79 is pruned/ }, call);
      await at(81);
    }
  });

  await t.test('refuses a pruned height in every query route, and marks lists as incomplete', async () => {
    const node = await startNode(healthyPeers(), {}, server.url);
    try {
      const { paths } = dereference((await node.get('/v1/openapi.json')).body);
      const values: Record<string, unknown> = { param_name: 'message_send_fee', id: '0001', addresses: [PAYEE] };
      let routes = 0;
      for (const path of Object.keys(paths).filter((one) => /^\/v1\/query\//.test(one))) {
        const schema = paths[path].post?.requestBody.content['application/json'].schema;
        if (schema?.properties.height === undefined) continue;
        const valueFor = (name: string) => (schema.properties[name].type === 'integer' ? 1 : (values[name] ?? PAYEE));
        const required = path.endsWith('/delegations') ? ['validator'] : (schema.required ?? []);
        const fields = required.map((name: string) => [name, valueFor(name)]);
        const { status, body } = await node.post(path, { ...Object.fromEntries(fields), height: 79 });
        assert.deepEqual([status, body.code], [410, 'HEIGHT_PRUNED'], path);
        routes++;
      }
      assert.ok(routes > 20, `${routes} routes`);
      const [{ hash }] = (await sql`select hash from v_blocks where height = 80`) as unknown as [{ hash: string }];
      const answers = [
        await node.get('/v1/query/tx_hashes?from=80&to=85'),
        await node.get('/v1/subscribe?events=block&from=80'),
        await node.post('/v1/query/block', { hash }),
      ];
      for (const { body } of answers)
        assert.match(`${body.code} ${body.message}`, /^HEIGHT_PRUNED height 80 .* from height 81 on/);
      assert.equal((await node.post('/v1/query/balance', { address: PAYEE, height: 80 })).body.balance, '80');
      assert.match((await node.post('/v1/query/tx', { hash })).body.message, /from height 81 on/);
      const latest = Number(await tip());
      assert.deepEqual((await node.get('/v1/query/retention')).body, {
        pruned: true,
        state_from: 80,
        blocks_from: 81,
        latest,
      });
      for (const [route, body] of Object.entries({ blocks: { sort: 'asc' }, txs: {}, balances: { address: PAYEE } })) {
        assert.equal((await node.post(`/v1/query/${route}`, body)).body.pruned_below, 81, route);
      }
    } finally {
      await node.behaviour.stop();
    }
  });

  await t.test('rolls back to its first state, and no further', async () => {
    const latest = await tip();
    await actor.stop();
    await assert.rejects(rollBack(database, { blocks: latest - 79n, genesis }), { code: 'ROLLBACK_BEFORE_STATE' });
    await assert.rejects(exportAt(79n), { code: 'HEIGHT_PRUNED' });
    await rollBack(database, { blocks: latest - 80n, genesis });
    actor = await start();
    await grow(60);
    assert.deepEqual(await faults(), []);
  });

  await t.test('stays valid when pruning is cut off at any step', async () => {
    for (let [steps, keep] = [1, 50n]; steps <= 3; steps++, keep -= 12n) {
      const stopping = new AbortController();
      let seen = 0;
      const onProgress = (): void => {
        if (++seen === steps) setImmediate(() => stopping.abort());
      };
      await run(keep, { signal: stopping.signal, onProgress }).catch(() => undefined);
      assert.deepEqual(await faults(), []);
    }
    assert.equal((await run(1n)).heldBy, 'minimum');
    assert.deepEqual([...(await sql`select from pg_index where not indisvalid`)], []);
  });

  await t.test('commits blocks while a reader holds every table, and returns the space later', async () => {
    await grow(40);
    const reader = connect(server.url);
    await reader.unsafe('begin isolation level repeatable read; select count(*) from v_transactions, v_extent');
    const pruning = run(16n, {
      clock: { ...systemClock, after: (ms, then) => systemClock.after(ms === 200 ? 1 : ms, then) },
    });
    await grow(3, []);
    assert.equal((await pruning).isCompacted, false);
    const bytes = await bytesOf('block_page');
    await reader.end();
    assert.equal((await run(100n)).isCompacted, true);
    assert.ok((await bytesOf('block_page')) < 0.6 * bytes);
  });

  await t.test('follows database.retention by itself', async () => {
    await grow(10, []);
    await actor.stop();
    actor = await start(20);
    const first = (await tip()) - 19n;
    await until(`pruning up to block ${first}`, async () => (await actor.ask.snapshots({})).earliest === first);
    await actor.stop();
    actor = await start();
  });

  await t.test('is pruned and measured from the command line', async () => {
    const json = (...words: string[]) => potorooJson('db', ...words, '--home', home);
    const first = Number(await tip()) - 17;
    const planned = await json('prune', '--keep', '18', '--dry-run');
    const done = await json('prune', '--keep', '18');
    for (const report of [planned, done]) {
      const figures = [report.blocks_from, report.removed_blocks, report.removed_transactions];
      assert.deepEqual(figures.map(Number), [first, 2, 60]);
    }
    const stats = await json('stats');
    assert.deepEqual(
      [stats.pruned, Number(stats.blocks_from), stats.blocks, stats.transactions],
      [true, first, 18, 150],
    );
    assert.ok(stats.sizes.transactions > 150 * 200 && stats.sizes.transactions < stats.database_bytes);
  });
});

test("pruning works in protocol version 3 as an ordinary role, and leaves the operator's tables alone", async (t) => {
  await sql`create role plain login`;
  await sql`create database plain owner plain`;
  const url = Object.assign(new URL(server.url), { username: 'plain', pathname: '/plain' }).href;
  const text = JSON.stringify({ ...JSON.parse(GENESIS), protocol_version: 3 });
  const own = connect(url);
  const other = openDatabase(url);
  let node = await startActor(url, { genesis: text });
  t.after(() => Promise.all([node.stop(), own.end(), other.close()]));
  const keys: Uint8Array[] = [];
  for (let height = 1n; height <= 24n; height++) {
    const payments = [0n, height, height + 5n].map((validUntil, i) => ({
      to: PAYEES[i]!,
      balance: height,
      validUntil,
    }));
    keys.push(...draft(await node.ask.tip({}), { payments }).receipts.map(({ replayKey }) => replayKey));
    await advance(node, { payments });
  }
  const answers = async (directory: string) => {
    await createSnapshot(other, join(server.home, directory), { height: 8n, genesis: parseGenesis(text) });
    const { replayed } = await node.ask.read({ replayKeys: Buffer.concat(keys) });
    const notes = [...(await own`select ctid, * from note`)];
    return { snapshot: readFileSync(join(server.home, directory, 'manifest')), replayed: replayed.map(toHex), notes };
  };
  await own.unsafe(`
      create table note as select n, repeat('x', 500) from generate_series(1, 1000) n; delete from note where n < 1000`);
  const expected = await answers('v3-before');
  const rowsBefore = (await own`select from state_value where tree = 'replay'`).length;

  // Pruning comes between the two queries of a read.
  const settings = databaseConfigSchema.parse({ url, snapshot_interval_blocks: 0 });
  const target = { settings, genesis: parseGenesis(text), snapshots: join(server.home, 'none'), isEmbedded: false };
  const blocks = await other.run(Infinity, (reader) => {
    const overtaken = async (...query: Parameters<Sql>) => {
      const rows = await reader(...query);
      await prune(target, { ...OPTIONS, keep: 16n, isRunning: false });
      return rows;
    };
    return readBlocks(
      overtaken as unknown as Sql,
      { from: 7n, count: 4, maxBytes: 1e7 },
      { report: (kind) => assert.fail(kind) },
    );
  });
  assert.deepEqual(blocks, []);

  assert.ok((await own`select from state_value where tree = 'replay'`).length < rowsBefore);
  await node.stop();
  node = await startActor(url, { genesis: text });
  assert.deepEqual(await answers('v3-after'), expected);
  assert.deepEqual((await checkDatabase(other)).faults, []);

  // A commit of several statements does not wait for a transaction that deletes blocks.
  await own.unsafe('begin; lock table block in row exclusive mode');
  await advance(node, { actors: [staked(50)] });
  await advance(node, { removedActors: [{ type: ACTOR_VALIDATOR, address: address(50) }] });
});
