import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MAX_SERVED_BYTES } from '../sync-response.ts';
import { type Slot, SyncSlots } from './slots.ts';

function enqueue(slots: SyncSlots, count: number, isValidator: boolean): { all: Slot[]; started: number[] } {
  const started: number[] = [];
  const all = Array.from({ length: count }, (_, index) => slots.enqueue(isValidator, () => started.push(index)));
  return { all, started };
}

describe('sync slots', () => {
  it('admit waiting requests in order, and skip one that has left', () => {
    const slots = new SyncSlots();
    const { all, started } = enqueue(slots, 7, false);
    assert.deepEqual(started, [0, 1, 2, 3]);
    slots.release(all[4]!);
    slots.onRead(all[0]!, 1_000);
    assert.deepEqual(started, [0, 1, 2, 3, 5]);
    slots.release(all[0]!);
    assert.equal(started.length, 5, 'a slot is freed once');
  });

  it('keep room for validators, however many others wait', () => {
    const slots = new SyncSlots();
    enqueue(slots, 100, false);
    assert.equal(enqueue(slots, 8, true).started.length, 4);
  });

  it('limit the bytes of the responses that are being sent', () => {
    const slots = new SyncSlots();
    const { all, started } = enqueue(slots, 32, false);
    for (const index of started) slots.onRead(all[index]!, MAX_SERVED_BYTES);
    // Eight responses fill the budget, and three more reads had begun by then.
    assert.equal(started.length, 11);
    assert.equal(enqueue(slots, 1, true).started.length, 1);
    for (const slot of all.slice(0, 4)) slots.release(slot);
    assert.equal(started.length, 15);
  });
});
