import assert from 'node:assert/strict';
import { test } from 'node:test';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { AMPLE_TRANSACTIONS, BATCH_DELAY_MS, Batcher, EARLY_GAP_MS } from './batcher.ts';

const LIST = joinByteList([new Uint8Array(100)]);

/** The times between the unfinished batches of a steady load, after the first second. */
function gapsMs(perMs: number): number[] {
  const batcher = new Batcher();
  const sentMs: number[] = [];
  for (let nowMs = 0; nowMs < 3_000; nowMs++) {
    for (let n = Math.floor(nowMs * perMs); n < Math.floor((nowMs + 1) * perMs); n++) {
      batcher.add(LIST, 0, LIST.length, nowMs);
    }
    if ((batcher.dueMs ?? Number.POSITIVE_INFINITY) <= nowMs && batcher.take() && nowMs >= 1_000) sentMs.push(nowMs);
  }
  return [...new Set(sentMs.slice(1).map((timeMs, at) => timeMs - sentMs[at]!))];
}

test('a trickle keeps its pace, and a batch that is ample leaves early', () => {
  assert.deepEqual(gapsMs(0.25), [BATCH_DELAY_MS]);
  assert.deepEqual(gapsMs(1), [AMPLE_TRANSACTIONS]);
});

test('early batches keep their distance under any load', () => {
  for (const perMs of [2, 10, 50, 1_000]) assert.deepEqual(gapsMs(perMs), [EARLY_GAP_MS], `${perMs} per ms`);
});
