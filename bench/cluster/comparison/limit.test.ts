import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Row } from '../table.ts';
import { describeCeilings, findLimit, type Limit } from './limit.ts';

const NAMES = { measurement: 'saturated', system: 'new' };
const ROW: Row = {
  ...NAMES,
  block_interval_ms: 500,
  payments_per_s: 8_000,
  blocks_per_s: 1,
  pending: 24_000,
  generator_cores: 0.2,
  machine_busy: 0.5,
};

const CASES: readonly [string, Partial<Row>, Limit][] = [
  ['a busy machine', { machine_busy: 0.95 }, 'machine'],
  ['small blocks at their full rate on a busy machine', { blocks_per_s: 2, machine_busy: 0.95 }, 'machine'],
  [
    'full blocks at their full rate, even on a busy machine',
    { payments_per_s: 18_400, machine_busy: 0.95 },
    'block size',
  ],
  [
    'the same rate with a shorter interval',
    { payments_per_s: 18_400, machine_busy: 0.95, block_interval_ms: 50 },
    'machine',
  ],
  ['small blocks at their full rate with idle cores', { blocks_per_s: 1.9 }, 'block interval'],
  ['idle cores and few pending transfers', { pending: 8_000 }, 'pending'],
  ['idle cores in turns with different pending transfers', { pending: undefined }, 'pending'],
  ['idle cores although transfers wait', {}, 'node'],
  ['a busy generator, even on a busy machine', { generator_cores: 0.95, machine_busy: 1 }, 'load generator'],
];
for (const [name, figures, limit] of CASES) {
  test(`the limit of ${name} is: ${limit}`, () => assert.equal(findLimit({ ...ROW, ...figures }), limit));
}

test('readers measure a system only if they keep the machine busy, and their own thread is not', () => {
  const limitOf = (machine_busy: number, generator_cores: number) =>
    findLimit({ ...NAMES, reads_per_s: 10_000, machine_busy, generator_cores });
  assert.deepEqual(
    [limitOf(1, 0.4), limitOf(0.5, 0.4), limitOf(1, 1)],
    ['machine', 'load generator', 'load generator'],
  );
});

test('a row at a given rate has no limit', () => {
  assert.equal(findLimit({ ...NAMES, payments_per_s: 50, blocks_per_s: 2, machine_busy: 0.2 }), undefined);
});

test('the report names the system that met a ceiling, and the remedy', () => {
  const rows = (['machine', 'node', 'block size', undefined] as const).map((limit) => ({ ...NAMES, limit }));
  assert.match(describeCeilings(rows), /^- saturated, new: block size\. .*`--interval`\.\n$/);
});
