import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BodyPacer } from './body-pacer.ts';

test('large bodies that end together start in separate turns, and small ones do not wait', async () => {
  const pacer = new BodyPacer();
  let turn = 0;
  const count = (): void => void (++turn < 3 && setImmediate(count));
  setImmediate(count);
  const turns = [2 ** 20, 2 ** 20, 2 ** 20, 200].map(async (bytes) => {
    await pacer.wait(bytes);
    return turn;
  });
  assert.deepEqual(await Promise.all(turns), [0, 1, 2, 0]);
});
