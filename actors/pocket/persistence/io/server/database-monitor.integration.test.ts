import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { POOL_DAO } from '#chain/state/pools.ts';
import { hasCode } from '#runtime/errors.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { until } from '#test/support/command.ts';
import type { ChainState } from '../../core/chain-state.ts';
import { SharedTip } from '../../shared-tip.ts';
import { commit, comparable, pay } from '../../testing/fixtures.ts';
import { advance, draft, qcOf, silent, startActor, type TestActor } from '../../testing/harness.ts';
import { queryValue, startReplicaPair } from '../../testing/replica.ts';
import { suiteServer } from '../../testing/suite.ts';
import type { Database } from '../database.ts';
import { DatabaseMonitor } from './database-monitor.ts';

const server = await suiteServer();

const isDiverged = (error: unknown): boolean => hasCode(error, 'DATABASE_DIVERGED');

async function start(t: TestContext, schema: string, url = server.url): Promise<TestActor> {
  const actor = await startActor(url, { schema });
  t.after(() => actor.stop());
  await advance(actor);
  return actor;
}

test('no block is committed on a parent that the database lacks', async (t) => {
  const actor = await start(t, 'behind');
  const { blockHash } = await actor.ask.stage(draft(await advance(actor)));
  await queryValue(server.url, 'delete from behind.block where height = 2');
  await assert.rejects(actor.ask.commit({ blockHash, commitQc: qcOf(blockHash, 3n) }), isDiverged);
  assert.equal(await queryValue(server.url, 'select max(height)::int from behind.block'), 1);
  await until('the actor reloads', () => actor.failures.some(isDiverged));
});

test('a database that is behind changes no balance, and is noticed without a commit', async (t) => {
  const actor = await start(t, 'stale');
  await queryValue(server.url, 'delete from stale.block where height = 1');
  await queryValue(server.url, 'delete from stale.pool where height = 1');
  assert.equal((await actor.ask.read({ pools: [POOL_DAO] })).pools[0]?.amount, 10n);
  await until('the actor reloads', () => actor.failures.some(isDiverged));
});

test('an idle node reloads from a database that is ahead, and reports one that is empty', async (t) => {
  const [idle, emptied] = [await start(t, 'ahead'), await start(t, 'emptied')];
  await start(t, 'ahead');
  await queryValue(server.url, 'drop schema emptied cascade');
  await until('the actor reloads', () => idle.failures.some(isDiverged));
  await until('the fault is reported', async () => (await emptied.ask.health({})).fault?.code === 'CHAIN_MISSING');
  assert.deepEqual(emptied.failures, []);
});

test('commits postpone the check, but not for ever', async () => {
  const clock = new VirtualClock();
  const checkedS: number[] = [];
  const run = async () => {
    checkedS.push(clock.monotonicMs() / 1_000);
    return 'started';
  };
  const monitor = new DatabaseMonitor({
    clock,
    log: silent,
    database: { run } as unknown as Database,
    chain: () => ({}) as ChainState,
    sharedTip: new SharedTip(SharedTip.createMemory()),
    reload: () => assert.fail('reloaded'),
  });
  await monitor.start();
  for (let second = 1; second <= 34; second++) {
    clock.moveTo(1_000 * second);
    if (clock.next() === clock.monotonicMs()) clock.step();
    await setImmediate();
    if (second <= 30) monitor.onCommit();
  }
  assert.deepEqual(checkedS, [0, 21, 32, 34]);
});

test('a standby that has every block takes over without a reload, and gets the proposals it lacks', async (t) => {
  const pair = await startReplicaPair();
  const actor = await start(t, 'potoroo', pair.url);
  t.after(() => pair.stop());
  await pair.detachStandby();
  const { blockHash } = await actor.ask.stage(draft(await actor.ask.tip({})));
  await pair.failOver();
  await until('the proposal is stored again', () => queryValue(pair.standbyUrl, 'select count(*) = 1 from proposal'));
  assert.equal((await actor.ask.commit({ blockHash, commitQc: qcOf(blockHash, 2n) })).height, 2n);
  assert.deepEqual(actor.failures, []);
});

test('a chain that an earlier version left in schema public is not ignored', async (t) => {
  await queryValue(server.url, 'create database stray');
  const url = server.url.replace(/potoroo$/, 'stray');
  await start(t, 'public', url);
  await queryValue(url, 'create schema potoroo');
  await assert.rejects(startActor(url), { code: 'DATABASE_SCHEMA_MISPLACED' });
});

test('a requested commit completes even if the server is killed during it', async () => {
  const actor = await server.startActor({ schema: 'killed', timeoutMs: 15_000 });
  await advance(actor, { payments: [pay(1, 1n)] });
  for (let round = 0; round < 3; round++) {
    const staged = await actor.ask.stage(draft(await actor.ask.tip({}), { payments: [pay(2, BigInt(round))] }));
    const committing = commit(actor, staged);
    if (round > 0) await new Promise((resolve) => setTimeout(resolve, round * 2));
    const { pid } = server.embedded;
    process.kill(pid, 'SIGKILL');
    assert.equal((await committing).height, BigInt(round + 2));
    // The commit may have finished before the server died.
    await until('a new server', async () => server.embedded.pid !== pid);
  }
  const tip = await actor.ask.tip({});
  await actor.stop();
  const restarted = await server.startActor({ schema: 'killed' });
  assert.deepEqual(comparable(await restarted.ask.tip({})), comparable(tip));
});
