import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderReason } from '#api/health-reason.ts';
import type { ActorHealth } from '#runtime/supervision/main-protocol.ts';
import { listProblems } from './advice.ts';
import { canServeQueries, computeHealth, type ProbeResults } from './health.ts';

const NAMES = ['signer', 'persistence', 'p2p', 'utility', 'consensus', 'rpc', 'telemetry'];

/** The supervisor's report of running actors, with these exceptions. */
function actors(...changed: ActorHealth[]): ProbeResults['supervisor'] {
  const running = NAMES.map((name): ActorHealth => ({ name, phase: 'running', reason: '', restarts: 0 }));
  return { answer: { actors: running.map((one) => changed.find(({ name }) => name === one.name) ?? one) } };
}

/** The response of a validator's consensus that is in sync, with these changes. */
function consensusWith(changes: object = {}): ProbeResults['consensus'] {
  const inSync = { syncing: false, quorum: true, signer: null, stalledSeconds: 0, aloneSeconds: 0 };
  return { answer: { ...inSync, sync: { state: 'pacemaker' }, ...changes } };
}

const HEALTHY: ProbeResults = {
  database: { answer: { height: 7n, timestamp_ms: 1_700_000_000_123n } },
  consensus: consensusWith(),
  p2p: { answer: { peers: [{ connected: true }, { connected: false }] } },
  persistence: { fault: null },
  supervisor: actors(),
  validator: null,
  params: null,
  standbys: [],
  delivery: null,
};

function statusWith(change: Partial<ProbeResults>) {
  const { ready, degraded, reasons } = computeHealth({ ...HEALTHY, ...change });
  return { ready, degraded, reasons: reasons.map(renderReason) };
}

const withConsensus = (changes: object) => statusWith({ consensus: consensusWith(changes) });

test('a healthy node is ready and not degraded', () => {
  const health = { live: true, ready: true, degraded: false, reasons: [], height: 7n, peers: 1, syncing: false };
  const blockTime = '2023-11-14T22:13:20.123Z';
  assert.deepEqual(computeHealth(HEALTHY), { ...health, block_time: blockTime, sync_state: 'pacemaker' });
});

test('a standby that stays unusable degrades the node, which remains ready', () => {
  const standby = { address: 'two:5432', state: 'lagging', height: 5, lag_blocks: 2, error: '' } as const;
  assert.deepEqual(statusWith({ standbys: [{ ...standby, lag_seconds: 9 }] }).reasons, []);
  const expected = { ready: true, degraded: true, reasons: ['standby: LAGGING two:5432'] };
  assert.deepEqual(statusWith({ standbys: [{ ...standby, lag_seconds: 10 }] }), expected);
});

test('a node serves queries during a halt, but not while it syncs, has a fault or has no blocks', () => {
  const halt = { stalledSeconds: 90, aloneSeconds: 90, quorum: false, halt: { code: 'PEERS_STALLED', detail: '' } };
  const serves = (change: Partial<ProbeResults>) =>
    canServeQueries(computeHealth({ ...HEALTHY, consensus: consensusWith(halt), ...change }));
  assert.deepEqual([serves(HEALTHY), serves({}), withConsensus(halt).ready], [true, true, false]);
  const unable: Partial<ProbeResults>[] = [
    { consensus: consensusWith({ ...halt, syncing: true, sync: { state: 'sync_mode' } }) },
    { consensus: { code: 'ACTOR_RESTARTED' } },
    { persistence: { fault: { code: 'DISK_FULL', detail: '' } } },
    { database: { answer: { height: 0n, timestamp_ms: 0n } } },
  ];
  assert.deepEqual(unable.filter(serves), []);
});

