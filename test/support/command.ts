import { type ExecFileOptions, execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';

/** The command that users run. */
export const BIN = fileURLToPath(new URL('../../bin/potoroo', import.meta.url));
/** The same command with all actors on its main thread. It is cheaper, but an actor cannot be killed or blocked alone. */
export const ONE_THREAD_BIN = bundledProgram('main');

const FIRST_POLL_MS = 10;
const MAX_POLL_MS = 100;
/** On a loaded two-core machine, five seconds of work can take tens of seconds. */
export const LIMIT_MS = 60_000;
/** A node waits 25 s for its database before it gives up. */
const COMMAND_LIMIT_MS = 45_000;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

/** The path of a program that scripts/build/one-thread.mjs bundles. */
export function bundledProgram(name: 'main' | 'restorer' | 'run-localnet' | 'stand-in-node'): string {
  return fileURLToPath(new URL(`../../dist/one-thread/${name}.js`, import.meta.url));
}

export type Poll<T> = () => T | false | undefined | Promise<T | false | undefined>;

/** Polls until the result is neither `undefined` nor `false`. */
export async function until<T>(what: string, poll: Poll<T>, limitMs = LIMIT_MS): Promise<T> {
  const end = performance.now() + limitMs;
  for (let polls = 0; ; polls++) {
    const found = await poll();
    if (found !== undefined && found !== false) return found;
    if (performance.now() > end) throw new Error(`not within ${limitMs} ms: ${what}`);
    await sleep(exponentialDelayMs(polls, FIRST_POLL_MS, MAX_POLL_MS));
  }
}

/**
 * Like `until`, but also retries a poll that throws. The last error is reported at the limit.
 * @param beforePoll may throw to give up
 */
export async function retryUntil<T>(what: string, poll: Poll<T>, limitMs = LIMIT_MS, beforePoll?: () => unknown) {
  let cause: unknown;
  const attempt = async () => {
    await beforePoll?.();
    try {
      cause = undefined;
      return await poll();
    } catch (error) {
      cause = error;
      return undefined;
    }
  };
  return until<T>(what, attempt, limitMs).catch((error: Error) => {
    throw cause === undefined ? error : new Error(`${error.message}\nthe last poll: ${cause}`, { cause });
  });
}

/** A `beforePoll` for `retryUntil`, for polls that would compete with the nodes for the CPU. */
export function pauseBetweenPolls(pauseMs: number): () => unknown {
  let polls = 0;
  return () => polls++ > 0 && sleep(pauseMs);
}

export interface Outcome {
  /** Null if a signal killed the program. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

type RunOptions = ExecFileOptions & { readonly input?: string | undefined };

/** Runs a program until it exits. */
export function runProgram([program, ...args]: readonly string[], { input, ...given }: RunOptions = {}) {
  const options = { maxBuffer: MAX_OUTPUT_BYTES, ...given, encoding: 'utf8' } as const;
  return new Promise<Outcome>((resolve) => {
    const child = execFile(program!, args, options, (_, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
    // A program that exits without reading its input is reported through its exit code.
    child.stdin?.on('error', () => undefined).end(input);
  });
}

/** Runs a program that must succeed, and returns its standard output. An error has all output in its message. */
export async function outputOf(command: readonly string[], options?: RunOptions): Promise<string> {
  const { code, stdout, stderr } = await runProgram(command, options);
  if (code !== 0) throw new Error(`${command.join(' ')} exited with ${code}:\n${stdout}${stderr}`);
  return stdout;
}

/** Runs `potoroo` until it exits. */
export function potoroo(...parameters: string[]): Promise<Outcome> {
  return potorooWithin(COMMAND_LIMIT_MS, parameters);
}

/** Like `potoroo`, with another time limit. */
export function potorooWithin(limitMs: number, parameters: readonly string[]): Promise<Outcome> {
  return runProgram([process.execPath, BIN, ...parameters], { timeout: limitMs });
}

/** Like `potoroo`, but throws if the command fails. */
export async function potorooOrThrow(...parameters: string[]): Promise<void> {
  await outputOf([process.execPath, BIN, ...parameters], { timeout: COMMAND_LIMIT_MS });
}

/** Runs a `potoroo` command that must succeed, and returns its JSON output. */
export async function potorooJson(...parameters: string[]) {
  return JSON.parse(await outputOf([process.execPath, BIN, ...parameters, '--json'], { timeout: COMMAND_LIMIT_MS }));
}
