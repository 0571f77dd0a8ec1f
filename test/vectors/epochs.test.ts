import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { checkFile } from './check-file.ts';
import { Tally } from './tally.ts';

const file = process.env.PROTOCOL_5_VECTORS ?? '../shared/vectors/protocol-5.json';
const skip = existsSync(file) ? false : 'PROTOCOL_5_VECTORS names no file of vectors';

test('epochs, leaders, delegations and tallies equal those of an independent model', { skip }, () => {
  const tally = new Tally();
  checkFile(file, tally);
  assert.deepEqual(tally.failures, []);
  assert.deepEqual(
    [...tally.counts.keys()],
    ['file', 'leaders', 'delegated amounts', 'result codes', 'referendum address', 'steps of token holders'],
  );
});
