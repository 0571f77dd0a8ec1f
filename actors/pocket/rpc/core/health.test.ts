import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ActorHealth } from '../../../../runtime/actor/main-protocol.ts';
import { computeHealth, type ProbeResults } from './health.ts';

const NAMES = ['signer', 'persistence', 'p2p', 'utility', 'consensus', 'rpc', 'telemetry'];

/** A well node, but for these actors. */
function actors(...changed: ActorHealth[]): ProbeResults['supervisor'] {
  const well = NAMES.map((name): ActorHealth => ({ name, phase: 'running', reason: '', restarts: 0 }));
  return { answer: { actors: well.map((one) => changed.find(({ name }) => name === one.name) ?? one) } };
}

const PACEMAKER = { state: 'pacemaker' } as const;
const WELL: ProbeResults = {
  database: { answer: { height: 7n, timestamp_ms: 1_700_000_000_123n } },
  consensus: {
    answer: { syncing: false, quorum: true, sync: PACEMAKER, signer: '', stalledSeconds: 0, aloneSeconds: 0 },
  },
  p2p: { answer: { peers: [{ connected: true }, { connected: false }] } },
  persistence: { fault: '' },
  supervisor: actors(),
  validator: null,
  params: null,
  standbys: [],
  delivery: null,
};

function verdict(change: Partial<ProbeResults>) {
  const { ready, degraded, reasons } = computeHealth({ ...WELL, ...change });
  return { ready, degraded, reasons };
}

test('a healthy node is ready and not degraded', () => {
  const health = { live: true, ready: true, degraded: false, reasons: [], height: 7n, peers: 1, syncing: false };
  const blockTime = '2023-11-14T22:13:20.123Z';
  assert.deepEqual(computeHealth(WELL), { ...health, block_time: blockTime, sync_state: 'pacemaker' });
});

test('a standby that stays unusable degrades the node, which remains ready', () => {
  const standby = { address: 'two:5432', state: 'lagging', height: 5, lag_blocks: 2, error: '' } as const;
  assert.deepEqual(verdict({ standbys: [{ ...standby, lag_seconds: 9 }] }).reasons, []);
  const expected = { ready: true, degraded: true, reasons: ['standby: LAGGING two:5432'] };
  assert.deepEqual(verdict({ standbys: [{ ...standby, lag_seconds: 10 }] }), expected);
});

test('a wrong clock degrades the node, which remains ready', () => {
  const answer = { syncing: false, quorum: true, sync: PACEMAKER, signer: '', stalledSeconds: 0, aloneSeconds: 0 };
  const offBy = (clockErrorMs: number) => verdict({ consensus: { answer: { ...answer, clockErrorMs } } });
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
  assert.deepEqual(verdict({ delivery }), { ready: true, degraded: true, reasons });
  const syncing = verdict({ delivery, consensus: { code: 'ACTOR_RESTARTED' } });
  assert.ok(!syncing.reasons.includes(reasons[0]!), 'they may be in the blocks that it lacks');
});

test('a syncing node is not ready, but is not degraded', () => {
  const expected = { ready: false, degraded: false, reasons: ['consensus: SYNCING'] };
  assert.deepEqual(
    verdict({
      consensus: {
        answer: {
          syncing: true,
          quorum: true,
          sync: { state: 'sync_mode' },
          signer: '',
          stalledSeconds: 0,
          aloneSeconds: 0,
        },
      },
    }),
    expected,
  );
});

test('without enough validators no block is decided, but the node still serves requests', () => {
  assert.deepEqual(
    verdict({
      consensus: {
        answer: { syncing: false, quorum: false, sync: PACEMAKER, signer: '', stalledSeconds: 0, aloneSeconds: 0 },
      },
    }),
    {
      ready: true,
      degraded: true,
      reasons: ['validators: NO_QUORUM'],
    },
  );
});

