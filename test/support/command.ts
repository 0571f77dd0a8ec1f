import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { exponentialDelayMs } from '../../runtime/backoff.ts';

/** The command that users run. */
export const BIN = fileURLToPath(new URL('../../../bin/potoroo', import.meta.url));

const FIRST_POLL_MS = 10;
const MAX_POLL_MS = 100;
/** On a loaded two-core machine, five seconds of work can take tens of seconds. */
const LIMIT_MS = 60_000;
/** A node waits 25 s for its database before it gives up. */
const COMMAND_LIMIT_MS = 45_000;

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

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `potoroo` until it exits. The code is null if a signal killed it. */
export function potoroo(...parameters: string[]): Promise<Outcome> {
  return potorooWithin(COMMAND_LIMIT_MS, parameters);
}

/** Like `potoroo`, with another time limit. */
export function potorooWithin(limitMs: number, parameters: readonly string[]): Promise<Outcome> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [BIN, ...parameters], { timeout: limitMs }, (_error, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
    child.stdin?.end();
  });
}

/** Like `potoroo`, but throws if the command fails. */
export async function potorooOrThrow(...parameters: string[]): Promise<void> {
  const { code, stderr } = await potoroo(...parameters);
  if (code !== 0) throw new Error(`potoroo ${parameters.join(' ')}: ${stderr}`);
}
