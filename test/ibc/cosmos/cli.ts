import assert from 'node:assert/strict';
import { potorooWithin } from '../../support/command.ts';

/** A handshake on a busy machine. */
export const WAIT_LIMIT_MS = 180_000;

/** Runs a command that must succeed, and returns its JSON output. */
export async function cli<T = unknown>(...parameters: string[]): Promise<T> {
  const { code, stdout, stderr } = await potorooWithin(WAIT_LIMIT_MS, [...parameters, '--json']);
  assert.ok(code === 0, `potoroo ${parameters.join(' ')} exited with ${code}:\n${stdout}${stderr}`);
  return JSON.parse(stdout) as T;
}
