/**
 * The changes of one update, sorted by path. Each is a u64: the first 32 bits of the path in the high half, and the
 * staged leaf in the low half. Those 32 bits decide nearly every comparison without reading the leaf.
 */
import { freeLeaf, giveRegion, takeRegion } from './arena';
import { leafPath } from './layout';
import { bitAt, firstDifference } from './path';

const CHANGE_BYTES: usize = 8;
/** Fewer changes than this use insertion sort, which is faster than two passes over 256 counters. */
const INSERTION_MAX: u32 = 48;
const COUNTS: usize = memory.data(1024, 16);
const PATH_WORDS: u32 = 8;

/** The first half holds the changes, and the second is scratch space for sorting. */
let region: usize = 0;
let regionBytes: usize = 0;
let capacity: u32 = 0;
let count: u32 = 0;

/** Allocates space for the changes of an update. Returns false if the arena is full. */
export function openChanges(most: u32): bool {
  count = 0;
  if (most <= capacity) return true;
  const bytes = <u64>most * CHANGE_BYTES * 2;
  if (bytes > 0xffff0000) return false;
  const larger = takeRegion(<usize>bytes);
  if (larger === 0) return false;
  giveRegion(region, regionBytes);
  region = larger;
  regionBytes = <usize>bytes;
  capacity = most;
  return true;
}

export function changesLeft(): u32 {
  return capacity - count;
}

export function changeCount(): u32 {
  return count;
}

export function addChange(leaf: usize): void {
  store<u64>(region + <usize>count * CHANGE_BYTES, entry(leaf, 0));
  count++;
}

/** Frees the staged leaves of an aborted update. */
export function dropChanges(): void {
  for (let i: u32 = 0; i < count; i++) freeLeaf(changedLeaf(i));
  count = 0;
}

/** Called after the merge has consumed the staged leaves. */
export function closeChanges(): void {
  count = 0;
}

function entry(leaf: usize, word: u32): u64 {
  return ((<u64>bswap<u32>(load<u32>(leafPath(leaf) + ((<usize>word) << 2)))) << 32) | <u64>leaf;
}

function change(i: u32): u64 {
  return load<u64>(region + <usize>i * CHANGE_BYTES);
}

function setChange(i: u32, value: u64): void {
  store<u64>(region + <usize>i * CHANGE_BYTES, value);
}

/** The staged leaf of a change. If its length is DELETES, only its path is meaningful. */
export function changedLeaf(i: u32): usize {
  return <usize>(<u32>change(i));
}

/** Sorts by path, unless already sorted. Of several changes to one path, only the last is kept. */
export function orderChanges(): void {
  if (!areSorted()) sort(0, count, 0);
  let kept: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const next = change(i);
    if (kept > 0 && changeDifference(kept - 1, i) === 256) {
      freeLeaf(changedLeaf(kept - 1));
      kept--;
    }
    setChange(kept++, next);
  }
  count = kept;
}

function areSorted(): bool {
  for (let i: u32 = 1; i < count; i++) if (isAbove(change(i - 1), change(i))) return false;
  return true;
}

/** A stable sort of changes whose paths are equal before word number `word`. */
function sort(from: u32, to: u32, word: u32): void {
  if (to - from < INSERTION_MAX) {
    insertionSort(from, to);
    return;
  }
  if (word > 0) for (let i = from; i < to; i++) setChange(i, entry(changedLeaf(i), word));
  for (let shift: u64 = 32; shift < 64; shift += 8) countingSort(from, to, shift);
  let first = from;
  for (let i = from + 1; i <= to; i++) {
    if (i < to && (change(i) ^ change(first)) >> 32 === 0) continue;
    if (i - first > 1 && word + 1 < PATH_WORDS) sort(first, i, word + 1);
    first = i;
  }
  if (word > 0) for (let i = from; i < to; i++) setChange(i, entry(changedLeaf(i), 0));
}

/** A stable sort by one byte of the high half, through the scratch space. */
function countingSort(from: u32, to: u32, shift: u64): void {
  memory.fill(COUNTS, 0, 1024);
  for (let i = from; i < to; i++) {
    const at = COUNTS + ((<usize>((change(i) >> shift) & 0xff)) << 2);
    store<u32>(at, load<u32>(at) + 1);
  }
  const target = region + (regionBytes >> 1);
  let begins = from;
  for (let at = COUNTS; at < COUNTS + 1024; at += 4) {
    const size = load<u32>(at);
    // All changes have the same byte.
    if (size === to - from) return;
    store<u32>(at, begins);
    begins += size;
  }
  for (let i = from; i < to; i++) {
    const value = change(i);
    const at = COUNTS + ((<usize>((value >> shift) & 0xff)) << 2);
    const position = load<u32>(at);
    store<u32>(at, position + 1);
    store<u64>(target + <usize>position * CHANGE_BYTES, value);
  }
  const bytes = <usize>(to - from) * CHANGE_BYTES;
  memory.copy(region + <usize>from * CHANGE_BYTES, target + <usize>from * CHANGE_BYTES, bytes);
}

function insertionSort(from: u32, to: u32): void {
  for (let i = from; i < to; i++) setChange(i, entry(changedLeaf(i), 0));
  for (let i = from + 1; i < to; i++) {
    const value = change(i);
    let position = i;
    while (position > from && isAbove(change(position - 1), value)) {
      setChange(position, change(position - 1));
      position--;
    }
    setChange(position, value);
  }
}

function isAbove(a: u64, b: u64): bool {
  if ((a ^ b) >> 32 !== 0) return a > b;
  const first = leafPath(<usize>(<u32>a));
  const second = leafPath(<usize>(<u32>b));
  const bit = firstDifference(first, second);
  return bit < 256 && bitAt(first, bit) === 1;
}

/** The first bit in which the paths of two changes differ, or 256. */
export function changeDifference(i: u32, j: u32): u32 {
  const difference = <u32>((change(i) ^ change(j)) >> 32);
  if (difference !== 0) return <u32>clz<u32>(difference);
  return firstDifference(leafPath(changedLeaf(i)), leafPath(changedLeaf(j)));
}

/** The first bit in which the path of a change differs from another, or 256. */
export function differenceFrom(i: u32, path: usize): u32 {
  const difference = <u32>(change(i) >> 32) ^ bswap<u32>(load<u32>(path));
  if (difference !== 0) return <u32>clz<u32>(difference);
  return firstDifference(leafPath(changedLeaf(i)), path);
}

/** The first change in [from, to) whose bit is set. Their paths are equal before that bit. */
export function firstWithBit(bit: u32, from: u32, to: u32): u32 {
  while (from < to) {
    const middle = (from + to) >> 1;
    if (changeBit(middle, bit) === 0) from = middle + 1;
    else to = middle;
  }
  return from;
}

/** A bit of the path of a change. */
export function changeBit(i: u32, bit: u32): u32 {
  if (bit < 32) return <u32>(change(i) >> (63 - <u64>bit)) & 1;
  return bitAt(leafPath(changedLeaf(i)), bit);
}
