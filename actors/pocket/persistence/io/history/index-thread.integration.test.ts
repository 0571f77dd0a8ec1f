// @own-process: it watches every new thread.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '#test/support/command.ts';
import { decide } from '../../testing/harness.ts';
import { similarAddress } from '../../testing/index-model.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { INDEX_THREAD_CORES } from './index-thread.ts';

const databases = await suiteDatabases();

test('heavy load is indexed on a thread, and in the actor once that thread has failed', async () => {
  const actor = await databases.startActor({ cores: INDEX_THREAD_CORES });
  const sql = databases.connect();
  const finished = new Set<string>();
  let [started, failed] = [0, 0];
  process.on('worker', (worker) => {
    started++;
    worker.on('message', ({ kind }) => finished.add(kind)).on('error', () => failed++);
  });
  const fillTail = async (changes: number): Promise<void> => {
    for (let amount = 1n; amount <= 16n; amount++) {
      await decide(actor, {
        accounts: Array.from({ length: changes }, (_, n) => ({ address: similarAddress(n), amount })),
      });
    }
    await until('an empty tail', async () => (await sql`select from index_tail`).length === 0);
  };

  await fillTail(1);
  assert.equal(started, 0);
  // Level 0 is merged at once. The tail may also be sorted by age, before it is heavy.
  while (finished.size < 3) {
    await sql`update index_segment set level = 0 where first_height = 1`;
    await fillTail(1_300);
    await until('a merge', async () => (await sql`select from index_segment where level = 0`).length === 0);
    assert.ok(actor.committed.length < 100, `the thread has only finished: ${[...finished]}`);
  }
  assert.deepEqual([started, failed], [1, 0]);

  await sql.unsafe(`create sequence attempts; alter table index_segment add check (nextval('attempts') > 1) not valid`);
  await fillTail(1_300);
  assert.deepEqual([started, failed], [1, 1]);
  await actor.stop();
  assert.deepEqual((await databases.check()).faults, []);
});
