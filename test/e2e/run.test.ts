import assert from 'node:assert/strict';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setImmediate as tick } from 'node:timers/promises';
import { until } from '../support/command.ts';
import type { Job } from './plan.ts';
import { formatSummary } from './report.ts';
import { programs } from './requirements.ts';
import { findMissing, type RunOptions, runJob } from './run-job.ts';
import type { ProgramScenario } from './scenario.ts';
import { type Result, runJobs } from './schedule.ts';

/** It ends by itself, in case the test fails. */
const HANG = 'setTimeout(() => {}, 120_000)';

const directory = mkdtempSync(join(tmpdir(), 'potoroo-e2e-test-'));
const log = join(directory, 'log');
const output = openSync(log, 'a');
after(() => {
  closeSync(output);
  rmSync(directory, { recursive: true, force: true });
});

function jobOf(row: Partial<ProgramScenario>, job: Partial<Job> = {}): Job {
  const scenario: ProgramScenario = {
    name: 'a',
    summary: '',
    when: [],
    command: [],
    short: { seconds: 10, cpuSeconds: 20 },
    ...row,
  };
  return { scenario, size: scenario.short, limitSeconds: 60, isOptional: false, ...job };
}

async function runScript(script: string, job: Partial<Job> = {}, options: Partial<RunOptions> = {}): Promise<string> {
  const all = { secondsLeft: Infinity, output, interrupt: new AbortController().signal, ...options };
  const { outcome, reason } = await runJob(jobOf({ command: ['-e', script] }, job), all);
  return reason === undefined ? outcome : `${outcome}: ${reason}`;
}

test('the exit code decides, also for an optional scenario, and a required one ignores the budget', async () => {
  assert.equal(await runScript('0', {}, { secondsLeft: 0 }), 'passed');
  assert.equal(await runScript('process.exit(3)', { isOptional: true }, { secondsLeft: 50 }), 'failed: exit code 3');
  assert.equal(await runScript('process.kill(process.pid, 9)'), 'failed: killed by SIGKILL');
});

test('a hanging scenario fails at its limit, but is only left out at the end of the budget', async () => {
  assert.equal(await runScript(HANG, { limitSeconds: 0.1 }), 'failed: stopped at its limit of 0.1 s');
  const budgeted = await runScript(HANG, { isOptional: true }, { secondsLeft: 0.1 });
  assert.equal(budgeted, 'left out: stopped at the end of the budget');
});

test('an interrupt reaches the processes that a scenario has started', async () => {
  const child = `process.on('SIGINT', () => { console.log('stopped'); process.exit(); }); console.log('up'); ${HANG}`;
  const parent = `child_process.spawn(process.execPath, ['-e', ${JSON.stringify(child)}], { stdio: 'inherit' })`;
  const interrupt = new AbortController();
  const result = runScript(parent, {}, { interrupt: interrupt.signal });
  await until('the child', () => readFileSync(log, 'utf8').includes('up'));
  interrupt.abort('SIGINT');
  assert.equal(await result, 'left out: interrupted');
  await until('the end of the child', () => readFileSync(log, 'utf8').includes('stopped'));
});

test('missing programs and commits are named', () => {
  const short = { seconds: 1, cpuSeconds: 1, args: [{ commit: '0'.repeat(40) }] };
  assert.deepEqual(findMissing(jobOf({ needs: [programs('sh', 'no-such-program')], short })), [
    'no-such-program on PATH',
    `commit ${'0'.repeat(40)} in the Git history`,
  ]);
});

test('scenarios share the cores, and optional ones that do not fit are left out', async () => {
  const jobs = [
    jobOf({ name: 'light-1', short: { seconds: 10, cpuSeconds: 10 } }),
    jobOf({ name: 'light-2', short: { seconds: 10, cpuSeconds: 10 } }),
    jobOf({ name: 'heavy' }),
    jobOf({ name: 'long', short: { seconds: 25, cpuSeconds: 50 } }, { isOptional: true }),
    jobOf({ name: 'brief' }, { isOptional: true }),
  ];
  const events: string[] = [];
  let secondsLeft = 50;
  const run = async (job: Job): Promise<Result> => {
    events.push(`+${job.scenario.name}`);
    await tick();
    secondsLeft -= job.size.seconds;
    events.push(`-${job.scenario.name}`);
    return { job, outcome: 'passed', seconds: job.size.seconds };
  };
  const results = await runJobs(jobs, { cores: 2, secondsLeft: () => secondsLeft, run });
  assert.equal(events.join(' '), '+light-1 +light-2 -light-1 -light-2 +heavy -heavy +brief -brief');
  assert.match(formatSummary(results, 40), /npm run test:e2e -- long\n\n4 passed, 0 failed, 1 skipped$/);
});
