import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { parseOptions } from './options.ts';
import { type Job, planJobs } from './plan.ts';
import { formatSummary } from './report.ts';
import type { Scenario } from './scenario.ts';
import { SCENARIOS } from './scenarios.ts';
import { CAPACITY_PER_CORE, findFailures } from './schedule.ts';
import { type Conditions, simulate } from './testing/virtual-machine.ts';

/** A name, seconds, busy cores, and the names of preparations. */
type Row = readonly [string, number, number, ...string[]];

function jobsOf(rows: readonly Row[]): Job[] {
  const table = rows.map(([name, seconds, cores, ...steps]): Scenario => {
    const prepare = steps.map((step) => ({ name: step, command: [] }));
    return { name, summary: '', when: [], command: [], short: { seconds, cpuSeconds: seconds * cores }, prepare };
  });
  return planJobs(table, parseOptions([]), { changes: [], rotation: 0 });
}

async function play(rows: readonly Row[], conditions: Conditions = {}) {
  const { results, runs, seconds } = await simulate(jobsOf(rows), conditions);
  const failures = findFailures(results, conditions.isStrict ?? true);
  return {
    timeline: runs.map(({ task, start, end }) => `${task.name} ${Math.round(start)}-${Math.round(end)}`).join(', '),
    outcomes: Object.fromEntries(results.map(({ task, outcome }) => [task.name, outcome])),
    failures,
    summary: formatSummary(results, failures, seconds),
  };
}

const busy = (...names: string[]): Row[] => names.map((name) => [name, 100, 2]);

test('idle scenarios run beside busy ones, and busy ones run in turn', async () => {
  const { timeline } = await play([
    ['a', 100, 1.8],
    ['b', 100, 1.8],
    ['idle', 150, 0.2],
  ]);
  assert.equal(timeline, 'a 0-100, idle 0-150, b 100-200');
});

test('a later scenario fills a gap only if it does not delay an earlier one', async () => {
  const { timeline } = await play([
    ['a', 100, 1],
    ['busy', 50, 2],
    ['long', 200, 1],
    ['brief', 80, 1],
  ]);
  assert.equal(timeline, 'a 0-100, brief 0-80, busy 100-150, long 150-350');
});

test('a failed scenario is repeated alone, before the others, and is flaky if it then passes', async () => {
  const rows: Row[] = [
    ['a', 50, 1],
    ['b', 100, 1],
    ['c', 100, 1],
  ];
  const { timeline, failures, summary } = await play(rows, { faults: { a: ['fail'] } });
  assert.equal(timeline, 'a 0-50, b 0-100, a 100-150, c 150-250');
  assert.deepEqual(failures, []);
  assert.match(summary, /^FLAKY: a\n3 passed, 0 failed, 0 skipped$/m);
});

test('the run goes on after failures, hangs and skips, and lists them all', async () => {
  const faults = { a: ['fail', 'fail'], b: ['hang'], c: ['skip'], e: ['fail', 'hang'] } as const;
  const { outcomes, summary } = await play(busy('a', 'b', 'c', 'd', 'e', 'f'), { faults, lacking: ['d'] });
  assert.equal(outcomes.f, 'passed');
  assert.deepEqual(summary.split('\n').slice(-6), [
    'FAILED: d skipped: it needs a program',
    'FAILED: a failed: fail; repeat: fail',
    'FAILED: b hung: stopped at its limit',
    'FAILED: c skipped: skip',
    'FAILED: e failed: fail; repeat: stopped at its limit',
    '1 passed, 3 failed, 2 skipped',
  ]);
});

test('without --strict nothing is repeated, and only failures and hangs fail the run', async () => {
  const faults = { a: ['fail'], b: ['hang'] } as const;
  const conditions = { faults, lacking: ['c'], budgetSeconds: 700, isStrict: false };
  const { failures } = await play(busy('a', 'b', 'c', 'd', 'e'), conditions);
  assert.deepEqual(failures, ['a failed: fail', 'b hung: stopped at its limit']);
});

test('the run names what it had no time for, and fails if that is more than a quarter', async () => {
  const rows = busy('a', 'b', 'c', 'd');
  const cut = await play(rows, { budgetSeconds: 560, slowdown: 1.5 });
  assert.match(cut.timeline, /d 450-560$/);
  assert.match(cut.summary, /npm run test:e2e -- d$/m);
  assert.deepEqual(cut.failures, []);
  const { failures } = await play(rows, { budgetSeconds: 299 });
  assert.deepEqual(failures, ['2 of 4 scenarios were left out, which is more than a quarter']);
});

