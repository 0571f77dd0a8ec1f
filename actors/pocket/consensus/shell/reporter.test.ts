import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { CodedError } from '#runtime/errors.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { consensusMetrics } from '../metrics.ts';
import type { SyncStatus } from '../protocol.ts';
import { Reporter } from './reporter.ts';

test('a signer outage is logged as an error at its start and once a minute, not twice per signature', async () => {
  const { reporter, clock, lines } = reporting();
  const refuse = (code: string) => {
    reporter.recordSignerError(new CodedError(code, 'Nothing is signed.'));
    reporter.report({ kind: 'failed', ask: 'sign', code, message: 'Nothing is signed.' });
    reporter.report({ kind: 'refused', code, step: 1, height: 5n, round: 0 });
  };
  for (let second = 0; second < 120; second++) {
    refuse('SIGNER_RECORD_STALE');
    clock.moveTo(clock.now() + 1_000);
  }
  assert.deepEqual(
    lines.map(({ level, code }) => [level, code]),
    Array(2).fill([pino.levels.values.error, 'SIGNER_RECORD_STALE']),
  );
  assert.equal((await reporter.metrics.refusals.get()).values[0]?.value, 120);
  lines.length = 0;
  refuse('SIGN_LOCKED');
  assert.deepEqual(
    lines.map(({ level }) => level),
    Array(2).fill(pino.levels.values.warn),
    'any other refusal is logged every time',
  );
});

test('no block for a minute, or for ten block intervals if that is longer, is reported as a stall', () => {
  const { reporter, clock } = reporting();
  clock.moveTo(60_000);
  assert.equal(reporter.stalledSeconds(1_000), 0);
  assert.equal(reporter.stalledSeconds(1_000, 3_600_000), 3_600);
  clock.moveTo(61_500);
  assert.equal(reporter.stalledSeconds(1_000), 61);
  assert.equal(reporter.stalledSeconds(60_000), 0);
  reporter.report({ kind: 'committed', height: 1n, round: 0, blockHash: '', synced: false });
  assert.equal(reporter.stalledSeconds(1_000), 0);
});

test('the log has the kind of an event under its released name', () => {
  const { reporter, lines } = reporting();
  reporter.report({ kind: 'timeout', height: 1n, round: 2, timeout_ms: 500 });
  assert.deepEqual(
    lines.map(({ fact, kind, round }) => [fact, kind, round]),
    [['timeout', undefined, 2]],
  );
});

test('a repeatedly failing request is logged once a minute', () => {
  const { reporter, clock, logged } = reporting();
  for (let tick = 0; tick < 240; tick++) {
    reporter.report({ kind: 'failed', ask: 'commit', code: '53100', message: 'no space left' });
    clock.moveTo(clock.now() + 500);
  }
  reporter.report({ kind: 'failed', ask: 'execute', code: '53100', message: 'no space left' });
  assert.deepEqual(logged(), Array(3).fill('request failed'));
});

test('the log shows what a validator is waiting for, and that nothing arrives', () => {
  const { reporter, clock, logged } = reporting();
  for (const has of [false, false, true, true, false]) reporter.quorum(has, { peers: 1, validators: 4 });
  reporter.reportStall(1_000);
  clock.moveTo(61_500);
  reporter.reportStall(1_000);
  const waiting = 'waiting for validators: more than two thirds must be online to produce blocks';
  const stallWarning = 'no new block for 61 s: run `potoroo status` to find the cause';
  assert.deepEqual(logged(), [
    waiting,
    'enough validators are online: block production resumes',
    waiting,
    stallWarning,
  ]);
});

test('a node is reported as isolated one minute after it loses its last peer', () => {
  const { reporter, clock } = reporting();
  clock.moveTo(61_500);
  assert.equal(reporter.aloneSeconds, 61);
  reporter.setPeerCount(2);
  assert.equal(reporter.aloneSeconds, 0);
  clock.moveTo(200_000);
  reporter.setPeerCount(0);
  clock.moveTo(260_000);
  reporter.setPeerCount(0);
  assert.equal(reporter.aloneSeconds, 0);
  clock.moveTo(262_000);
  assert.equal(reporter.aloneSeconds, 62);
});

test('the sync target and rate metrics show current values, not the last reported ones', async () => {
  const registry = new Registry();
  const status = { state: 'synced', target: 7n, rate_blocks_per_s: 0.5, eta_s: 0, peers: 1, snapshot: null } as const;
  let now: SyncStatus | null = null;
  consensusMetrics(registry, () => now);
  now = status;
  assert.match(await registry.metrics(), /^potoroo_consensus_sync_target_height 7$/m);
  now = { ...status, target: 9n };
  assert.match(await registry.metrics(), /^potoroo_consensus_sync_target_height 9$/m);
  assert.match(await registry.metrics(), /^potoroo_consensus_sync_blocks_per_second 0.5$/m);
});

