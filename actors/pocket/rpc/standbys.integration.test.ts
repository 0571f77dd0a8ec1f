import assert from 'node:assert/strict';
import { after, before, type TestContext, test } from 'node:test';
import { Registry } from 'prom-client';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import {
  advance,
  draft,
  qcOf,
  silent,
  startActor,
  type TestActor,
  testGenesis,
} from '#actors/pocket/persistence/testing/harness.ts';
import { queryValue, type ReplicaPair, startReplicaPair } from '#actors/pocket/persistence/testing/replica.ts';
import { systemClock } from '#runtime/clock.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { until } from '#test/support/command.ts';
import { Database, type Sql } from './io/database.ts';
import { rpcMetrics } from './metrics.ts';
import { healthyPeers, startNode } from './testing/node.ts';

let pair: ReplicaPair;
let chain: TestActor;
before(async () => {
  pair = await startReplicaPair();
  await setSynchronous('*');
  chain = await startActor(pair.primaryUrl);
  await advance(chain);
});
after(async () => {
  await chain.stop();
  await pair.stop();
});

const onPrimary = (statement: string) => queryValue(pair.primaryUrl, statement);
const onStandby = (statement: string) => queryValue(pair.standbyUrl, statement);

async function setSynchronous(names: string): Promise<void> {
  await onPrimary(`alter system set synchronous_standby_names = '${names}'`);
  await onPrimary('select pg_reload_conf()');
}

async function pauseReplay(t: TestContext): Promise<void> {
  await onStandby('select pg_wal_replay_pause()');
  t.after(() => onStandby('select pg_wal_replay_resume()'));
  await until('the replay pauses', () => onStandby("select pg_get_wal_replay_pause_state() = 'paused'"));
}

/** The pools of rpc, once the first standby is in the given state. */
async function open(t: TestContext, { url = pair.standbyUrl, waitMs = 30_000, state = 'serving' } = {}) {
  const metrics = rpcMetrics(new Registry());
  const database = new Database({
    url: pair.primaryUrl,
    schema: 'potoroo',
    connections: 1,
    statementTimeoutMs: 30_000,
    maxQueries: 8,
    standbys: { url, waitMs, tip: new SharedTip(chain.sharedTip), log: silent },
    clock: systemClock,
    metrics,
  });
  t.after(() => database.stop());
  await until(state, () => database.standbys[0]?.state === state);
  return {
    database,
    /** The latest height, and the server that returned it. @param first runs before, on the same server */
    read: (first?: (sql: Sql) => Promise<unknown>) =>
      database.query('test', async (sql) => {
        await first?.(sql);
        const [row] = await sql`select latest, pg_is_in_recovery() as is_standby from v_extent`;
        return [row!.latest, row!.is_standby ? 'standby' : 'primary'];
      }),
    fallbacks: async () => (await metrics.standbyFallbacks.get()).values.map(({ labels }) => labels.reason),
  };
}

const tipHeight = async (): Promise<bigint> => (await chain.ask.tip({})).height;

test('a query waits for the standby to replay the latest block, also while the shared tip is hidden', async (t) => {
  const { read, fallbacks } = await open(t);
  for (const isHidden of [false, true]) {
    await pauseReplay(t);
    const { height } = await advance(chain);
    if (isHidden) new SharedTip(chain.sharedTip).hide();
    const answer = read();
    await onStandby('select pg_wal_replay_resume()');
    assert.deepEqual(await answer, [height, 'standby']);
  }
  assert.deepEqual(await fallbacks(), []);
});

test('a flood of one query on a standby leaves a place to another', async (t) => {
  const { database, read } = await open(t);
  const flood = Promise.allSettled(Array.from({ length: 8 }, () => database.query('flood', (sql) => sql`select 1`)));
  assert.deepEqual(await read(), [await tipHeight(), 'standby']);
  const refusals = (await flood).flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason.code] : []));
  assert.deepEqual(refusals, ['RPC_BUSY']);
});

