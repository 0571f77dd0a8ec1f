import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdaptiveBlockSize } from './adaptive-block-size.ts';

test('the block size shrinks when blocks are slow, and grows again', () => {
  const room = new AdaptiveBlockSize();
  assert.equal(room.messages('transfers', 2_000), 2_000, 'nothing is known yet');
  room.note('transfers', 1_000, 2_000);
  assert.equal(room.messages('transfers', 2_000), 150);
  room.note('transfers', 3, 60_000);
  assert.equal(room.messages('transfers', 2_000), 150, 'a few transactions tell nothing');
  room.note('transfers', 150, 60_000);
  assert.equal(room.messages('transfers', 2_000), 100, 'never fewer');
  for (let block = 0; block < 7; block++) room.note('transfers', 100, 10);
  assert.equal(room.messages('transfers', 2_000), 2_000);
});

test('the fixed cost of small blocks does not limit the blocks of a burst', () => {
  const room = new AdaptiveBlockSize();
  const execute = (transactions: number) => room.note('transfers', transactions, 60 + transactions / 20);
  execute(150);
  assert.equal(room.messages('transfers', 10_000), 10_000);
  for (let block = 0; block < 20; block++) execute(room.messages('transfers', 10_000));
  assert.equal(room.messages('transfers', 10_000), 4_800);
  execute(150);
  assert.equal(room.messages('transfers', 10_000), 4_800);
});

test('a block gets a quarter of the round, within limits', () => {
  const room = new AdaptiveBlockSize();
  room.note('transfers', 1_000, 1_000);
  const sizes = [100, 2_000, 3_000, 60_000].map((timeoutMs) => {
    room.setTimeout(timeoutMs);
    return room.messages('transfers', 10_000);
  });
  assert.deepEqual(sizes, [300, 500, 750, 1_000]);
});

test('a slow block of other messages does not shrink the blocks of transfers', () => {
  const room = new AdaptiveBlockSize();
  room.note('transfers', 4_000, 500);
  room.note('mixed', 1_000, 1_875);
  assert.deepEqual([room.messages('transfers', 10_000), room.messages('mixed', 10_000)], [2_400, 300]);
});

test('after a start, blocks grow in steps, so that cold code does not miss its round', () => {
  const room = new AdaptiveBlockSize();
  room.setTimeout(2_000);
  const sizes = Array.from({ length: 4 }, () => {
    const size = room.messages('transfers', 10_000);
    room.note('transfers', size, 1);
    return size;
  });
  assert.deepEqual(sizes, [1_000, 3_000, 9_000, 10_000]);
});
