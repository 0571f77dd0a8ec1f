import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '#runtime/clock.ts';
import { connect, testServer } from '../../testing/harness.ts';
import { withShortWal } from './limit-wal.ts';

test('the server loses no client, at whatever moment the work ends', async (t) => {
  const server = await testServer();
  const sql = connect(server.url);
  t.after(() => sql.end().then(() => server.stop()));
  const countLost = () => sql`select sum(sessions_abandoned + sessions_fatal) as lost from pg_stat_database`;
  const [before] = await countLost();
  for (let workMs = 0; workMs < 40; workMs += 4) {
    await withShortWal({ url: server.url, schema: 'public', clock: systemClock }, () => sleep(workMs));
  }
  assert.deepEqual((await countLost())[0], before);
});
