/**
 * Remembers the x coordinates of many more keys than signers.ts can hold. The square root is nearly all the cost of
 * decompression. Only a short tag identifies an entry, because a root is checked against the curve equation before use.
 */
import { copyLane, PAIR_BYTES } from './field';

/** Not a slot. */
export const NO_SLOT: u32 = 0xffffffff;

/** 16,384 sets of 8: room for 131,072 keys. The pages of unused slots take no memory. */
const SET_BITS: u64 = 14;
const WAYS: u32 = 8;
/** u16 each; 0 marks a free slot. */
const TAGS: usize = memory.data(262144, 16);
/** Two slots share a pair of field elements. */
const ROOTS: usize = memory.data(5242880, 16);

/** Chooses which slot of a full set is replaced. */
let replaced: u32 = 0;

/** The slot that probably has the root of the key with this hash, or NO_SLOT. */
export function find(hash: u64): u32 {
  return search(hash, tagOf(hash));
}

/** Assigns a slot to the key with this hash. */
export function claim(hash: u64): u32 {
  let slot = search(hash, 0);
  if (slot === NO_SLOT) slot = firstOfSet(hash) + (replaced++ % WAYS);
  store<u16>(TAGS + ((<usize>slot) << 1), <u16>tagOf(hash));
  return slot;
}

export function save(slot: u32, pair: usize, lane: usize): void {
  copyLane(ROOTS + <usize>(slot >> 1) * PAIR_BYTES, <usize>(slot & 1), pair, lane);
}

/** Copies a root into both lanes. */
export function restore(pair: usize, slot: u32): void {
  for (let lane: usize = 0; lane < 2; lane++) {
    copyLane(pair, lane, ROOTS + <usize>(slot >> 1) * PAIR_BYTES, <usize>(slot & 1));
  }
}

function search(hash: u64, tag: u32): u32 {
  const first = firstOfSet(hash);
  for (let slot = first; slot < first + WAYS; slot++) {
    if (<u32>load<u16>(TAGS + ((<usize>slot) << 1)) === tag) return slot;
  }
  return NO_SLOT;
}

function firstOfSet(hash: u64): u32 {
  return <u32>(hash >> (64 - SET_BITS)) * WAYS;
}

function tagOf(hash: u64): u32 {
  return (<u32>(hash >> 32) & 0xffff) | 1;
}