test('several problems of one part are one reason, with the code of the first', () => {
  const problems = [
    { code: 'SENTRY_REFUSED', detail: '/dns4/a/tcp/1 (it is a validator itself)' },
    { code: 'SENTRY_UNREACHABLE', detail: '/dns4/b/tcp/1' },
  ];
  const reasons = ['route: SENTRY_REFUSED /dns4/a/tcp/1 (it is a validator itself), SENTRY_UNREACHABLE /dns4/b/tcp/1'];
  assert.deepEqual(statusWith({ p2p: { answer: { peers: [], problems } } }), { ready: true, degraded: true, reasons });
});

test('a wrong clock degrades the node, which remains ready', () => {
  const offBy = (clockErrorMs: number) => withConsensus({ clockErrorMs });
  assert.deepEqual(offBy(30_040), { ready: true, degraded: true, reasons: ['clock: AHEAD_BY 30.0 s'] });
  assert.deepEqual(offBy(-7_500).reasons, ['clock: BEHIND_BY 7.5 s']);
});

test('transactions that are not committed degrade the node, which remains ready', () => {
  const delivery: ProbeResults['delivery'] = {
    overdue: { transactions: 90, seconds: 60, cause: 'blocks_full' },
    dropped: [
      ['expired', 2],
      ['unpayable', 1],
    ],
  };
  const reasons = [
    'transactions: PENDING 90 for over 60 s: blocks are full',
    'transactions: DROPPED 2 expired, 1 unpayable',
  ];
  assert.deepEqual(statusWith({ delivery }), { ready: true, degraded: true, reasons });
  const stalled = statusWith({ delivery, database: { code: 'DATABASE_UNAVAILABLE' } });
  assert.ok(stalled.reasons.includes('transactions: PENDING 90 for over 60 s: no blocks arrive'));
  const syncing = statusWith({ delivery, consensus: { code: 'ACTOR_RESTARTED' } });
  assert.ok(!syncing.reasons.includes(reasons[0]!), 'they may be in the blocks that it lacks');
});

test('a syncing node is not ready, but is not degraded', () => {
  const expected = { ready: false, degraded: false, reasons: ['consensus: SYNCING'] };
  assert.deepEqual(withConsensus({ syncing: true, sync: { state: 'sync_mode' } }), expected);
});

test('without enough validators no block is decided, but the node still serves requests', () => {
  const expected = { ready: true, degraded: true, reasons: ['validators: NO_QUORUM'] };
  assert.deepEqual(withConsensus({ quorum: false }), expected);
});

test('a validator whose signer is not signing is degraded, even though it follows the chain', () => {
  const signer = { code: 'SIGNER_RECORD_STALE', detail: 'import the newer record' };
  const consensus = consensusWith({ signer });
  assert.deepEqual(statusWith({ consensus }), {
    ready: true,
    degraded: true,
    reasons: ['signer: SIGNER_RECORD_STALE: import the newer record'],
  });
  const dead: ActorHealth = { name: 'signer', phase: 'waiting', reason: 'ACTOR_STALLED', restarts: 2 };
  assert.deepEqual(statusWith({ consensus, supervisor: actors(dead) }).reasons, ['signer: RESTARTING ACTOR_STALLED']);
});

test('a node with no recent block is not ready, whatever its sync status; one that is fetching blocks is not degraded', () => {
  const reasons = ['consensus: NO_BLOCK_FOR 75 s'];
  assert.deepEqual(withConsensus({ stalledSeconds: 75 }), { ready: false, degraded: true, reasons });
  const syncingIn = (state: string) => withConsensus({ stalledSeconds: 75, syncing: true, sync: { state } });
  assert.deepEqual(syncingIn('sync_mode'), { ready: false, degraded: false, reasons: ['consensus: SYNCING'] });
  const unserved = { ready: false, degraded: true, reasons: [...reasons, 'consensus: SYNCING'] };
  assert.deepEqual(syncingIn('unsynced'), unserved);
});