test('a validator whose signer is not signing is degraded, even though it follows the chain', () => {
  const signer = 'SIGNER_RECORD_STALE: import the newer record';
  const consensus = {
    answer: { syncing: false, quorum: true, sync: PACEMAKER, signer, stalledSeconds: 0, aloneSeconds: 0 },
  };
  assert.deepEqual(verdict({ consensus }), { ready: true, degraded: true, reasons: [`signer: ${signer}`] });
  const dead: ActorHealth = { name: 'signer', phase: 'waiting', reason: 'ACTOR_STALLED', restarts: 2 };
  assert.deepEqual(verdict({ consensus, supervisor: actors(dead) }).reasons, ['signer: RESTARTING ACTOR_STALLED']);
});

test('a node with no recent block is not ready, whatever its sync status; one that is fetching blocks is not degraded', () => {
  const stalled = { syncing: false, quorum: true, sync: PACEMAKER, signer: '', stalledSeconds: 75, aloneSeconds: 0 };
  const reasons = ['consensus: NO_BLOCK_FOR 75 s'];
  assert.deepEqual(verdict({ consensus: { answer: stalled } }), { ready: false, degraded: true, reasons });
  const fetching = { ...stalled, syncing: true, sync: { state: 'sync_mode' } as const };
  const syncing = verdict({ consensus: { answer: fetching } });
  assert.deepEqual(syncing, { ready: false, degraded: false, reasons: ['consensus: SYNCING'] });
  const unserved = { ...stalled, syncing: true, sync: { state: 'unsynced' } as const };
  assert.deepEqual(verdict({ consensus: { answer: unserved } }), {
    ready: false,
    degraded: true,
    reasons: [...reasons, 'consensus: SYNCING'],
  });
});

test('an isolated node is not ready, even if blocks are infrequent', () => {
  const alone = { syncing: false, quorum: false, sync: PACEMAKER, signer: '', stalledSeconds: 0, aloneSeconds: 61 };
  const reasons = ['p2p: NO_PEERS_FOR 61 s', 'validators: NO_QUORUM'];
  assert.deepEqual(verdict({ consensus: { answer: alone } }), { ready: false, degraded: true, reasons });
});

test('a node whose next block no peer has is not ready, and says so instead of only stalling', () => {
  const stuck = { syncing: false, quorum: true, sync: PACEMAKER, signer: '', stalledSeconds: 90, aloneSeconds: 0 };
  const answer = { ...stuck, missingBlock: 'not block 7' };
  const reasons = ['consensus: SYNC_BLOCKS_PRUNED: not block 7'];
  assert.deepEqual(verdict({ consensus: { answer } }), { ready: false, degraded: true, reasons });
});

test('a database that rejects writes is reported immediately, even if reads still work', () => {
  const fault = '53100: its disk is full';
  const reasons = [`persistence: ${fault}`];
  assert.deepEqual(verdict({ persistence: { fault } }), { ready: false, degraded: true, reasons });
});

test('an upgrade that the node lacks is reported early, and the node stays ready', () => {
  const params = new Map(Object.entries({ protocol_version: '2', upgrade_version: '9', upgrade_height: '600' }));
  const reasons = ['protocol: UPGRADE_NEEDED: this node lacks protocol version 9 and will stop before block 600'];
  assert.deepEqual(verdict({ params }), { ready: true, degraded: true, reasons });
  assert.deepEqual(verdict({ params, skipUpgrades: [600] }).reasons, []);
  const hashOf = (height: string) =>
    computeHealth({ ...WELL, params: params.set('upgrade_height', height) }).params_hash;
  assert.notEqual(hashOf('600'), hashOf('0'));
  assert.deepEqual(verdict({ params }), { ready: true, degraded: false, reasons: [] });
});

test('a stopped actor is listed once with its exit code; only telemetry is optional', () => {
  for (const name of NAMES.filter((one) => one !== 'rpc')) {
    const dead: ActorHealth = { name, phase: 'waiting', reason: 'ACTOR_STALLED', restarts: 2 };
    const asked = name === 'p2p' || name === 'consensus' ? { [name]: { code: 'ACTOR_RESTARTED' } } : {};
    assert.deepEqual(verdict({ ...asked, supervisor: actors(dead) }), {
      ready: name === 'telemetry',
      degraded: true,
      reasons: [`${name}: RESTARTING ACTOR_STALLED`],
    });
  }
});

