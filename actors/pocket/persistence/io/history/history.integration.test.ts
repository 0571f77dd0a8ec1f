import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { until } from '#test/support/command.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { migrateSchema, ROW_VERSION, withDatabase } from '../../testing/earlier-rows.ts';
import { address, advance, draft, qcOf, testGenesis } from '../../testing/harness.ts';
import { suiteServer } from '../../testing/suite.ts';
import type { Sql } from '../pool.ts';
import { rollBack } from '../repair/rollback.ts';
import { writeBalanceCheckpoint } from './balance-checkpoints.ts';
import { compactIndex } from './merge.ts';
import { dropHistoryBelow } from './trim.ts';

const server = await suiteServer({ fsync: 'off', full_page_writes: 'off', shared_buffers: '32MB' });
const sql = server.connect('public');

/** The released views and functions that read transactions and balances. `@` stands for the schema, and `#` for the tested one. */
function queriesOf(sample: { addresses: string[]; hashes: string[]; heights: number[] }): string[] {
  const each = (values: readonly unknown[], type: string) => `unnest('{"${values.join('","')}"}'::${type}[])`;
  const addresses = `${each([...sample.addresses, 'ff'.repeat(20), '00'.repeat(20), 'ab', ''], 'text')} a`;
  const heights = `(select least(x, (select max(height) from #.v_blocks)) as h from ${each(sample.heights, 'bigint')} x) heights`;
  const hashes = [...sample.hashes, sample.hashes[0]!.toUpperCase(), sample.hashes[0]!.slice(0, 20).padEnd(64, '0')];
  const columns = 'height, index, hash, code, error, signer, recipient, message_type, valid_until_height, bytes';
  return [
    `select ${columns} from @.v_transactions`,
    'select * from @.v_accounts',
    `select * from ${heights}, @.accounts_at(h)`,
    `select * from ${addresses}, ${heights}, @.account_at(a, h)`,
    `select * from ${addresses}, @.balances_of(a)`,
    `select a, ${columns} from ${addresses}, @.transactions_of(a)`,
    `select * from ${addresses}, unnest('{0,1,700}'::int[]) most, @.latest_of(a, most) with ordinality`,
    `select x, ${columns} from ${each(hashes, 'text')} x, @.transaction_by_hash(x)`,
  ];
}

async function assertSameRows(queries: readonly string[], actual: string, expected: string): Promise<void> {
  for (const query of queries) {
    const digest = async (schema: string) => {
      const rows = query.replaceAll('@', schema).replaceAll('#', actual);
      const [row] = await sql.unsafe(`select count(*)::int, sum(hashtextextended(r::text, 0)) from (${rows}) r`);
      return { ...row };
    };
    const released = await digest(expected);
    assert.ok(released.count > 0, query);
    assert.deepEqual(await digest(actual), released, query);
  }
}

const bytesOf = (n: number): string => createHash('sha256').update(String(n)).digest('hex');

const SAMPLE = {
  addresses: [0, 1, 500, 1_008, 1_090].map((n) => bytesOf(n).slice(0, 40)),
  hashes: [700, 751, 752, 753, 754, 33_599].map(bytesOf),
  heights: [-1, 0, 5, 44, 99],
};

