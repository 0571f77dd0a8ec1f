import assert from 'node:assert/strict';
import { test } from 'node:test';
import { poolTurns } from './pool.ts';
import type { Turn } from './turns.ts';

const QUICK: Turn = {
  measurement: 'saturated',
  system: 'new',
  seconds: 10,
  height: 20,
  blocks_per_s: 2,
  payments_per_s: 5_000,
  cores: 2,
  cpu_ms_per_block: 1_000,
  generator_cores: 0,
  machine_busy: 1,
  largest_node_mb: 600,
  latency_ms: { p50: 100, p99: 200 },
  pause_s: 1,
  pending: 8_000,
  index_merges: 0,
  threads: { utility: 2 },
  validators: [],
};

test('a slow turn with a merge counts with its whole duration', () => {
  const slow = { seconds: 30, height: 80, payments_per_s: 1_000, largest_node_mb: 500, pause_s: 3, index_merges: 1 };
  assert.deepEqual(poolTurns([QUICK, { ...QUICK, ...slow, threads: { utility: 1, postgres: 1 } }]), {
    ...QUICK,
    seconds: 40,
    height: 80,
    payments_per_s: 2_000,
    cpu_us_per_payment: 1_000,
    pause_s: 3,
    index_merges: 1,
    threads: { utility: 1.25, postgres: 0.75 },
  });
});

test('turns with different pending transfers report none', () => {
  assert.equal(poolTurns([QUICK, { ...QUICK, pending: 24_000 }]).pending, undefined);
});

test('refusals add up by reason', () => {
  const refusals: Record<string, number>[] = [{ busy: 2 }, { busy: 3, full: 1 }, {}];
  const turns = refusals.map((refused) => ({ ...QUICK, refused }));
  assert.deepEqual(poolTurns(turns).refused, { busy: 5, full: 1 });
});

test('the percentiles of single payments come from the samples of all turns', () => {
  const { payment_ms, three_in_a_row_ms } = poolTurns([
    { ...QUICK, samples_ms: { single: [10, 20, 30, 40, 550], three: [100] } },
    { ...QUICK, samples_ms: { single: [50, 60, 70, 80, 90], three: [200] } },
  ]);
  assert.deepEqual([payment_ms, three_in_a_row_ms], [{ mean: 100, p50: 50, p90: 90 }, 150]);
});
