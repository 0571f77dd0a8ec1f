import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sumOf } from '../verdict/step.ts';
import { decodeHistograms } from './histogram.ts';
import { mergeShards } from './merge.ts';
import { type Interval, type Run, runSchema } from './run.ts';
import { syntheticRun } from './testing/synthetic-run.ts';

function shard(index: number, changes: Partial<Run> = {}): Run {
  const run = syntheticRun({ seed: index, rates: [10 * (index + 1)], seconds: 7 });
  return { ...run, settings: { ...run.settings, shards: { indexes: [index], count: 3 } }, ...changes };
}

test('the requests of shards add up, also where their intervals differ, and their blocks do not', () => {
  const wide = shard(2);
  const shards = [shard(0), shard(1), { ...wide, interval_s: 2, intervals: wide.intervals.slice(0, 6) }];
  const { steps, intervals } = runSchema.parse(mergeShards('all', shards));
  const { rate, transactions, latency } = steps.at(-1)!;
  assert.deepEqual([rate, transactions.committed, decodeHistograms(latency).totalCount], [60, 420, 420]);
  for (const count of [(one: Interval) => one.committed, (one: Interval) => decodeHistograms(one.latency).totalCount])
    assert.equal(
      sumOf(intervals, count),
      sumOf(
        shards.flatMap((one) => one.intervals),
        count,
      ),
    );
  assert.deepEqual(
    intervals.map(({ blocks }) => blocks),
    [4, 4, 4, 4, 4, 4],
  );
});

test('only all shards of one run are merged', () => {
  const later = shard(2, { started_at: '2030-01-01T00:00:00.000Z' });
  for (const last of [[], [shard(1)], [later], [syntheticRun()]])
    assert.throws(() => mergeShards('all', [shard(0), shard(1), ...last]), { code: 'BENCH_SHARDS_DIFFER' });
});
