import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdaptiveBlockSize } from './adaptive-block-size.ts';

test('the block size shrinks when blocks are slow, and grows again', () => {
  const room = new AdaptiveBlockSize();
  assert.equal(room.transactions(2_000), 2_000, 'nothing is known yet');
  room.note(1_000, 2_000);
  assert.equal(room.transactions(2_000), 150);
  room.note(3, 60_000);
  assert.equal(room.transactions(2_000), 150, 'a few transactions tell nothing');
  room.note(150, 60_000);
  assert.equal(room.transactions(2_000), 100, 'never fewer');
  for (let block = 0; block < 7; block++) room.note(100, 10);
  assert.equal(room.transactions(2_000), 2_000);
});