test('transactions that wait for a block are reported with advice, and the node stays ready', () => {
  const halt = { code: 'TRANSACTIONS_WAITING', detail: 'for 61 s: PEERS_STALLED: no peer has block 8' };
  const reasons = ['halt: TRANSACTIONS_WAITING for 61 s: PEERS_STALLED: no peer has block 8'];
  assert.deepEqual(withConsensus({ halt }), { ready: true, degraded: true, reasons });
  assert.match(listProblems(reasons)[0]!.todo, /get the transactions$/);
});

test('an isolated node is not ready, even if blocks are infrequent', () => {
  const reasons = ['p2p: NO_PEERS_FOR 61 s', 'validators: NO_QUORUM'];
  assert.deepEqual(withConsensus({ quorum: false, aloneSeconds: 61 }), { ready: false, degraded: true, reasons });
});

test('a node whose next block no peer has is not ready, and says so instead of only stalling', () => {
  const stuck = { stalledSeconds: 90, missingBlock: 'not block 7' };
  const reasons = ['consensus: SYNC_BLOCKS_PRUNED: not block 7'];
  assert.deepEqual(withConsensus(stuck), { ready: false, degraded: true, reasons });
});

test('a database that rejects writes is reported immediately, even if reads still work', () => {
  const fault = { code: '53100', detail: 'its disk is full' };
  const reasons = ['persistence: 53100: its disk is full'];
  assert.deepEqual(statusWith({ persistence: { fault } }), { ready: false, degraded: true, reasons });
});

test('an upgrade that the node lacks is reported early, and the node stays ready', () => {
  const params = new Map(Object.entries({ protocol_version: '2', upgrade_version: '9', upgrade_height: '600' }));
  const reasons = ['protocol: UPGRADE_NEEDED: this node lacks protocol version 9 and will stop before block 600'];
  assert.deepEqual(statusWith({ params }), { ready: true, degraded: true, reasons });
  assert.deepEqual(statusWith({ params, skipUpgrades: [600] }).reasons, []);
  const hashOf = (height: string) =>
    computeHealth({ ...HEALTHY, params: params.set('upgrade_height', height) }).params_hash;
  assert.notEqual(hashOf('600'), hashOf('0'));
  assert.deepEqual(statusWith({ params }), { ready: true, degraded: false, reasons: [] });
});

test('a stopped actor is listed once with its exit code; only telemetry is optional', () => {
  for (const name of NAMES.filter((one) => one !== 'rpc')) {
    const dead: ActorHealth = { name, phase: 'waiting', reason: 'ACTOR_STALLED', restarts: 2 };
    const probe = name === 'p2p' || name === 'consensus' ? { [name]: { code: 'ACTOR_RESTARTED' } } : {};
    assert.deepEqual(statusWith({ ...probe, supervisor: actors(dead) }), {
      ready: name === 'telemetry',
      degraded: true,
      reasons: [`${name}: RESTARTING ACTOR_STALLED`],
    });
  }
});

test('the phase of an actor that is not running is reported', () => {
  const cause = (phase: ActorHealth['phase'], reason: string, restarts: number) =>
    statusWith({ supervisor: actors({ name: 'telemetry', phase, reason, restarts }) }).reasons;
  assert.deepEqual(cause('readying', '', 0), ['telemetry: STARTING']);
  // It was restarted with an actor that it depends on, and has no crash of its own.
  assert.deepEqual(cause('readying', '', 1), ['telemetry: RESTARTING']);
  assert.deepEqual(cause('down', 'ACTOR_EXITED', 0), ['telemetry: RESTARTING ACTOR_EXITED']);
  assert.deepEqual(cause('resting', 'ACTOR_EXITED', 9), ['telemetry: RESTING ACTOR_EXITED']);
  assert.deepEqual(cause('ended', '', 0), ['telemetry: ENDED']);
});

test('rpc counts as running because it is responding', () => {
  const starting: ActorHealth = { name: 'rpc', phase: 'readying', reason: 'ACTOR_EXITED', restarts: 1 };
  assert.deepEqual(statusWith({ supervisor: actors(starting) }), { ready: true, degraded: false, reasons: [] });
});

