import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getAdvice } from '#actors/pocket/rpc/core/health/advice.ts';
import type { Health } from '#api/routes/node.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';
import type { NodeProbe } from './probe.ts';
import { buildStatusReport, formatStatusReport } from './report.ts';

const NOW_MS = Date.parse('2026-12-18T03:00:10Z');
const HEALTH: Health = {
  live: true,
  syncing: false,
  ready: true,
  degraded: false,
  reasons: [],
  height: 812,
  block_time: '2026-12-18T03:00:08.600Z',
  peers: 3,
  sync_state: 'pacemaker',
  network_id: 'test',
  address_prefix: 'poto',
};
const HEALTHY: NodeProbe = {
  hasNode: true,
  pid: 4711,
  host: null,
  startedMs: NOW_MS - 7_200_000,
  health: HEALTH,
  silence: '',
  sync: { target: 812, rate_blocks_per_s: 1, eta_s: 0 },
  retention: { pruned: false, blocks_from: 0 },
  actors: [{ name: 'rpc', restarts: 0, lastDeath: null }],
  rssBytes: 302e6,
};
const lines = (change: Partial<NodeProbe>) => formatStatusReport(buildStatusReport({ ...HEALTHY, ...change }, NOW_MS));
const verdict = (change: Partial<NodeProbe>) => {
  const { state, exit, problems } = buildStatusReport({ ...HEALTHY, ...change }, NOW_MS);
  return [state, exit, problems.length];
};
const sick = (...reasons: string[]) => ({ health: { ...HEALTH, reasons, ready: false, degraded: true } });

test('a healthy validator is shown in four lines', () => {
  assert.deepEqual(lines({}), [
    'state    voting at height 812; the last block is 1.0 s old',
    'peers    3',
    'process  4711, up for 2.0 h, 302 MB; no actor restarts',
    'problem  none',
  ]);
});

test('restarts are not shown if the supervisor did not answer', () => {
  assert.equal(lines({ actors: [] })[2], 'process  4711, up for 2.0 h, 302 MB');
});

test('a frozen process is not taken for a busy actor', () => {
  const silent = { health: null, silence: 'NODE_TIMEOUT: late' };
  assert.match(lines(silent).join(), /the actor is busy/);
  const frozen = lines({ ...silent, actors: [], isSupervisorSilent: true }).join();
  assert.match(frozen, /the process is frozen.*kill -CONT/);
  assert.doesNotMatch(frozen, /busy/);
});

test('a validator shows its recent uptime, which is 100 % only if it has missed nothing', () => {
  const line = (blocks: number, causes: { cause: string; blocks: number }[]) => {
    const missed = causes.reduce((sum, one) => sum + one.blocks, 0);
    return lines({ health: { ...HEALTH, validator_uptime: { blocks, missed, causes } } })[3];
  };
  assert.equal(line(1_000, []), 'uptime   100 % of the last 1000 blocks');
  assert.equal(
    line(100, [
      { cause: 'down', blocks: 40 },
      { cause: 'signer', blocks: 3 },
    ]),
    'uptime   57 % of the last 100 blocks; missed 43: 40 down, 3 signer',
  );
});

test('before the genesis time, a node waits for the launch', () => {
  const health = { ...HEALTH, height: 0, block_time: '2026-12-18T03:00:38.000Z' };
  const waiting = 'state    waiting for the launch at 2026-12-18T03:00:38Z, in 28.0 s';
  assert.equal(lines({ health })[0], waiting);
  assert.deepEqual(verdict({ health }), ['voting', 0, 0]);
  assert.equal(lines({ health: { ...health, reasons: ['consensus: NO_BLOCK_FOR 90 s'] } })[0], waiting);
  assert.match(lines({ health: { ...health, height: 1 } })[0]!, /voting at height 1/);
  assert.match(lines({ health: { ...HEALTH, height: 0 } })[0]!, /voting at height 0/);
});

test('the cost of a takeover has thousands separators', () => {
  const takeover = { third_of_votes_pokt: '900000', unopposed_referendum_pokt: null, opposed_referendum_pokt: null };
  const report = buildStatusReport({ ...HEALTHY, takeover }, NOW_MS);
  assert.match(formatStatusReport(report).join(), /stake {4}900,000 POKT/);
});

test('a warning is shown, and is no problem', () => {
  const warned = { health: { ...HEALTH, warnings: ['each validator has one vote'] } };
  assert.deepEqual(lines(warned).slice(3), ['warning  each validator has one vote', 'problem  none']);
  assert.deepEqual(verdict(warned), ['voting', 0, 0]);
});

