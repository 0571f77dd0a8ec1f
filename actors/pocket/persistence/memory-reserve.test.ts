import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryReserve } from './memory-reserve.ts';

test('the reserve follows the largest state so far, and covers both states of a restore', async () => {
  let [reserved, stateBytes] = [0, 100];
  const memory = new MemoryReserve((bytes) => {
    reserved = bytes;
  });
  assert.equal(reserved, 2 ** 33, 'the state that is being loaded may be the largest');
  memory.follow(300);
  memory.follow(stateBytes);
  assert.equal(reserved, 600);
  const restore = async (): Promise<void> => {
    assert.ok(reserved > 2 ** 33);
    stateBytes = 1_000;
  };
  await memory.whileRestoring(restore, () => stateBytes);
  assert.equal(reserved, 2_200);
});
