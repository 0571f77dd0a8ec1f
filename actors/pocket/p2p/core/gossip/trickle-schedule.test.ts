import assert from 'node:assert/strict';
import { test } from 'node:test';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import { TrickleSchedule } from './trickle-schedule.ts';

const TRANSACTION = Uint8Array.of(1, 2, 3);
const OTHER_HASHES = new Uint8Array(64);

/** A schedule whose last block was proposed at time 0, and its parent `gapMs` earlier. */
function afterBlock(ageMs: number, hashes = OTHER_HASHES, intervalMs = 500, gapMs = intervalMs): TrickleSchedule {
  const schedule = new TrickleSchedule(intervalMs);
  schedule.onCommitted(hashes, ageMs, ageMs - gapMs);
  schedule.onCommitted(hashes, ageMs, ageMs);
  return schedule;
}

test('a trickle leaves once per block, shortly before the proposal', () => {
  const schedule = afterBlock(100);
  assert.deepEqual([schedule.holdMs(100), schedule.holdMs(400)], [330, 30]);
  schedule.onHeldBatchSent(joinByteList([TRANSACTION]));
  assert.equal(schedule.holdMs(530), 400);
  schedule.onCommitted(sha3_256(TRANSACTION), 100, 600);
  assert.equal(schedule.holdMs(600), 330);
});

test('nothing is held unless a proposal is due soon', () => {
  assert.equal(new TrickleSchedule(500).holdMs(0), null, 'after a restart');
  assert.equal(afterBlock(100, new Uint8Array()).holdMs(100), null, 'on an idle chain');
  assert.equal(afterBlock(100, OTHER_HASHES, 500, 60).holdMs(100), null, 'after an early block');
  assert.equal(afterBlock(100, OTHER_HASHES, 500, 1_000).holdMs(100), null, 'when the chain has saved an interval');
  assert.equal(afterBlock(100).holdMs(600), null, 'while the leader may be waiting for a transaction');
  assert.equal(afterBlock(750).holdMs(750), null, 'if blocks take longer than their interval');
  assert.equal(afterBlock(-50).holdMs(0), null, 'with a clock that is behind');
  assert.equal(afterBlock(100, OTHER_HASHES, 10_000).holdMs(100), null, 'with a long interval');
});

test('if held batches always miss their block, few blocks are affected', () => {
  const schedule = new TrickleSchedule(500);
  let held = 0;
  for (let nowMs = 0; nowMs < 100 * 500; nowMs += 500) {
    schedule.onCommitted(OTHER_HASHES, 100, nowMs);
    if (schedule.holdMs(nowMs) === null) continue;
    schedule.onHeldBatchSent(joinByteList([TRANSACTION]));
    held++;
  }
  assert.equal(held, 3);
});
