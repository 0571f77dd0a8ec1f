import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '#test/support/command.ts';
import { migrateSchema } from '../../testing/earlier-rows.ts';
import { suiteServer } from '../../testing/suite.ts';
import { setVacuumOptions } from './vacuum.ts';

/** The lowest age of transaction IDs at which the server can be told to prevent a wraparound. */
const MAX_AGE = 100_000;
const OPTIONS = ['autovacuum_freeze_min_age=0', 'autovacuum_vacuum_insert_threshold=500000'];

const server = await suiteServer({ autovacuum_naptime: '1', autovacuum_freeze_max_age: String(MAX_AGE) });

async function toastOptions(schema: string, table: string): Promise<string[]> {
  const rows = await server.connect(schema)`
    select unnest(t.reloptions) as option from pg_class c join pg_class t on t.oid = c.reltoastrelid
    where c.oid = ${table}::text::regclass order by 1`;
  return rows.map(({ option }) => option);
}

async function setOptions(schema: string): Promise<boolean> {
  return server.open(schema).run(Number.POSITIVE_INFINITY, setVacuumOptions);
}

test("the options wait for no lock, and keep an operator's values", async () => {
  await migrateSchema(server.url, 'tuned');
  const operator = server.connect('tuned');
  await operator`alter table state_value set (autovacuum_freeze_min_age = 5, toast.autovacuum_vacuum_insert_threshold = 7)`;
  await operator.unsafe('begin; lock table block_page in share update exclusive mode');
  assert.equal(await setOptions('tuned'), false);
  await operator.unsafe('commit');
  assert.equal(await setOptions('tuned'), true);
  assert.deepEqual(await toastOptions('tuned', 'block_page'), OPTIONS);
  assert.deepEqual(await toastOptions('tuned', 'state_value'), ['autovacuum_vacuum_insert_threshold=7']);
});

test('a role that does not own the tables leaves them alone', async () => {
  await migrateSchema(server.url, 'foreign_owner');
  await server.connect().unsafe('create role writer; grant usage on schema foreign_owner to writer');
  const isDone = await server.open('foreign_owner').transaction(Number.POSITIVE_INFINITY, async (tx) => {
    await tx()`set local role writer`;
    return setVacuumOptions(tx());
  });
  assert.equal(isDone, true);
  assert.deepEqual(await toastOptions('foreign_owner', 'block_page'), []);
});

test("a node's pages keep their index-only scans, and their data is first vacuumed to prevent a wraparound", async () => {
  await server.startActor();
  const sql = server.connect();
  await until('the options', async () => (await toastOptions('potoroo', 'block_page')).length === OPTIONS.length);
  await sql`
    insert into block_page (height, page, kind, items, block, data)
    select 1000 + n, 0, 0, 1, '', repeat('x', 3000)::bytea from generate_series(1, 2000) n`;
  await sql`select pg_stat_force_next_flush()`;
  const read = async () => {
    const [row] = await sql<{ visible: number; vacuums: number; age: number }[]>`
      select c.relallvisible as visible, pg_stat_get_autovacuum_count(t.oid)::integer as vacuums, age(t.relfrozenxid)
      from pg_class c join pg_class t on t.oid = c.reltoastrelid where c.oid = 'block_page'::regclass`;
    return row!;
  };
  await until('a vacuum of the table', async () => (await read()).visible > 0);
  await sql`set enable_seqscan = off`;
  await sql`set enable_bitmapscan = off`;
  const plan = await sql`explain (analyze) select height from block_page where height between 1001 and 2000`;
  assert.match(plan.map((row) => row['QUERY PLAN']).join(), /Index Only Scan.*Heap Fetches: 0/);
  // A worker visits TOAST tables last, so the first one's turn has passed once another is done.
  await sql`create table later as select generate_series(1, 2000)`;
  await sql`select pg_stat_force_next_flush()`;
  const visited = () => sql`select where pg_stat_get_autovacuum_count('later'::regclass) > 0`;
  await until('another vacuum', async () => (await visited()).length > 0);
  assert.equal((await read()).vacuums, 0);

  await sql.unsafe(`do $$ begin for n in 0..${MAX_AGE} loop perform pg_current_xact_id(); commit; end loop; end $$`);
  await until('a vacuum of the data', async () => (await read()).age < MAX_AGE);
});