test('every unresponsive actor is listed as a reason; without the supervisor the node still follows the chain', () => {
  assert.deepEqual(statusWith({ supervisor: { code: 'DEADLINE_EXCEEDED' } }), {
    ready: true,
    degraded: true,
    reasons: ['supervisor: DEADLINE_EXCEEDED'],
  });
  const away = computeHealth({
    ...HEALTHY,
    database: { code: 'DATABASE_UNAVAILABLE' },
    consensus: { code: 'ACTOR_RESTARTED' },
    p2p: { code: 'MAILBOX_FULL' },
    supervisor: { code: 'ACTOR_RESTARTED' },
  });
  assert.deepEqual(
    { ...away, reasons: away.reasons.map(renderReason) },
    {
      live: true,
      ready: false,
      degraded: true,
      reasons: [
        'database: DATABASE_UNAVAILABLE',
        'consensus: ACTOR_RESTARTED',
        'p2p: MAILBOX_FULL',
        'supervisor: ACTOR_RESTARTED',
      ],
      height: -1n,
      block_time: '',
      peers: -1,
      syncing: true,
      sync_state: 'unknown',
    },
  );
});

test('a validator that misses blocks, is paused or is unstaking degrades a node that stays ready', () => {
  const limits = { minimumStake: 100n, maxMissedBlocks: 500n, maxPauseBlocks: 50n, unstakingBlocks: 1_000n };
  const active = { stake: 120n, missedBlocks: 3n, pausedHeight: -1n, unstakingHeight: -1n, limits };
  assert.deepEqual(statusWith({ validator: active }), { ready: true, degraded: false, reasons: [] });
  for (const [change, reason] of [
    [{ missedBlocks: 20n }, 'MISSED_BLOCKS 20 in a row: slashed and paused at 500'],
    [{ limits: { ...limits, maxMissedBlocks: 5n } }, 'MISSED_BLOCKS 3 in a row: slashed and paused at 5'],
    [{ foreignOutput: 'ab12' }, 'FOREIGN_OUTPUT ab12: it is not in output_addresses'],
    [{ pausedHeight: 7n }, 'PAUSED since height 7: unstaked after height 57'],
    [
      { unstakingHeight: 1_007n, stake: 99n },
      'UNSTAKING until height 1007: slashed to 99 uPOKT, below the minimum of 100',
    ],
    [{ unstakingHeight: 1_058n, pausedHeight: 7n }, 'UNSTAKING until height 1058: paused for more than 50 blocks'],
    [{ unstakingHeight: 1_057n, pausedHeight: 7n }, 'UNSTAKING until height 1057: requested by an unstake transaction'],
  ] as const) {
    const validator = { ...active, ...change };
    assert.deepEqual(statusWith({ validator }), { ready: true, degraded: true, reasons: [`validator: ${reason}`] });
    assert.deepEqual(statusWith({ validator, consensus: { code: 'ACTOR_RESTARTED' } }).reasons, [
      'consensus: ACTOR_RESTARTED',
    ]);
  }
});

test('scattered missed blocks degrade a validator, but a single outage that has ended does not', () => {
  const limits = { minimumStake: 100n, maxMissedBlocks: 500n, maxPauseBlocks: 50n, unstakingBlocks: 1_000n };
  const validator = { stake: 120n, missedBlocks: 0n, pausedHeight: -1n, unstakingHeight: -1n, limits };
  const reasons = (blocks: number, missed: number, longestOutage: number) => {
    const uptime = { blocks, missed, longestOutage, causes: [{ cause: 'down', blocks: missed }] };
    return statusWith({ validator, consensus: consensusWith({ uptime }) }).reasons;
  };
  assert.deepEqual(reasons(38, 21, 7), ['validator: LOW_UPTIME with 21 of the last 38 blocks missed: 21 down']);
  assert.deepEqual([reasons(400, 399, 390), reasons(1_000, 20, 1)], [[], []]);
  assert.equal(reasons(1_000, 21, 1).length, 1);
});