/** Writes one chain of an earlier release into two new schemas: `paged` to convert, and `rows` to compare with. */
async function createEarlierChain(): Promise<void> {
  await sql`drop schema if exists rows, paged cascade`;
  await migrateSchema(server.url, 'rows', ROW_VERSION);
  await migrateSchema(server.url, 'paged', ROW_VERSION);
  const hash = (n: string) => `sha256((${n})::text::bytea)`;
  const account = (n: string) => `substr(${hash(n)}, 1, 20)`;
  // Every third block is empty. Account 0 is busy, and every 50th transaction is evidence, a stake or a failure.
  await sql.unsafe(`
    insert into rows.block select n, ${hash('n')}, '', '', '', '', n, null, case when n % 3 = 0 then 0 else 700 end, 0
      from generate_series(0, 48) n;
    insert into rows.tx select h, i, ${hash('n')}, '', n % 7 * 1000000000000, case when kind = 1 then 41 else 0 end,
      case when kind = 1 then 'größer als 💰' else '' end, case when kind = 2 then '' else signer end,
      case when kind = 3 then '' else recipient end, case when kind in (2, 3) then 'other' else 'utility.MessageSend' end,
      case when kind = 4 then '\\x01' else '\\x0a5a0a27'::bytea || 'type.googleapis.com/utility.MessageSend'::bytea
        || '\\x122f0a14'::bytea || signer || '\\x1214'::bytea || recipient || ${hash('-n')} end
      from generate_series(1, 48) h, generate_series(0, 699) i, lateral (select h * 700 + i as n) n, lateral (
        select n % 250 as kind, ${account('case when n % 20 = 0 then 0 else n % 1009 end')} as signer, ${account('n % 997')} as recipient) p
      where h % 3 > 0;
    insert into rows.account select ${account('n')}, h, case when h = 5 then 2::numeric ^ (n % 128) else n * h * (h % 4) end
      from generate_series(0, 48) h, generate_series(0, 1100) n where (n + h) % 3 > 0 and n < 800 + 7 * h;
    ${['block', 'tx', 'account'].map((table) => `insert into paged.${table} select * from rows.${table};`).join('')}`);
}

it('keeps the views and grants of an operator, and converts nothing while a view uses an old table', async () => {
  await createEarlierChain();
  await sql.unsafe(`
    create role reader; grant usage on schema paged to reader; grant select on all tables in schema paged to reader;
    create view totals as select (select count(*) from paged.v_transactions) as transactions, sum(amount) from paged.v_accounts;
    grant select on totals to reader; create view on_table as select hash from paged.tx`);
  const totals = [...(await sql`select * from totals`)];
  await assert.rejects(migrateSchema(server.url, 'paged'), {
    code: 'DATABASE_SCHEMA_IN_USE',
    message: /used by view public\.on_table\./,
  });
  assert.equal((await sql`select from paged.migration`).length, ROW_VERSION, 'the earlier release can still open it');
  await sql`drop view on_table`;

  await migrateSchema(server.url, 'paged');
  await sql.begin('read only', async (reader) => {
    await reader`set local role reader`;
    assert.deepEqual([...(await reader`select * from totals`)], totals);
    for (const query of queriesOf(SAMPLE)) await reader.unsafe(`${query.replaceAll(/[@#]/g, 'paged')} limit 1`);
  });
});

it('converts the rows of earlier releases, also when killed halfway, and returns the same rows', async () => {
  await createEarlierChain();
  // The second batch waits for a lock that this connection holds.
  await migrateSchema(server.url, 'paged', ROW_VERSION + 1);
  await sql.unsafe(`
    create function hold() returns trigger language plpgsql as 'begin perform pg_advisory_xact_lock(1); return new; end';
    create trigger hold before insert on paged.index_segment for each row when (new.first_height > 1) execute function hold();
    select pg_advisory_lock(1)`);
  const script = fileURLToPath(new URL('../../testing/migrator.ts', import.meta.url));
  const child = new RunningProcess([process.execPath, script, server.url, 'paged'], { stdio: 'inherit' });
  await until('the second batch', async () => (await sql`select from pg_locks where not granted`).length > 0);
  await child.end('SIGKILL');
  await sql`select pg_advisory_unlock(1)`;
  const [first] =
    await sql`select id, (select count(*)::int from paged.v_transactions) as visible from paged.index_segment`;
  assert.equal(first?.visible, 22_400, 'the views are complete meanwhile');
  await migrateSchema(server.url, 'paged');
  const segments = await sql`select id from paged.index_segment order by id`;
  assert.deepEqual([segments.length, segments[0]?.id], [2, first?.id], 'it continued after the first batch');

  await assertSameRows(queriesOf(SAMPLE), 'paged', 'rows');
});

it('pages through a converted history from any position', async () => {
  await createEarlierChain();
  await migrateSchema(server.url, 'paged');
  // Positions within a block, at its ends, in both segments, and beyond the chain.
  const wrongPages = await sql`
    select a, h, i from string_to_table(${SAMPLE.addresses.join()}, ',') a, unnest('{0,1,20,43,44,47,999999999999999}'::bigint[]) h,
      unnest('{0,1,340,99999999}'::int[]) i
    where array(select l from paged.latest_before(a, h, i, 50) l)::text
      <> array(select l from rows.latest_of(a, null) l where (l.height, l.index) < (h, i) limit 50)::text`;
  assert.deepEqual([...wrongPages], []);
});

