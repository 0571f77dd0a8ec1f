import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { parseOptions } from './options.ts';
import { planJobs } from './plan.ts';
import { formatSummary } from './report.ts';
import type { Scenario } from './scenario.ts';
import { hasPassed, type Machine, NOT_RUN, runJobs } from './schedule.ts';

/** `starts` has the tasks that were running after each start. */
async function run(rows: Record<string, Partial<Scenario>>, failing: string[] = [], maxStarts = Infinity) {
  const table = Object.entries(rows).map(([name, row]) => ({ name, summary: '', command: [], cpuSeconds: 1, ...row }));
  const jobs = planJobs(table, parseOptions([]));
  const running = new Set<string>();
  const starts: string[] = [];
  const machine: Machine = {
    findMissing: ({ scenario }) => (scenario.needs ?? []).flatMap((need) => need() ?? []),
    hasTime: () => starts.length < maxStarts,
    async run(task) {
      starts.push([...running.add(task.name)].join('+'));
      await setImmediate();
      running.delete(task.name);
      return { ...NOT_RUN, task, outcome: failing.includes(task.name) ? 'failed' : 'passed' };
    },
  };
  const results = await runJobs(jobs, machine);
  return { results, starts, summary: formatSummary(jobs, results, 0) };
}

test('every job runs once, in two lanes or alone, also after a failure', async () => {
  const { starts, results, summary } = await run({ x: { isAlone: true }, a: {}, b: {}, c: {}, y: { isAlone: true } }, [
    'a',
  ]);
  assert.deepEqual(starts, ['a', 'a+b', 'b+c', 'x', 'y']);
  assert.ok(!hasPassed(results, false));
  assert.match(summary, /FAILED. Repeat it with: npm run test:e2e -- a\n4 passed, 1 failed, 0 skipped$/);
});

test('a job runs alone only in the size that has a release which ignores reserved ports', async () => {
  const old = [{ commit: 'old', ignoresReservedPorts: true } as const];
  const { starts } = await run({ x: { short: old }, a: { full: old }, b: {} });
  assert.deepEqual(starts, ['a', 'a+b', 'a+b+prepare-old', 'x']);
});

test('a preparation runs once before its jobs, which fail with it', async () => {
  const prepare = [{ name: 'build', command: [] }];
  assert.deepEqual((await run({ a: { prepare }, b: { prepare } })).starts, ['build', 'a', 'a+b']);
  const { starts, summary } = await run({ a: { prepare }, b: { prepare }, c: {} }, ['build']);
  assert.deepEqual(starts, ['c', 'c+build']);
  assert.match(summary, /1 passed, 2 failed/);
});

test('preparations and background jobs have a lane of their own, and a job that is ready goes first', async () => {
  const prepare = [{ name: 'build', command: [] }];
  const { starts } = await run({ a: { prepare }, b: {}, c: {}, s: { isBackground: true }, x: { isAlone: true } });
  assert.deepEqual(starts.slice(0, 3), ['b', 'b+c', 'b+c+build']);
  assert.deepEqual(starts.slice(3), ['a', 'a+s', 'x']);
});

test('a job that lacks a program fails only a strict run', async () => {
  const { starts, results } = await run({ a: { needs: [() => 'helm'] } });
  assert.deepEqual([starts, hasPassed(results, false), hasPassed(results, true)], [[], true, false]);
});

test('after the deadline, only test files run, and the rest are named and fail a strict run', async () => {
  const { starts, results, summary } = await run(
    { a: {}, b: {}, files: { command: ['scripts/test.mjs'], isAlone: true } },
    [],
    1,
  );
  assert.deepEqual(starts, ['a', 'files']);
  assert.match(summary, /LEFT OUT. Repeat it with: npm run test:e2e -- b/);
  assert.deepEqual([hasPassed(results, false), hasPassed(results, true)], [true, false]);
});

test('a job without its public data is named, and passes a strict run', async () => {
  const { starts, results, summary } = await run({
    a: { data: { directory: '', skip: 'BLOCKS is not set' } },
    b: { data: { directory: 'blocks', skip: false } },
  });
  assert.deepEqual([starts, hasPassed(results, true)], [['b'], true]);
  assert.match(summary, /^a +no data .* BLOCKS is not set$/m);
});
