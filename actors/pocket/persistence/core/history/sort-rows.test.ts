import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '../../../../../runtime/random.ts';
import { sortRows, sortRowsInSteps } from './sort-rows.ts';

test('sorting in steps gives the order of sorting at once, also for rows that share a prefix', () => {
  const random = seededRandom(1n);
  for (let count = 0; count < 70; count++) {
    const rows = new Uint8Array(random.bytes(8 * count)).map((byte, at) => (at % 8 < 4 ? byte & 1 : byte));
    const expected = sortRows(rows, 8);
    const steps = sortRowsInSteps(rows, 8, 4);
    let [step, pauses] = [steps.next(), 0];
    for (; !step.done; pauses++) step = steps.next();
    assert.deepEqual(step.value, expected);
    assert.ok(count <= 4 || pauses >= count / 4);
  }
});
