import assert from 'node:assert/strict';
import { test } from 'node:test';
import { medianRows } from './median.ts';
import { formatValidators } from './table.ts';

test('each figure is the median of the runs of its own system', () => {
  const run = (system: string, cores: number, p50: number) => ({
    measurement: 'light',
    system,
    cores,
    latency: { p50 },
  });
  const runs = [run('a', 3, 10), run('b', 7, 7), run('a', 1, 20), run('a', 2, 90)];
  assert.deepEqual(medianRows(runs), [run('a', 2, 20), run('b', 7, 7)]);
});

test('a build is compared with the first one by the mean of its validators', () => {
  const one = (name: string, cores: number) => ({
    name,
    cores,
    memory_mb: 100,
    peak_mb: 100,
    threads: { 'helper 1': cores / 2, 'helper 2': cores / 2 },
  });
  const text = formatValidators([one('old', 0.1), one('new', 0.1), one('old', 0.3), one('new', 0.2)]);
  assert.match(text, /\| helper \| 100\.0 \| 100\.0 \| 300\.0 \| 200\.0 \| -25\.0 % \|/);
});
