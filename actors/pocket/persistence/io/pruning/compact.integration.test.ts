import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemClock } from '#runtime/clock.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { suiteServer } from '../../testing/suite.ts';
import { isLockTimeout } from '../server/database-errors.ts';
import { compactTable } from './compact.ts';
import { withMaintenance } from './maintenance.ts';

const server = await suiteServer();

test('compaction waits for a writer without a warning or an error in any log, and gives up on one that stays', async () => {
  const sql = server.connect();
  // While the writer holds its lock, each vacuum would try for five seconds to shorten the file.
  await sql.unsafe(`
    create schema busy;
    create table busy.item with (autovacuum_enabled = off, vacuum_truncate = off)
      as select n, repeat('x', 1000) from generate_series(1, 400) n;
    delete from busy.item where n <= 390`);
  const bytes = async () => Number((await sql`select pg_relation_size('busy.item') as n`)[0]!.n);
  const before = await bytes();
  const writer = server.connect();
  await writer.unsafe('begin; lock table busy.item in row exclusive mode');

  const { log, lines } = recordLog();
  const settings = { url: server.url, schema: 'busy' };
  const compact = (pause: () => Promise<void>) =>
    withMaintenance({ settings, clock: systemClock, log, signal: new AbortController().signal }, (maintenance) =>
      compactTable({ ...maintenance, pause }, 'item', { minWaste: 0.2, onProgress: () => undefined }),
    );
  await assert.rejects(
    compact(async () => undefined),
    (error: Error) => isLockTimeout(error.cause),
  );
  assert.equal(await bytes(), before);

  await compact(async () => void (await writer.unsafe('commit; alter table busy.item reset (vacuum_truncate)')));
  assert.ok((await bytes()) < before / 10);
  assert.equal((await sql`select from busy.item`).length, 10);
  assert.deepEqual(lines, []);
  assert.doesNotMatch(readFileSync(join(server.home, 'logs', 'postgres.log'), 'utf8'), /ERROR/);
});
