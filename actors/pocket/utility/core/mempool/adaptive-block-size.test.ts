import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { AdaptiveBlockSize } from './adaptive-block-size.ts';

test('the block size shrinks when blocks are slow, and grows again', () => {
  const room = new AdaptiveBlockSize();
  assert.equal(room.messages('transfers', 2_000), 2_000, 'nothing is known yet');
  room.note('transfers', 1_000, 2_000);
  assert.equal(room.messages('transfers', 2_000), 150);
  room.note('transfers', 3, 1_200);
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

/** Processes full blocks of whole batches. @returns their sizes */
function fill(room: AdaptiveBlockSize, blocks: number, timeOf: (size: number) => number, batch = 1) {
  return Array.from({ length: blocks }, () => {
    const size = batch * Math.floor(room.messages('transfers', 20_000) / batch);
    room.note('transfers', size, timeOf(size));
    return size;
  });
}

/** 5,800 transfers fit in the aim. */
const healthyMs = (size: number): number => 10 + size / 20;
const meanOf = (sizes: number[]): number => sizes.reduce((sum, size) => sum + size) / sizes.length;

test('the limit is normal within 50 blocks after any delay or overload, also with batches', async () => {
  const trouble = fc.tuple(fc.nat(60), fc.nat(3_000), fc.constantFrom(1, 2, 5, 30, 1_000));
  await fc.assert(
    fc.property(fc.array(trouble, { maxLength: 3 }), fc.constantFrom(1, 64), (troubles, batch) => {
      const room = new AdaptiveBlockSize();
      for (const [blocks, delayMs, factor] of troubles)
        fill(room, blocks, (size) => delayMs + factor * healthyMs(size), batch);
      for (const size of fill(room, 60, healthyMs, batch).slice(50)) assert.ok(Math.abs(size - 5_800) < 300, `${size}`);
    }),
  );
});

test('noise does not inflate the limit', () => {
  const random = seededRandom(1n);
  const sizes = fill(new AdaptiveBlockSize(), 1_000, (size) => healthyMs(size) * (0.5 + random.fraction()));
  assert.ok(meanOf(sizes) < 7_000, `${meanOf(sizes)}`);
});
