import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { newFile } from './library.ts';
import type { Sample } from './programs/many-keys-process.ts';

const PROGRAM = fileURLToPath(import.meta.resolve('./programs/many-keys-process.ts'));
/** RUNS=50 makes a million. */
const KEYS = 20_000 * Number(process.env.RUNS ?? 1);
/** The keys are long, so that keeping them anywhere would exceed the slack several times. */
const KEY_LENGTH = 500;
const SLACK_BYTES = 2_000_000;

it(`memory is level while ${KEYS} keys are visited, of which a thousand are active`, async (t) => {
  const parameters = ['--expose-gc', PROGRAM, newFile(t), `${KEYS}`, `${KEY_LENGTH}`, '1'];
  const { stdout } = await promisify(execFile)(process.execPath, parameters);
  const samples = stdout
    .trim()
    .split('\n')
    .map((line): Sample => JSON.parse(line));
  for (const heap of ['mainBytes', 'threadBytes'] as const) {
    // A sample may include objects that are about to be evicted.
    const [early, late] = [samples.slice(1, 4), samples.slice(-3)].map((some) => some.map((sample) => sample[heap]));
    assert.ok(Math.min(...late!) - Math.max(...early!) < SLACK_BYTES, stdout);
  }
});
