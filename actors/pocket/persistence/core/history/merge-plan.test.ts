import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergePauseMs } from './merge-plan.ts';

const level = (number: number, length: number) => Array(length).fill({ level: number, state: 'ready' });

test('a merge takes a tenth of the time, and more as any level falls behind', () => {
  const others = [...level(1, 15), ...Array(16).fill({ level: 2, state: 'dropped' })];
  const pauses = [1, 16, 20, 24, 500].map((count) => mergePauseMs([...others, ...level(2, count)], 10));
  assert.deepEqual(pauses, [90, 90, 45, 0, 0]);
  assert.equal(mergePauseMs(others, 60_000), 1_000);
});

test('nothing pauses while a mostly pruned segment waits to be rewritten', () => {
  const pruned = { ...level(3, 1)[0], id: 7n, written_from: 1n, first_height: 90n, last_height: 100n };
  assert.equal(mergePauseMs([pruned, ...level(1, 16)], 10), 0);
  assert.equal(mergePauseMs([pruned, { ...pruned, state: 'building', sources: '7' }], 10), 90);
});
