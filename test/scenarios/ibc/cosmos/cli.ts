import { BIN, outputOf } from '#test/support/command.ts';

/** A handshake on a busy machine. */
export const WAIT_LIMIT_MS = 180_000;

/** Runs a command that must succeed, and returns its JSON output. */
export async function cli<T = unknown>(...parameters: string[]): Promise<T> {
  return JSON.parse(await outputOf([process.execPath, BIN, ...parameters, '--json'], { timeout: WAIT_LIMIT_MS }));
}
