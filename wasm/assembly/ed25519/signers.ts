/**
 * Numbers the distinct keys of a batch from 0, and caches their points, including invalid ones. The cache is four-way
 * set-associative with LRU eviction. Its hash has secret factors, so an attacker cannot target a set.
 */

import { decompressWithRoot } from './decompress';
import { copyPoint, POINT_BYTES, shift } from './point';
import { enqueue } from './queue';
import * as roots from './roots';
import { HALF_BITS } from './scalar';

/** -A of each key of the batch, cached. */
const POINTS: usize = memory.data(655360, 16);
/** u8 each: 1 if the key is a point. */
const VALID: usize = memory.data(4096, 16);
/** u32 each: the address of the key's slot, plus 1 if the slot does not hold its point yet. */
const KEY_SLOTS: usize = memory.data(16384, 16);

const WAYS: usize = 4;
/** 1024 sets: more keys than there are validators and busy applications. */
const SET_BITS: u64 = 10;
const SLOT_BYTES: usize = 384;
const SLOTS: usize = memory.data(1572864, 16);
/**
 * Offsets in a slot. The point is at 0. Then come the point times 2^127, the key, the time and batch of its last use
 * (u64), its number in that batch, whether it is valid, and the count of its single verifications (u32).
 */
const HIGH: usize = 160;
const KEY: usize = 320;
const USED: usize = 352;
const BATCH: usize = 360;
const NUMBER: usize = 368;
const IS_POINT: usize = 372;
const SINGLE_USES: usize = 376;

/**
 * The point times 2^127 is computed at a key's third single verification. It costs a third of a verification, and saves
 * as much in each later one.
 */
const HIGH_POINT_USES: u32 = 3;

/** The odd factors of the hash. */
const FACTORS: usize = memory.data(32, 16);
/** These counters have 64 bits, because 32 would wrap around within days. */
let clock: u64 = 0;
let batch: u64 = 0;
let count: u32 = 0;

export { FACTORS };

export function begin(): void {
  batch++;
  count = 0;
}

export function point(number: u32): usize {
  return POINTS + <usize>number * POINT_BYTES;
}

export function isValid(number: u32): bool {
  return load<u8>(VALID + <usize>number) === 1;
}

/** The number of a key in the batch. Its point is available once the queue is flushed. */
export function numberOf(key: usize): u32 {
  const set = SLOTS + <usize>(hash(key) >> (64 - SET_BITS)) * (WAYS * SLOT_BYTES);
  let oldest = set;
  clock++;
  for (let slot = set; slot < set + WAYS * SLOT_BYTES; slot += SLOT_BYTES) {
    const used = load<u64>(slot + USED);
    if (used > 0 && isEqual(slot + KEY, key)) return numberOfSlot(slot);
    if (used < load<u64>(oldest + USED)) oldest = slot;
  }
  for (let i: usize = 0; i < 32; i += 8) store<u64>(oldest + KEY + i, load<u64>(key + i));
  const number = newNumber(oldest);
  store<u32>(KEY_SLOTS + ((<usize>number) << 2), <u32>oldest + 1);
  store<u32>(oldest + SINGLE_USES, 0);
  decompress(key, number);
  return number;
}

/** Decompresses at once if the key's root is cached, and otherwise through the queue. */
function decompress(key: usize, number: u32): void {
  const slot = roots.find(hash(key));
  if (slot !== roots.NO_SLOT && decompressWithRoot(key, point(number), slot)) store<u8>(VALID + <usize>number, 1);
  else enqueue(key, point(number), VALID + <usize>number, slot === roots.NO_SLOT ? roots.claim(hash(key)) : slot);
}

/** The number of a key that is in the cache. */
function numberOfSlot(slot: usize): u32 {
  store<u64>(slot + USED, clock);
  if (load<u64>(slot + BATCH) === batch) return load<u32>(slot + NUMBER);
  const number = newNumber(slot);
  store<u32>(KEY_SLOTS + ((<usize>number) << 2), <u32>slot);
  store<u8>(VALID + <usize>number, <u8>load<u32>(slot + IS_POINT));
  copyPoint(point(number), slot);
  return number;
}

function newNumber(slot: usize): u32 {
  store<u64>(slot + USED, clock);
  store<u64>(slot + BATCH, batch);
  store<u32>(slot + NUMBER, count);
  return count++;
}

/** Caches the new points, except where a later key of the batch has taken the slot. */
export function keep(): void {
  for (let number: u32 = 0; number < count; number++) {
    const tagged = <usize>load<u32>(KEY_SLOTS + ((<usize>number) << 2));
    const slot = tagged - 1;
    if ((tagged & 1) === 0 || load<u32>(slot + NUMBER) !== number) continue;
    store<u32>(slot + IS_POINT, <u32>isValid(number));
    copyPoint(slot, point(number));
  }
}

/** -A times 2^127 as a cached point, or 0 if the key has had too few single verifications. */
export function highPoint(number: u32): usize {
  const slot = <usize>load<u32>(KEY_SLOTS + ((<usize>number) << 2)) & ~1;
  if (load<u64>(slot + BATCH) !== batch || load<u32>(slot + NUMBER) !== number) return 0;
  const times = load<u32>(slot + SINGLE_USES);
  if (times === HIGH_POINT_USES) return slot + HIGH;
  store<u32>(slot + SINGLE_USES, times + 1);
  if (times + 1 < HIGH_POINT_USES) return 0;
  shift(slot + HIGH, slot, HALF_BITS);
  return slot + HIGH;
}

function hash(key: usize): u64 {
  const low = load<u64>(key) * load<u64>(FACTORS) + load<u64>(key, 8) * load<u64>(FACTORS, 8);
  const high = load<u64>(key, 16) * load<u64>(FACTORS, 16) + load<u64>(key, 24) * load<u64>(FACTORS, 24);
  const mixed = low + high;
  return (mixed ^ (mixed >> 32)) * load<u64>(FACTORS);
}

function isEqual(a: usize, b: usize): bool {
  const low = (load<u64>(a) ^ load<u64>(b)) | (load<u64>(a, 8) ^ load<u64>(b, 8));
  return (low | (load<u64>(a, 16) ^ load<u64>(b, 16)) | (load<u64>(a, 24) ^ load<u64>(b, 24))) === 0;
}
