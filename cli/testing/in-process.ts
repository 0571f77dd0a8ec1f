/**
 * Runs `potoroo` in the test's process, which saves half a second for each command. A command that exits by itself,
 * or that must meet this process's locks, needs a real one: see test/support/command.ts.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { Readable } from 'node:stream';
import { mock } from 'node:test';
import { setTokenName } from '#api/text/amounts.ts';
import type { Outcome } from '#test/support/command.ts';
import { runProgram } from '../program.ts';
import { reportError } from '../terminal/terminal.ts';

interface RunOptions {
  readonly cwd?: string;
  readonly input?: string;
  /** Standard input and standard error are a terminal, so the command asks its questions. */
  readonly isTerminal?: boolean;
}

/** Tells a command's output from that of the test reporter, which writes to the same streams. */
const outputs = new AsyncLocalStorage<{ stdout: string; stderr: string }>();
/** Commands share the exit code and the working directory, so they run one at a time. */
let previous: Promise<unknown> = Promise.resolve();

export function runCommand(...parameters: string[]): Promise<Outcome> {
  return runCommandWith({}, parameters);
}

export function runCommandWith(options: RunOptions, parameters: readonly string[]): Promise<Outcome> {
  const outcome = previous.then(() => runAlone(options, parameters));
  previous = outcome.catch(() => undefined);
  return outcome;
}

async function runAlone(
  { cwd = '.', input = '', isTerminal = false }: RunOptions,
  parameters: readonly string[],
): Promise<Outcome> {
  const before = { cwd: process.cwd(), exitCode: process.exitCode, isTTY: process.stderr.isTTY };
  process.chdir(cwd);
  process.exitCode = undefined;
  process.stderr.isTTY = isTerminal;
  const stdin = Object.assign(Readable.from([Buffer.from(input)]), { isTTY: isTerminal });
  const mocks = [capture('stdout'), capture('stderr'), mock.getter(process, 'stdin', () => stdin)];
  const output = { stdout: '', stderr: '' };
  try {
    const code = await outputs.run(output, () => execute(parameters).catch(reportError));
    return { code, ...output };
  } finally {
    for (const mocked of mocks) mocked.mock.restore();
    setTokenName(undefined);
    process.exitCode = before.exitCode;
    process.stderr.isTTY = before.isTTY;
    process.chdir(before.cwd);
  }
}

async function execute(parameters: readonly string[]): Promise<number> {
  setTokenName(undefined);
  await runProgram(parameters);
  return Number(process.exitCode ?? 0);
}

function capture(name: 'stdout' | 'stderr') {
  const stream = process[name];
  const { write } = stream;
  return mock.method(stream, 'write', (...args: Parameters<typeof write>) => {
    const output = outputs.getStore();
    if (output === undefined) return write.apply(stream, args);
    output[name] += args[0];
    return true;
  });
}
