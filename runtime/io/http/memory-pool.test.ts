import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryPool, Reservation } from './memory-pool.ts';

const MB = 2 ** 20;

/** Returns how many requests of this cost find room. */
function fill(pool: MemoryPool, bytes: number): number {
  for (let count = 0; ; count++) {
    try {
      new Reservation(pool).reserve(bytes);
    } catch {
      return count;
    }
  }
}

test('requests of each size leave room for smaller ones', () => {
  const pool = new MemoryPool(8 * MB);
  assert.deepEqual(
    [MB, MB / 4, MB / 128].map((bytes) => fill(pool, bytes)),
    [6, 4, 128],
  );
  assert.equal(pool.usedBytes, pool.maxBytes);
});

test('a request that costs more than the limit is served beside small ones, but not beside its like', () => {
  const pool = new MemoryPool(8 * MB);
  new Reservation(pool).reserve(MB);
  assert.equal(fill(pool, 100 * MB), 1);
});

test('a released reservation holds nothing, whatever it is asked for later', () => {
  const pool = new MemoryPool(8 * MB);
  const reservation = new Reservation(pool);
  reservation.reserve(MB);
  reservation.release();
  reservation.reserve(MB);
  reservation.release();
  assert.equal(pool.usedBytes, 0);
});