it('prunes within a converted segment, whose rewrite takes several steps', async () => {
  await createEarlierChain();
  await migrateSchema(server.url, 'paged');
  const [first] = await sql`select id from paged.index_segment order by id`;
  await withDatabase(server.url, 'paged', async (database) => {
    await writeBalanceCheckpoint(database, 23n);
    await database.transaction(Number.POSITIVE_INFINITY, (tx) => dropHistoryBelow(tx(), 23n));
    await compactIndex(database);
  });
  assert.equal((await sql`select from paged.index_page where segment = ${first?.id}`).length, 0);
  await sql.unsafe(`
    delete from paged.block_page where height <= 23; delete from rows.tx where height <= 23;
    delete from rows.account a where exists (
      select from rows.account n where n.address = a.address and n.height > a.height and n.height <= 23)`);
  await assertSameRows(queriesOf({ ...SAMPLE, heights: [23, 24, 48] }).slice(1), 'paged', 'rows');
});

it('returns the rows of each commit at once, while segments are merged and after a rollback', async () => {
  const genesis = testGenesis({ accounts: 100 });
  const accounts = Array.from({ length: 140 }, (_, index) => address(index + 1));
  let actor = await server.startActor({ schema: 'live', genesis });
  await migrateSchema(server.url, 'model', ROW_VERSION);
  await sql`insert into model.account select decode(address, 'hex'), height, amount from live.v_accounts`;
  const hashes: string[] = [];
  /** Commits a run of blocks, each beside a rival, and adds their rows to the model. */
  const commit = async (sizes: number[], tag = ''): Promise<void> => {
    let parent: Parameters<typeof draft>[0] = await actor.ask.tip({});
    for (const size of sizes) {
      const height = parent.height + 1n;
      const payments = Array.from({ length: size }, (_, index) => ({
        to: accounts[(index + 7 * Number(height)) % accounts.length]!,
        balance: height ** BigInt(index % 12) + BigInt(tag.length),
        validUntil: index === 2 ? 0n : height + 3n,
        ...(index === 1 && { code: 41 }),
      }));
      const block = draft(parent, { payments, tag });
      if (size > 1) await actor.ask.stage(draft(parent, { payments: payments.slice(0, 1), tag: 'rival' }));
      parent = { height, ...(await actor.ask.stage({ ...block, skipsSave: sizes.length > 1 })) };
      for (const [index, receipt] of block.receipts.entries()) {
        const { hash, validUntilHeight, code, error, signer, recipient, messageType } = receipt;
        if (index === 0) hashes.push(toHex(hash));
        await sql`
          with balance as (insert into model.account values (${recipient}, ${String(height)}, ${String(payments[index]!.balance)}))
          insert into model.tx values (${String(height)}, ${index}, ${hash}, '', ${String(validUntilHeight)}, ${code}, ${error},
            ${signer}, ${recipient}, ${messageType}, ${block.transactions[index]!})`;
      }
    }
    await actor.ask.commit({ blockHash: parent.blockHash, commitQc: qcOf(parent.blockHash, parent.height) });
  };
  const addresses = [0, 7, 120].map((index) => toHex(accounts[index]!));
  const compare = () => assertSameRows(queriesOf({ addresses, hashes, heights: [0, 1, 20, 99] }), 'live', 'model');
  const gauge = async (name: string) =>
    (await actor.metrics.getSingleMetric(`potoroo_persistence_${name}`)!.get()).values[0]?.value;

  await commit([130]);
  await compare();
  await commit([3, 0, 65, 1]);
  for (let count = 0; count < 34; count++) await commit([count % 4]);
  await compare();
  await until('a merge', async () => (await gauge('indexed_height'))! >= 16);
  assert.equal((await sql`select from live.block_page except all select from live.committed_page`).length, 0, 'rivals');

  await actor.stop();
  await withDatabase(server.url, 'live', (database) =>
    rollBack(database, { blocks: 31n, genesis: parseGenesis(genesis) }),
  );
  await sql.unsafe('delete from model.tx where height > 8; delete from model.account where height > 8');
  actor = await server.startActor({ schema: 'live', genesis });
  await commit([2, 5], 'again');
  await compare();

  // Sixteen restarts leave sixteen segments, which become one.
  for (let count = 0; count < 16; count++) {
    await commit([1], 'again');
    await actor.stop();
    actor = await server.startActor({ schema: 'live', genesis });
    await until('an empty tail', async () => (await gauge('indexed_height')) === 11 + count);
  }
  await until('a merge of merged segments', async () => (await gauge('index_segments'))! < 4);
  assert.equal(await gauge('unindexed_transactions'), 0);
  await compare();
  await actor.stop();
  assert.deepEqual((await server.check('live')).faults, []);
});

