import assert from 'node:assert/strict';
import { test } from 'node:test';
import { syntheticRun } from '../record/testing/synthetic-run.ts';
import { compareEstimates, compareRuns } from './compare.ts';
import { estimateFigures } from './estimates.ts';

const runOf = (model: Parameters<typeof syntheticRun>[0]) => syntheticRun({ rates: [100], latencyMs: 20, ...model });

test('equal runs are seldom called different, and a real difference is found', () => {
  const equal = Array.from({ length: 12 }, (_, seed) => estimateFigures(runOf({ seed })));
  const pairs = equal.flatMap((one, at) => equal.slice(0, at).map((other) => compareEstimates(one, other)));
  const different = pairs.filter((figures) => figures.some(({ verdict }) => verdict !== 'noise'));
  assert.ok(different.length <= 0.05 * pairs.length, `${different.length} of ${pairs.length}`);
  const changed = estimateFigures(runOf({ seed: 99, latencyMs: 28, cpuMs: 0.7 }));
  for (const one of equal) {
    assert.deepEqual(
      compareEstimates(one, changed).map(({ verdict }) => verdict),
      ['noise', 'worse', 'worse', 'better'],
    );
  }
});

test('a short run, or a single stall, is not called noise', () => {
  const short = compareRuns(runOf({}), runOf({ seconds: 4 }));
  assert.deepEqual(short.differences, [{ name: 'Step length', first: '30 s', second: '4 s' }]);
  assert.match(short.sentence, /^There is too little data to compare committed rate/);
  const { figures } = compareRuns(runOf({}), runOf({ stall: { at_s: 11, seconds: 3 } }));
  assert.equal(figures.find(({ name }) => name === 'Latency p99')?.verdict, 'unknown');
});

test('two searches that end one step apart do not differ in their rate', () => {
  const search = (capacity: number) => runOf({ rates: [100, 110, 121, 500], seconds: 12, capacity });
  assert.equal(compareRuns(search(100), search(110)).figures[0]?.verdict, 'noise');
});
