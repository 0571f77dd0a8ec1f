import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { formatProgress } from '../kit/progress.ts';
import type { Tally } from './batch.ts';
import { formatJson, formatSummary } from './report.ts';

const RUN = fileURLToPath(new URL('./run.ts', import.meta.url));
const one: Tally = {
  seeds: 1,
  steps: 20,
  blocks: 1,
  elapsedMs: 700,
  faults: {},
  traffic: { messages: 30, bytes: 12_000, nodeBlocks: 4 },
  failures: [{ seed: 7, invariant: 'lock', message: 'voted against its lock' }],
};

test('a count of one uses the singular', () => {
  assert.equal(formatSummary(one, 2).split('\n')[0], '1 seed, 20 steps, 1 block, 1 violation in 2.0 s');
  assert.equal(formatProgress({ ...one, seeds: 5 }, [1, 100], 2), '5 of 100 seeds, 2.5 seeds/s, 1 violation');
});

test('machine-readable output shows whether a broken rule was caught, and where', () => {
  const { caught } = JSON.parse(formatJson(one, 2, 'inverted-unlock'));
  assert.deepEqual(caught, { rules: 'inverted-unlock', seed: 7, invariant: 'lock' });
  assert.equal(JSON.parse(formatJson(one, 2, null)).caught, null);
  const stuck = { ...one, failures: [{ seed: 7, invariant: 'liveness' as const, message: '' }] };
  assert.equal(JSON.parse(formatJson(stuck, 2, 'inverted-unlock')).caught, null);
});

for (const jobs of ['1', '2']) {
  test(`progress is shown, and Ctrl-C reports what was completed (threads: ${jobs})`, {
    timeout: 60_000,
  }, async () => {
    const child = spawn(process.execPath, [RUN, '--seeds', '1..1000000', '--jobs', jobs, '--json']);
    let [stdout, stderr] = ['', ''];
    child.stdout.on('data', (chunk) => {
      stdout += chunk;
    });
    child.stderr.on('data', (chunk) => {
      stderr += chunk;
      if (/^[1-9]\d* of /m.test(stderr)) child.kill('SIGINT');
    });
    const [code] = await once(child, 'close');
    assert.match(stderr, /^[1-9]\d* of 1000000 seeds, [\d.]+ seeds\/s, 0 violations$/m);
    assert.equal(code, 130);
    const { seeds, violations } = JSON.parse(stdout);
    assert.ok(seeds > 0);
    assert.equal(violations, 0);
  });
}
