import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { ProcessTable, readProc } from '../support/processes.ts';
import { freeze, startTethered, stopTethered } from './process.ts';

const LINUX = { skip: process.platform !== 'linux' };

const stateOf = (pid: number): string => /^State:\s+(\w)/m.exec(readProc(`${pid}/status`))?.[1] ?? 'gone';

test('a frozen program and its child still shut down gracefully', LINUX, async (t) => {
  const program = startTethered(['sh', '-c', 'cat; exit 7'], join(temporaryDirectory(), 'log'));
  t.after(() => stopTethered(program));
  const child = await until('its child', () => new ProcessTable().descendants(program.pid)[0]);
  await until('the start of its child', () => readProc(`${child}/comm`) === 'cat\n');
  freeze([program]);
  await until('the freeze', () => stateOf(program.pid) === 'T' && stateOf(child) === 'T');
  await stopTethered(program);
  assert.equal(program.child.exitCode, 7);
});

test('a frozen program ends when the benchmark is killed', LINUX, async (t) => {
  const script = `
    import { freeze, startTethered } from '${new URL('./process.ts', import.meta.url)}';
    const program = startTethered(['cat'], process.argv[1]);
    freeze([program]);
    console.log('frozen ' + program.pid);`;
  const log = join(temporaryDirectory(), 'log');
  const benchmark = new RunningProcess([process.execPath, '--input-type=module', '-e', script, log]);
  t.after(() => benchmark.end());
  const pid = Number((await benchmark.waitForOutput(/frozen (\d+)\n/))[1]);
  await until('the freeze', () => stateOf(pid) === 'T');
  await benchmark.end('SIGKILL');
  await until('its end', () => ['gone', 'Z'].includes(stateOf(pid)));
});
