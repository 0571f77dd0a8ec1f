import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Holdings } from './churn-process.ts';

const PROGRAM = fileURLToPath(import.meta.resolve('./churn-process.ts'));
/** For optimized code. A link, or an entry of the roster, has more than a thousandth of this. */
const SLACK_BYTES = 1_000_000;

// A thread takes 0.1 s of CPU time to start. RUNS=25 makes a thousand of them.
for (const [kind, rounds] of [
  ['inline', 1_000],
  ['threads', 40 * Number(process.env.RUNS ?? 1)],
] as const) {
  it(`memory and descriptors are level after ${rounds} children were added and removed (${kind})`, async () => {
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--expose-gc', PROGRAM, kind, `${rounds}`]);
    const [before, after]: [Holdings, Holdings] = JSON.parse(stdout);
    assert.equal(stderr, '');
    assert.equal(after.descriptors, before.descriptors);
    assert.ok(after.mainBytes - before.mainBytes < SLACK_BYTES, stdout);
    assert.ok(after.peerBytes - before.peerBytes < SLACK_BYTES, stdout);
  });
}
