import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseDuration } from './duration.ts';

it('the length of a ban needs a unit, and is positive and bounded', () => {
  assert.deepEqual(['90s', '1h30m', ' 7D '].map(parseDuration), [90_000, 5_400_000, 604_800_000]);
  for (const text of ['', '24', '0s', '-1h', '1.5h', '500ms', '3651d', `${'9'.repeat(30)}d`]) {
    assert.throws(() => parseDuration(text), /from 1s to 3650d/, text);
  }
});