test('the API finds a block that a stuck standby lacks, reports the lag, and returns to the standby', async (t) => {
  const database = {
    url: pair.primaryUrl,
    read_url: `${pair.standbyUrl}?target_session_attrs=standby`,
    read_wait_ms: 20,
  };
  const node = await startNode(healthyPeers(), {}, database);
  t.after(() => node.behaviour.stop());
  const standbyIn = (state: string, lag: number) =>
    until(state, async () => {
      const [standby] = (await node.get('/v1/health')).body.standbys;
      return standby.state === state && standby.lag_blocks === lag && standby;
    });
  await standbyIn('serving', 0);
  await pauseReplay(t);
  await advance(chain);
  await advance(chain);
  const { height } = (await node.get('/v1/query/height')).body;
  assert.equal((await node.post('/v1/query/block', { height })).body.block.block_header.height, height);
  const { address, height: replayed } = await standbyIn('lagging', 2);
  assert.deepEqual([address, replayed], [new URL(pair.standbyUrl).host, height - 2]);
  assert.match(await node.metrics.metrics(), /^potoroo_rpc_standby_lag_blocks\{.*\} 2$/m);

  await onStandby('select pg_wal_replay_resume()');
  await standbyIn('serving', 0);
  assert.equal((await node.post('/v1/query/block', { height })).status, 200);
  assert.match(await node.metrics.metrics(), /^potoroo_rpc_standby_queries_total\{.*\} [1-9]/m);
});

test('a block that the standby shows before the primary does is not reported', async (t) => {
  const { read, fallbacks } = await open(t);
  const height = await tipHeight();
  const { blockHash } = await chain.ask.stage(draft(await chain.ask.tip({})));
  // The commit is replicated, and then waits for a second standby that does not exist.
  await setSynchronous('2 (absent, *)');
  t.after(() => setSynchronous(''));
  await until('the setting applies', () => onPrimary('select sync_priority = 2 from pg_stat_replication'));
  const committing = chain.ask.commit({ blockHash, commitQc: qcOf(blockHash, height + 1n) });
  await until('the standby has the block', () => onStandby(`select latest > ${height} from v_extent`));
  assert.deepEqual([await read(), await fallbacks()], [[height, 'primary'], ['ahead']]);
  await setSynchronous('');
  await committing;
  assert.deepEqual(await read(), [height + 1n, 'standby']);
});

test('a query that a recovery conflict cancels runs again on the primary', async (t) => {
  // Only here, and not 0: the test's own statements would be cancelled too.
  const setDelay = async (delay: string): Promise<void> => {
    await onStandby(`alter system set max_standby_streaming_delay = '${delay}'`);
    await onStandby('select pg_reload_conf()');
  };
  await setDelay('1s');
  t.after(() => setDelay('30s'));
  const { read, fallbacks } = await open(t);
  const answer = read(
    (sql) => sql`select pg_sleep(case when pg_is_in_recovery() then 20 else 0 end), count(*) from pool`,
  );
  await until('the query runs', () =>
    onStandby("select count(*) > 0 from pg_stat_activity where wait_event = 'PgSleep'"),
  );
  await onPrimary('begin; lock table pool; comment on table pool is null; commit');
  assert.deepEqual([await answer, await fallbacks()], [[await tipHeight(), 'primary'], ['conflict']]);
});

test('a query leaves a standby that hangs long before its own timeout', async (t) => {
  const { database, read, fallbacks } = await open(t, { url: `${pair.standbyUrl}?application_name=hung`, waitMs: 0 });
  await until('a connection for queries', async () => (await read())[1] === 'standby');
  const pids = await onStandby(
    "select string_agg(pid::text, ',') from pg_stat_activity where application_name = 'hung'",
  );
  const signal = (name: NodeJS.Signals): void => {
    for (const pid of String(pids).split(',')) process.kill(Number(pid), name);
  };
  signal('SIGSTOP');
  t.after(() => signal('SIGCONT'));
  assert.deepEqual(await read(), [await tipHeight(), 'primary']);
  assert.ok((await fallbacks()).includes('error'));
  assert.equal(database.standbys[0]?.state, 'unreachable');
});

test('a server with another chain is not used, even at the same height', async (t) => {
  await onPrimary('create database other');
  const url = pair.primaryUrl.replace(/potoroo$/, 'other');
  const other = await startActor(url, { genesis: testGenesis({ accounts: 4 }) });
  t.after(() => other.stop());
  const height = await tipHeight();
  while ((await advance(other)).height < height);
  const { read, fallbacks } = await open(t, { url, state: 'diverged' });
  assert.deepEqual([await read(), await fallbacks()], [[height, 'primary'], ['no_standby']]);
});

test('standbys that are down are skipped, and a query survives the loss of the last one', async (t) => {
  const url = pair.standbyUrl.replace('@', `@127.0.0.1:${await refusingPort()},`);
  const { database, read, fallbacks } = await open(t, { url, state: 'unreachable' });
  await until('the second serves', () => database.standbys[1]?.state === 'serving');
  const height = await tipHeight();
  for (const _ of database.standbys) assert.deepEqual(await read(), [height, 'standby']);
  assert.equal(database.standbys[0]?.error, 'ECONNREFUSED');
  t.after(() => pair.startStandby());
  assert.deepEqual([await read(() => pair.stopStandby()), await fallbacks()], [[height, 'primary'], ['error']]);
});
