import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { until } from '#test/support/command.ts';
import { suiteServer } from '../testing/suite.ts';
import { createPool, type Sql } from './pool.ts';
import { isLostConnection } from './server/database-errors.ts';

const server = await suiteServer();
const TIMEOUT_MS = 600_000;

async function backendOf(sql: Sql): Promise<number> {
  const [row] = await sql<{ pid: number }[]>`select pg_backend_pid() as pid`;
  return row!.pid;
}

test('a pool closes a spare connection only after a long time without work, and keeps its first', async (t) => {
  const clock = new VirtualClock();
  const pool = createPool({ url: server.url, schema: 'potoroo', clock }, 2, TIMEOUT_MS);
  t.after(() => pool.close(1));
  const use = <T>(work: (sql: Sql) => Promise<T>) => pool.use(TIMEOUT_MS, work);
  const useBoth = (second = backendOf) => Promise.all([use(backendOf), use(second)]);
  const [first, spare] = await useBoth();
  assert.notEqual(first, spare);

  for (let scrape = 0; scrape < 4; scrape++) {
    await clock.advance(15_000);
    assert.deepEqual(await useBoth(), [first, spare]);
  }
  const slow = (sql: Sql) => clock.advance(60_000).then(() => backendOf(sql));
  assert.deepEqual(await useBoth(slow), [first, spare], 'work may pause between statements');

  await clock.advance(60_000);
  await until('the spare backend to exit', async () => {
    return (await use((sql) => sql`select from pg_stat_activity where pid = ${spare}`)).count === 0;
  });
  assert.equal(clock.next(), undefined, 'one connection needs no timer');
  const [kept, reopened] = await useBoth();
  assert.equal(kept, first);
  assert.ok(reopened !== first && reopened !== spare);
  await pool.close(1);
  assert.equal(clock.next(), undefined);
});

test('a lost connection fails the statements that follow, and does not reconnect', async (t) => {
  const pool = createPool({ url: server.url, schema: 'potoroo', clock: new VirtualClock() }, 1, TIMEOUT_MS);
  t.after(() => pool.close(1));
  const { sql } = await pool.use(TIMEOUT_MS, async (sql) => ({ sql }));
  await assert.rejects(sql`select pg_terminate_backend(pg_backend_pid())`, isLostConnection);
  for (let attempt = 0; attempt < 3; attempt++) await assert.rejects(backendOf(sql), isLostConnection);
  assert.ok(await pool.use(TIMEOUT_MS, backendOf));
});

test("the driver's own environment variables have no effect", async (t) => {
  const variables = { PGQUERY_TIMEOUT: '0.001', PGQUEUE_TIMEOUT: '0.001', PGINFER: 'false', PGREQUIREAUTH: 'gss' };
  const { env } = process;
  process.env = { ...env, ...variables };
  t.after(() => {
    process.env = env;
  });
  const url = `${server.url}?require_auth=none`;
  const pool = createPool({ url, schema: 'potoroo', clock: new VirtualClock() }, 1, TIMEOUT_MS);
  t.after(() => pool.close(1));
  const rows = await pool.use(TIMEOUT_MS, (sql) => sql`select ${2n ** 60n} + 1 as sum from pg_sleep(0.05)`);
  assert.deepEqual([...rows], [{ sum: 2n ** 60n + 1n }]);
});
