import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import { parseOptions } from './options.ts';
import { planJobs } from './plan.ts';
import { SAMPLE_MS } from './process-tree.ts';
import { findMissing, programs } from './requirements.ts';
import { type RunOptions, runTask } from './run-task.ts';

/** It ends by itself, in case the test fails. */
const HANG = 'setTimeout(() => {}, 120_000)';
const IGNORE_SIGTERM = "process.on('SIGTERM', () => {})";
const BURN_HALF_A_SECOND = 'while (process.cpuUsage().user + process.cpuUsage().system < 500_000);';
const ON_LINUX = { skip: process.platform !== 'linux' };

// Otherwise a script that uses node:test would report to this file's runner.
delete process.env.NODE_TEST_CONTEXT;

function start(script: string, options: Partial<RunOptions> = {}) {
  const log = join(temporaryDirectory(), 'log');
  const command = ['--test-reporter=spec', '-e', script];
  const task = { name: 'a', command };
  const exit = runTask(task, { timeoutSeconds: 60, log, interrupt: new AbortController().signal, ...options });
  return { exit, output: () => readFileSync(log, 'utf8') };
}

async function outcomeOf(script: string, options?: Partial<RunOptions>): Promise<string> {
  const { outcome, reason } = await start(script, options).exit;
  return reason === undefined ? outcome : `${outcome}: ${reason}`;
}

/** An expression that starts a script as a database is started: in its own session, and without the environment. */
const detach = (script: string): string =>
  `child_process.spawn(process.execPath, ['-e', ${JSON.stringify(script)}], { detached: true, env: {} })`;

const isAlive = (pid: number): boolean =>
  existsSync(`/proc/${pid}`) && !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');

describe('a task', { concurrency: true }, () => {
  it('passes or fails by its exit code', async () => {
    assert.equal(await outcomeOf('0'), 'passed');
    assert.equal(await outcomeOf('process.exit(3)'), 'failed: exit code 3');
    assert.equal(await outcomeOf('process.kill(process.pid, 9)'), 'failed: killed by SIGKILL');
  });

  it('is stopped at its timeout', async () => {
    assert.equal(await outcomeOf(HANG, { timeoutSeconds: 0.1 }), 'failed: timed out');
  });

  it('counts as skipped if a test or a suite lacks a program', async () => {
    const skipping = (kind: string, skip: string) =>
      outcomeOf(`require('node:test').${kind}('a', { skip: ${skip} }, () => {})`);
    assert.equal(await skipping('it', "'needs umoci'"), 'skipped: a test was skipped: needs umoci');
    assert.equal(await skipping('describe', "'Helm is missing'"), 'skipped: a test was skipped: Helm is missing');
    assert.equal(await skipping('it', 'true'), 'passed');
  });

  it('passes if a test lacks only public data', async () => {
    const script = `process.env = {};
      import('./test/support/public-data.ts').then(({ PUBLIC_DATA }) => {
        for (const { skip } of Object.values(PUBLIC_DATA)) require('node:test').it('a', { skip }, () => {});
      })`;
    const { exit, output } = start(script);
    assert.equal((await exit).outcome, 'passed');
    assert.match(output(), /IBC_FIXTURES is not set: .* from github.com/);
  });

  it('passes an interrupt on to its processes', async () => {
    const child = `process.on('SIGINT', () => { console.log('stopped'); process.exit(); }); console.log('up'); ${HANG}`;
    const parent = `process.on('SIGINT', () => {});
      child_process.spawn(process.execPath, ['-e', ${JSON.stringify(child)}], { stdio: 'inherit' })`;
    const interrupt = new AbortController();
    const { exit, output } = start(parent, { interrupt: interrupt.signal });
    await until('the child', () => output().includes('up'));
    interrupt.abort('SIGINT');
    assert.equal((await exit).reason, 'interrupted');
    assert.match(output(), /stopped/);
  });

  it('is killed if it ignores the signal to stop', async () => {
    const interrupt = new AbortController();
    const script = `${IGNORE_SIGTERM}; console.log('up'); setTimeout(() => console.log('survived'), 50_000)`;
    const { exit, output } = start(script, { interrupt: interrupt.signal, graceMs: 50 });
    await until('the script', () => output().includes('up'));
    interrupt.abort('SIGTERM');
    await exit;
    assert.equal(output(), 'up\n');
  });

  it('leaves no detached process behind, and ends no other', ON_LINUX, async (t) => {
    const bystander = spawn(process.execPath, ['-e', HANG]);
    t.after(() => bystander.kill());
    await once(bystander, 'spawn');
    const script = `const child = ${detach(`${IGNORE_SIGTERM}; console.log('up'); ${HANG}`)};
      child.stdout.once('data', () => { console.log(String(child.pid)); process.kill(process.pid, 9); })`;
    const { exit, output } = start(script, { graceMs: 50 });
    await exit;
    assert.match(output(), /^\d+\n$/);
    assert.deepEqual([Number(output()), bystander.pid!].map(isAlive), [false, true]);
  });

  it('is charged the CPU time of its killed and orphaned processes, and of no other', ON_LINUX, async () => {
    const busy = detach(`${BURN_HALF_A_SECOND}; console.log('done'); ${HANG}`);
    const script = `const killed = ${busy};
      killed.stdout.once('data', () => killed.kill(9));
      killed.once('exit', () => ${busy}.stdout.once('data', () => { console.log('done'); ${HANG} }))`;
    const interrupt = new AbortController();
    const [worker, idle] = [script, HANG].map((each) => start(each, { interrupt: interrupt.signal }));
    await until('the work', () => worker!.output().includes('done'));
    // The time of the first child is its parent's now, and is lost if the parent ends before a sample.
    await sleep(1.5 * SAMPLE_MS);
    interrupt.abort('SIGTERM');
    const { cpuSeconds } = await worker!.exit;
    assert.ok(cpuSeconds > 0.9 && cpuSeconds < 1.5, `${cpuSeconds} s`);
    assert.ok((await idle!.exit).cpuSeconds < 0.5);
  });
});

it('missing programs and commits are named', () => {
  const short = [{ commit: '0'.repeat(40) }];
  const row = { name: 'a', summary: '', cpuSeconds: 1, command: [], needs: [programs('sh', 'no-such-program')], short };
  const [job] = planJobs([row], parseOptions([]));
  assert.deepEqual(findMissing(job!), ['no-such-program on PATH', `commit ${'0'.repeat(40)} in the Git history`]);
});