test('the phase of an actor that is not running is reported', () => {
  const cause = (phase: ActorHealth['phase'], reason: string, restarts: number) =>
    verdict({ supervisor: actors({ name: 'telemetry', phase, reason, restarts }) }).reasons;
  assert.deepEqual(cause('readying', '', 0), ['telemetry: STARTING']);
  // Replaced with the actor that it depends on, it did not die itself.
  assert.deepEqual(cause('readying', '', 1), ['telemetry: RESTARTING']);
  assert.deepEqual(cause('down', 'ACTOR_EXITED', 0), ['telemetry: RESTARTING ACTOR_EXITED']);
  assert.deepEqual(cause('resting', 'ACTOR_EXITED', 9), ['telemetry: RESTING ACTOR_EXITED']);
  assert.deepEqual(cause('ended', '', 0), ['telemetry: ENDED']);
});

test('rpc counts as running because it is responding', () => {
  const getting: ActorHealth = { name: 'rpc', phase: 'readying', reason: 'ACTOR_EXITED', restarts: 1 };
  assert.deepEqual(verdict({ supervisor: actors(getting) }), { ready: true, degraded: false, reasons: [] });
});

test('every unresponsive actor is listed as a reason; without the supervisor the node still follows the chain', () => {
  assert.deepEqual(verdict({ supervisor: { code: 'DEADLINE_EXCEEDED' } }), {
    ready: true,
    degraded: true,
    reasons: ['supervisor: DEADLINE_EXCEEDED'],
  });
  const away = computeHealth({
    validator: null,
    params: null,
    standbys: [],
    delivery: null,
    database: { code: 'DATABASE_UNAVAILABLE' },
    consensus: { code: 'ACTOR_RESTARTED' },
    p2p: { code: 'MAILBOX_FULL' },
    persistence: { fault: '' },
    supervisor: { code: 'ACTOR_RESTARTED' },
  });
  assert.deepEqual(away, {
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
  });
});

test('a validator that misses blocks, is paused or is unstaking degrades a node that stays ready', () => {
  const limits = { minimumStake: 100n, maxMissedBlocks: 500n, maxPauseBlocks: 50n, unstakingBlocks: 1_000n };
  const active = { stake: 120n, missedBlocks: 3n, pausedHeight: -1n, unstakingHeight: -1n, limits };
  assert.deepEqual(verdict({ validator: active }), { ready: true, degraded: false, reasons: [] });
  for (const [change, reason] of [
    [{ missedBlocks: 20n }, 'MISSED_BLOCKS 20 in a row: slashed and paused at 500'],
    [{ limits: { ...limits, maxMissedBlocks: 5n } }, 'MISSED_BLOCKS 3 in a row: slashed and paused at 5'],
    [{ pausedHeight: 7n }, 'PAUSED since height 7: unstaked after height 57'],
    [
      { unstakingHeight: 1_007n, stake: 99n },
      'UNSTAKING until height 1007: slashed to 99 uPOKT, below the minimum of 100',
    ],
    [{ unstakingHeight: 1_058n, pausedHeight: 7n }, 'UNSTAKING until height 1058: paused for more than 50 blocks'],
    [{ unstakingHeight: 1_057n, pausedHeight: 7n }, 'UNSTAKING until height 1057: requested by an unstake transaction'],
  ] as const) {
    const validator = { ...active, ...change };
    assert.deepEqual(verdict({ validator }), { ready: true, degraded: true, reasons: [`validator: ${reason}`] });
    assert.deepEqual(verdict({ validator, consensus: { code: 'ACTOR_RESTARTED' } }).reasons, [
      'consensus: ACTOR_RESTARTED',
    ]);
  }
});