test('a long scenario does not take the time that the others need to keep the run within the quarter', async () => {
  const rows: Row[] = [['long', 300, 2], ...busy(...'abcdefg')];
  assert.match((await play(rows, { budgetSeconds: 750 })).timeline, /^a 0-100, .*, g 600-700$/);
  assert.match((await play(rows, { budgetSeconds: 3_000 })).timeline, /^long 0-300, a 300-400/);
});

test('a failure that cannot be repeated in time stays a failure', async () => {
  for (const budgetSeconds of [100, 150]) {
    const { failures } = await play(busy('a'), { faults: { a: ['fail'] }, budgetSeconds });
    assert.deepEqual(failures, ['a failed: fail; repeat: no time']);
  }
});

test('a preparation runs once, beside other scenarios, and outside the limits of its own', async () => {
  const rows: Row[] = [
    ['a', 10, 1, 'go'],
    ['b', 10, 1, 'go'],
    ['c', 100, 1],
  ];
  const { timeline } = await play(rows, { preparationSeconds: 1_000 });
  assert.equal(timeline, 'go 0-1000, c 0-100, a 1000-1010, b 1000-1010');
});

test('a preparation that fails twice or hangs fails only the scenarios that need it', async () => {
  const rows: Row[] = [
    ['a', 10, 1, 'go'],
    ['b', 10, 1, 'npm'],
    ['c', 10, 1, 'pip'],
  ];
  const { outcomes } = await play(rows, { faults: { go: ['fail', 'fail'], npm: ['fail'], pip: ['hang'] } });
  assert.deepEqual(outcomes, { go: 'failed', a: 'failed', npm: 'flaky', b: 'passed', pip: 'hung', c: 'failed' });
});

test('any run keeps to its budget and its cores, repeats alone, and accounts for every scenario', async () => {
  const row = fc.record({
    seconds: fc.integer({ min: 1, max: 400 }),
    percent: fc.integer({ min: 0, max: 100 }),
    steps: fc.subarray(['go', 'npm']),
    faults: fc.array(fc.constantFrom('fail', 'hang', 'skip'), { maxLength: 2 }),
  });
  const machine = fc.record({
    cores: fc.integer({ min: 1, max: 4 }),
    budgetSeconds: fc.integer({ min: 0, max: 4_000 }),
    slowdown: fc.constantFrom(0.5, 1, 1.5),
  });
  const property = fc.asyncProperty(fc.array(row, { maxLength: 12 }), machine, async (rows, conditions) => {
    const { cores, budgetSeconds } = conditions;
    const jobs = jobsOf(
      rows.map(({ seconds, percent, steps }, index) => [`${index}`, seconds, (cores * percent) / 100, ...steps]),
    );
    const faults = Object.fromEntries(rows.map((each, index) => [index, each.faults]));
    const { results, runs, seconds } = await simulate(jobs, { ...conditions, faults });
    assert.ok(seconds < budgetSeconds + 0.001);
    for (const [index, { task, start, end }] of runs.entries()) {
      const earlier = runs.slice(0, index);
      const active = runs.filter((other) => other.start <= start && start < other.end);
      const load = active.reduce((sum, other) => sum + (100 * other.task.cpuSeconds) / other.task.seconds, 0);
      assert.ok(load < CAPACITY_PER_CORE * cores + 1);
      if (earlier.some((other) => other.task === task)) {
        assert.ok(runs.every((other) => other.task === task || other.end <= start || other.start >= end));
      }
      for (const step of jobs.find((job) => job === task)?.preparations ?? []) {
        assert.ok(earlier.some((other) => other.task === step && other.end <= start));
      }
    }
    for (const job of jobs) {
      const { outcome } = results.find(({ task }) => task === job)!;
      const count = runs.filter(({ task }) => task === job).length;
      assert.ok(count <= (faults[job.name]![0] === 'fail' ? 2 : 1));
      if (outcome === 'passed' || outcome === 'flaky') assert.equal(count, faults[job.name]!.length + 1);
      else if (outcome !== 'left out') assert.notDeepEqual(faults[job.name], []);
    }
  });
  await fc.assert(property);
});

test('a machine that takes half as long again accepts a good commit, also with cold caches', async () => {
  // The phases before the scenarios take up to 15 of the 84 minutes there.
  const conditions = { slowdown: 1.5, budgetSeconds: 69 * 60, preparationSeconds: 80 };
  for (let rotation = 0; rotation < SCENARIOS.length; rotation++) {
    const { results } = await simulate(planJobs(SCENARIOS, parseOptions([]), { changes: [], rotation }), conditions);
    assert.deepEqual(findFailures(results, true), [], `rotation ${rotation}`);
  }
});