test('per-peer metrics have bounded cardinality', async () => {
  const { reporter } = reporting();
  for (let peer = 0; peer < 1_000; peer++) {
    reporter.report({ kind: 'fetched', address: `${peer}`, blocks: 2, outcome: 'ok' });
  }
  const { values } = await reporter.metrics.syncBlocks.get();
  assert.equal(values.length, 101);
  assert.equal(values.find(({ labels }) => labels.peer === '7')?.value, 2);
  assert.equal(values.find(({ labels }) => labels.peer === 'other')?.value, 2 * 900);
  assert.equal((await reporter.metrics.syncRequests.get()).values.length, 101);
});

function reporting() {
  const registry = new Registry();
  const { log, lines } = recordLog();
  const logged = () => lines.map(({ msg }) => msg);
  const clock = new VirtualClock();
  const reporter = new Reporter(consensusMetrics(registry), log, clock);
  const gauge = async (name: string) =>
    (await registry.getSingleMetric(`potoroo_consensus_${name}`)!.get()).values[0]!.value;
  return { reporter, lines, logged, gauge, clock };
}

test('an unavailable or permanently refusing signer is reported once, and stays flagged until it signs', async () => {
  for (const code of ['SIGNER_UNREACHABLE', 'SIGNER_RECORD_STALE', 'SIGN_BELOW_FLOOR']) {
    const { reporter, logged, gauge } = reporting();
    assert.equal(await gauge('signs'), 1);
    reporter.recordSignerError(new CodedError(code, 'at height 1'));
    reporter.recordSignerError(new CodedError(code, 'at height 2'));
    assert.equal(reporter.refusal, `${code}: at height 2`);
    assert.equal(await gauge('signs'), 0);
    reporter.report({ kind: 'phase', from: 'unsynced', to: 'pacemaker', height: 1n, target: 1n });
    reporter.clearSignerError();
    assert.equal(reporter.refusal, '');
    assert.equal(await gauge('signs'), 1);
    assert.deepEqual(logged(), [
      'this validator cannot sign: at height 1',
      'synced with the network, but the signer cannot sign',
      'signer is responding again',
    ]);
  }
});

test('a safety rule that forbids one message, or an actor restart, does not count as a refusal to sign', async () => {
  const { reporter, logged, gauge } = reporting();
  for (const code of ['SIGN_BEHIND', 'SIGN_CONFLICT', 'SIGN_LOCKED', 'ACTOR_RESTARTED'])
    reporter.recordSignerError(new CodedError(code, 'of a moment'));
  assert.equal(reporter.refusal, '');
  assert.equal(await gauge('signs'), 1);
  assert.deepEqual(logged(), []);
});

test('a key that is ahead of a chain without blocks is reported, but not one that skips a step', () => {
  const { reporter } = reporting();
  const refuse = (height: bigint, signedHeight: bigint): string => {
    reporter.recordSignerError(new CodedError('SIGN_BEHIND', '', { height, signedHeight }));
    return reporter.refusal;
  };
  assert.deepEqual([refuse(1n, 1n), refuse(5n, 9n)], ['', '']);
  assert.match(refuse(1n, 9n), /^SIGN_BEHIND: .*height 9.*new chain_id/);
});

test('a lost round is counted and logged with its leader', async () => {
  const { reporter, lines } = reporting();
  reporter.report({ kind: 'view', height: 1n, round: 0, leader: 'aa', cause: 'height' });
  reporter.report({ kind: 'timeout', height: 1n, round: 0, timeout_ms: 500 });
  reporter.report({ kind: 'view', height: 1n, round: 1, leader: 'bb', cause: 'timeout' });
  reporter.report({ kind: 'elected', height: 1n, round: 1, leader: 'cc' });
  reporter.report({ kind: 'view', height: 1n, round: 2, leader: 'dd', cause: 'jump' });
  reporter.report({ kind: 'view', height: 2n, round: 0, leader: 'aa', cause: 'height' });
  const logged = lines.filter(({ level }) => level === pino.levels.values.info).map(({ leader }) => leader);
  const counted = (await reporter.metrics.lostRounds.get()).values.map(({ labels }) => labels.leader);
  assert.deepEqual({ logged, counted }, { logged: ['aa', 'cc'], counted: ['aa', 'cc'] });
});
