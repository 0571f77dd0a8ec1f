import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '#runtime/clock.ts';
import { until } from '#test/support/command.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { silent } from '../testing/harness.ts';
import { suiteServer } from '../testing/suite.ts';
import { Database } from './database.ts';
import { migrate } from './migrate.ts';
import type { Migration } from './migrations/migration.ts';

const FIRST = 'create table kept (id int); create table other (id int)';

const server = await suiteServer();

async function run(schema: string, statements: readonly string[], log = silent): Promise<void> {
  const migrations = statements.map((sql, index): Migration => ({ version: index + 1, name: 'test', sql }));
  const database = new Database({ url: server.url, schema, poolSize: 2, clock: systemClock, log, onRetry() {} });
  await migrate(database, { schema, deadlineMs: Infinity, log }, { migrations }).finally(() => database.close());
}

test('a migration names the session that it waits for, lets other readers pass, and finishes when that session does', async () => {
  await run('waits', [FIRST]);
  const [analyst, reader] = [server.connect('waits'), server.connect('waits')];
  await analyst.unsafe("set application_name = 'report'; begin; select from kept");
  const [session] = await analyst`select pg_backend_pid() as pid`;
  const { log, lines } = recordLog();
  const migrating = run('waits', [FIRST, 'alter table other add a int; alter table kept add a int'], log);
  const named = `waits for process ${session!.pid} (user potoroo, application "report")`;
  await until('two retries', () => lines.filter(({ msg }) => String(msg).includes(named)).length >= 2);
  assert.equal((await reader`select from kept, other`).length, 0);
  assert.ok(!lines.some(({ msg }) => String(msg).includes('does not answer')));
  await analyst`rollback`;
  await migrating;
  assert.equal((await reader`select a from kept`).length, 0);
});

test('a slow migration does not run under the locks of the others', async () => {
  await run('slow', [FIRST]);
  const sql = server.connect('slow');
  const alter = (column: string): string => `alter table kept add ${column} int`;
  await run('slow', [FIRST, alter('a'), 'select pg_sleep(1.1)', alter('b')]);
  const [row] = await sql`select count(distinct xmin::text)::int as transactions from migration`;
  assert.equal(row!.transactions, 4);
});

test('quick migrations fail together, so that the earlier release can still open the schema', async () => {
  await run('fails', [FIRST]);
  const sql = server.connect('fails');
  await sql`create view mine as select * from other`;
  await assert.rejects(run('fails', [FIRST, 'drop table kept', 'drop table other']), {
    code: 'DATABASE_SCHEMA_IN_USE',
  });
  assert.equal((await sql`select from migration`).length, 1);
});