it('refuses commits while the tail is full, and stores a staged block again if the database has lost it', async (t) => {
  const actor = await server.startActor({ schema: 'full' });
  t.after(actor.stop);
  const payments = (balance: number) => [{ to: address(2), balance: BigInt(balance), validUntil: 0n }];
  await sql`alter table "full".index_segment add constraint no_merge check (level = 0)`;
  for (let height = 1; height <= 256; height++) await advance(actor, { payments: payments(height) });
  const { blockHash } = await actor.ask.stage(draft(await actor.ask.tip({}), { payments: payments(257) }));
  const commit = () => actor.ask.commit({ blockHash, commitQc: qcOf(blockHash, 257n) });
  await assert.rejects(commit(), /no_merge/);

  await sql.unsafe(`
    alter table "full".index_segment drop constraint no_merge;
    delete from "full".proposal; delete from "full".block_page where height = 257`);
  await commit();
  const [row] = await sql`
    select (select count(*)::int from "full".transactions_of(${toHex(address(2))})) as transactions,
      (select count(*)::int from "full".index_segment where state = 'ready') as segments`;
  assert.equal(row?.transactions, 257);
  assert.ok(row.segments <= 2);
});

it('commits and sorts the tail while merging is stuck', async (t) => {
  await (await server.startActor({ schema: 'stuck' })).stop();
  const other = server.connect('stuck');
  await other`insert into index_segment (level, state, first_height, last_height, written_from, transactions) values (1, 'dropped', 0, 0, 0, 0)`;
  await other.unsafe('begin; select from index_segment for update');
  const actor = await server.startActor({ schema: 'stuck' });
  t.after(actor.stop);
  const isStuck = async () => (await sql`select from pg_locks where not granted`).length > 0;
  await until('a wait', isStuck);
  for (let balance = 1n; balance <= 16n; balance++)
    await advance(actor, { payments: [{ to: address(2), balance, validUntil: 0n }] });
  await until('an empty tail', async () => (await sql`select from stuck.index_tail`).length === 0);
  assert.ok(await isStuck());
  await other`rollback`;
});

it('merges and deletes segments correctly while another session prunes or deletes them', async () => {
  await migrateSchema(server.url, 'raced');
  const other = server.connect('raced');
  /** Runs `compactIndex`, and commits `first` only once it has to wait. */
  const race = async (first: (sql: Sql) => Promise<unknown>): Promise<void> => {
    await other`begin`;
    await first(other as unknown as Sql);
    const compacting = withDatabase(server.url, 'raced', compactIndex);
    await until('a wait', async () => (await sql`select from pg_locks where not granted`).length > 0);
    await other`commit`;
    await compacting;
  };

  await other`
    insert into index_segment (level, state, first_height, last_height, written_from, transactions)
    select 1, 'ready', n, n + 9, n, 0 from generate_series(1, 151, 10) n`;
  await race((pruner) => dropHistoryBelow(pruner, 5n));
  assert.deepEqual([...(await other`select level, first_height from index_segment`.values())], [[2, '6']]);

  await other.unsafe(`
    update index_segment set state = 'dropped';
    insert into index_page select id, int4send(n), '' from index_segment, generate_series(1, 4001) n`);
  await race((indexer) => indexer`delete from index_page where first <= int4send(4000)`);
  assert.equal((await other`select from index_page`).length, 0);
});