test('a pruned node says which blocks it has', () => {
  const retention = { pruned: true, blocks_from: 700 };
  assert.equal(lines({ retention })[3], 'history  blocks from 700 on; earlier ones are pruned');
  assert.match(
    lines({ retention: { ...retention, from_snapshot: true } })[3]!,
    /700 on; the node started from a snapshot/,
  );
});

test('a standby is shown with its lag', () => {
  const standby = { address: 'two:5432', state: 'lagging', height: 800, lag_blocks: 12, lag_seconds: 6, error: '' };
  assert.equal(
    lines({ health: { ...HEALTH, standbys: [standby] } })[3],
    'standby  two:5432: lagging for 6.0 s, 12 blocks behind',
  );
});

test('a node in another container is identified as such', () => {
  assert.match(
    lines({ host: 'box-7' })[2]!,
    /^process {2}4711 in another container or on another machine \(box-7\), up for/,
  );
});

test('each problem is shown with a suggested fix', () => {
  const death = { at_ms: NOW_MS - 5_000, code: 'ACTOR_STALLED', message: '', selfInflicted: true, report: null };
  const actors = [{ name: 'rpc', restarts: 2, lastDeath: death } as ActorStatus];
  assert.deepEqual(lines({ ...sick('persistence: 53100: its disk is full'), actors }), [
    'state    stalled at height 812; the last block is 1.0 s old',
    'peers    3',
    'process  4711, up for 2.0 h, 302 MB; 2 actor restarts, the last 5.0 s ago: rpc (ACTOR_STALLED)',
    'problem  persistence: 53100: its disk is full',
    'to do    free space on the database disk; the node resumes automatically (docs/operate/troubleshooting.md#the-disk-is-full)',
  ]);
});

test('a paused validator needs attention, even though its node is healthy', () => {
  const paused = { health: { ...HEALTH, sync_state: 'synced', reasons: ['validator: PAUSED since height 790'] } };
  assert.deepEqual(verdict(paused), ['following', 1, 1]);
  assert.deepEqual(lines(paused).slice(-2), [
    'problem  validator: PAUSED since height 790',
    'to do    run `potoroo validator unpause` before the validator is unstaked (docs/operate/troubleshooting.md#the-validator-is-paused)',
  ]);
});

test('scripts can distinguish a healthy node from one that is not ready yet and from one that needs attention', () => {
  assert.deepEqual(verdict({}), ['voting', 0, 0]);
  assert.deepEqual(verdict({ health: { ...HEALTH, sync_state: 'synced' } }), ['following', 0, 0]);
  assert.deepEqual(verdict({ startedMs: null, health: null }), ['starting', 3, 0]);
  const syncing = { ...sick('consensus: SYNCING'), sync: { target: 9_000, rate_blocks_per_s: 100, eta_s: 82 } };
  assert.deepEqual(verdict(syncing), ['syncing', 3, 0]);
  assert.equal(lines(syncing)[0], 'state    syncing at height 812 of 9000, 82.0 s to go; the last block is 1.0 s old');
  assert.deepEqual(verdict({ pid: null, startedMs: null, health: null }), ['stopped', 1, 1]);
  assert.deepEqual(verdict({ health: null, silence: 'NODE_TIMEOUT: late' }), ['silent', 1, 1]);
  assert.deepEqual(verdict(sick('consensus: NO_BLOCK_FOR 75 s', 'consensus: SYNCING')), ['standing_still', 1, 1]);
  assert.deepEqual(verdict(sick('halt: TRANSACTIONS_WAITING for 61 s: PEERS_STALLED')), ['standing_still', 1, 1]);
  const withExtension = sick('hook: RESTING EXTENSION_FAILED', 'consensus: NO_BLOCK_FOR 75 s');
  assert.deepEqual(verdict(withExtension), ['standing_still', 1, 2]);
  const cutOff = sick('p2p: NO_PEERS_FOR 72 s', 'consensus: NO_BLOCK_FOR 72 s', 'validators: NO_QUORUM');
  assert.deepEqual(verdict(cutOff), ['standing_still', 1, 1], 'only the cause is shown');
  assert.deepEqual(verdict(sick('signer: SIGNER_RECORD_STALE: import it')), ['signing_nothing', 1, 1]);
  assert.deepEqual(verdict(sick('telemetry: RESTING ACTOR_EXITED')), ['voting', 1, 1]);
});

test('every reason has advice', () => {
  assert.match(getAdvice({ part: 'utility', code: 'MAILBOX_FULL', detail: '' }).page, /#an-actor-does-not-respond$/);
});
