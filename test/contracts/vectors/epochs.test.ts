import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkFile } from './check-file.ts';
import { Tally } from './tally.ts';

test('epochs, leaders, delegations and tallies equal those of an independent model', () => {
  const tally = new Tally();
  checkFile(new URL('./protocol-5.json', import.meta.url), tally);
  assert.deepEqual(tally.failures, []);
  assert.deepEqual(
    [...tally.counts.keys()],
    ['file', 'leaders', 'delegated amounts', 'result codes', 'referendum address', 'steps of token holders'],
  );
});
