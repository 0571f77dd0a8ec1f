/**
 * Stages the entries of an update in batches: hashes keys and values, and creates a leaf with its digest for each
 * entry. The trie does not change until the update is committed.
 */
import { hashEqual, hashMixed } from '../sha256/batch';
import { endFourAt } from '../sha256/four';
import { hashPairs } from '../sha256/pairs';
import { blockBytesFor, hasRoom, newBlock, newLeaf } from './arena';
import { addChange, changesLeft, openChanges } from './changes';
import { LEAF } from './encode';
import {
  DELETES,
  HASH_BYTES,
  hashesPaths,
  hashesValues,
  INLINE_BYTES,
  leafDigest,
  leafPath,
  PATH_ROOM,
  pathBytes,
  setValueLength,
  sums,
  TOTALS_BYTES,
  valueSlot,
} from './layout';
import { hashSlots, padSlots, SLOT_BYTES } from './slots';

/** The maximum number of entries in a batch. */
export const BATCH_MAX: u32 = 1024;
/** For keys of different lengths: the address of each, followed by the end of the last. Likewise for values. */
export const KEY_OFFSETS: usize = memory.data(4100, 16);
export const VALUE_OFFSETS: usize = memory.data(4100, 16);
/** The u64 weight of each entry, and a flag that is 1 for a deletion. */
export const WEIGHTS: usize = memory.data(8192, 16);
export const DELETE_FLAGS: usize = memory.data(1024, 16);

const PATHS: usize = memory.data(32768, 16);
/** Digests of a batch. */
export const HASHES: usize = memory.data(32768, 16);
const SLOTS: usize = memory.data(512, 16);
const TARGETS: usize = memory.data(16, 16);
/** Leaves to be hashed, and their paths and hashed values: addresses, u32 each. */
const LEAVES: usize = memory.data(16, 16);
const PAIRS: usize = memory.data(32, 16);

/** The results of `stageBatch`. */
const TAKEN: i32 = 0;
const FULL: i32 = 1;

/** Length of the encoding of a leaf whose value is hashed. */
function leafLength(): usize {
  return 1 + pathBytes + HASH_BYTES + (sums ? TOTALS_BYTES : 0);
}

/** For an unhashed value: the bytes of the leaf's encoding before and after it. */
function leafHead(): usize {
  return 1 + pathBytes;
}

export function prepareStage(): void {
  padSlots(SLOTS, leafLength());
  for (let at: usize = 0; at < 32; at += 4) store<u32>(PAIRS + at, <u32>PATHS);
}

/** True if the leaves of an update of `count` entries fit, not counting long values. */
export function openStage(count: u32): bool {
  return openChanges(count) && hasRoom(count, 0, 0);
}

/**
 * Stages `count` entries. `keyBytes` and `valueBytes` are the fixed lengths of the keys and values, which are
 * concatenated at `keys` and `values`, or -1 to use the offsets. Unhashed values always use offsets, which point to
 * each leaf's encoding: the host leaves `leafHead` bytes free before the value, and in a sum trie 16 after it.
 * With `raw`, keys are already 32-byte paths, and values that would be hashed are already digests.
 */
export function stageBatch(
  count: u32,
  keys: usize,
  keyBytes: i32,
  values: usize,
  valueBytes: i32,
  deletes: bool,
  raw: bool,
): i32 {
  if (count > min<u32>(BATCH_MAX, changesLeft())) return FULL;
  if (!hasRoom(changesLeft(), 0, hashesValues ? 0 : blockBytes(count))) return FULL;
  const paths = raw ? keys : pathsOf(count, keys, keyBytes);
  if (hashesValues) {
    let hashes = HASHES;
    if (raw) hashes = values;
    else if (valueBytes < 0) hashMixed(0, VALUE_OFFSETS, count, HASHES);
    else hashEqual(values, count, valueBytes, valueBytes, HASHES);
    stageHashed(count, paths, hashes, deletes);
  } else {
    stageWhole(count, paths, deletes);
  }
  return TAKEN;
}

/** The address of the paths of a batch's keys. It is valid until the next batch. */
function pathsOf(count: u32, keys: usize, keyBytes: i32): usize {
  if (!hashesPaths) cutPaths(count, keys, keyBytes);
  else if (keyBytes < 0) hashMixed(0, KEY_OFFSETS, count, PATHS);
  else hashEqual(keys, count, keyBytes, keyBytes, PATHS);
  return PATHS;
}

/** Uses the first bytes of each key as its path, zero-padded. */
function cutPaths(count: u32, keys: usize, keyBytes: i32): void {
  for (let i: usize = 0; i < <usize>count; i++) {
    const key = keyBytes < 0 ? <usize>load<u32>(KEY_OFFSETS + (i << 2)) : keys + i * <usize>keyBytes;
    const path = PATHS + i * PATH_ROOM;
    memory.fill(path, 0, PATH_ROOM);
    memory.copy(path, key, pathBytes);
  }
}

/** The bytes of blocks that the values of a batch may need. */
function blockBytes(count: u32): u64 {
  let bytes: u64 = 0;
  for (let i: usize = 0; i < <usize>count; i++) {
    const length = wholeLength(i);
    if (length > INLINE_BYTES) bytes += blockBytesFor(length);
  }
  return bytes;
}

function wholeLength(i: usize): usize {
  const bytes: usize = load<u32>(VALUE_OFFSETS + (i << 2), 4) - load<u32>(VALUE_OFFSETS + (i << 2));
  return bytes - leafHead() - (sums ? TOTALS_BYTES : 0);
}

function isDelete(i: usize, deletes: bool): bool {
  return deletes && load<u8>(DELETE_FLAGS + i) !== 0;
}

/** Creates a leaf with this path, and adds it to the changes. */
function stageLeaf(path: usize): usize {
  const leaf = newLeaf();
  const target = leafPath(leaf);
  store<u64>(target, load<u64>(path));
  store<u64>(target, load<u64>(path, 8), 8);
  store<u64>(target, load<u64>(path, 16), 16);
  store<u64>(target, load<u64>(path, 24), 24);
  addChange(leaf);
  return leaf;
}

/** Writes the sum and count of a leaf after the hash in its digest. */
function setTotals(leaf: usize, i: usize): void {
  if (!sums) return;
  store<u64>(leafDigest(leaf), bswap<u64>(load<u64>(WEIGHTS + (i << 3))), 32);
  store<u64>(leafDigest(leaf), bswap<u64>(1), 40);
}

function stageHashed(count: u32, paths: usize, hashes: usize, deletes: bool): void {
  let lanes: usize = 0;
  for (let i: usize = 0; i < <usize>count; i++) {
    const leaf = stageLeaf(paths + i * PATH_ROOM);
    if (isDelete(i, deletes)) {
      setValueLength(leaf, DELETES);
      continue;
    }
    setValueLength(leaf, <u32>HASH_BYTES);
    setTotals(leaf, i);
    const value = valueSlot(leaf);
    const hash = hashes + i * HASH_BYTES;
    for (let at: usize = 0; at < HASH_BYTES; at += 8) store<u64>(value + at, load<u64>(hash + at));
    store<u32>(LEAVES + (lanes << 2), <u32>leaf);
    if (++lanes < 4) continue;
    hashLeaves(4);
    lanes = 0;
  }
  if (lanes > 0) hashLeaves(lanes);
}

/** The digests of the first `count` LEAVES. */
function hashLeaves(count: usize): void {
  const arePairs = ASC_FEATURE_SIMD && !sums && pathBytes === PATH_ROOM && count > 1;
  for (let i: usize = 0; i < count; i++) {
    const leaf = load<u32>(LEAVES + (i << 2));
    if (arePairs) {
      store<u32>(PAIRS + (i << 3), <u32>leafPath(leaf));
      store<u32>(PAIRS + (i << 3), <u32>valueSlot(leaf), 4);
    } else {
      writeSlot(SLOTS + i * SLOT_BYTES, leaf);
    }
    store<u32>(TARGETS + (i << 2), <u32>leafDigest(leaf));
  }
  if (!ASC_FEATURE_SIMD || !arePairs) {
    hashSlots(SLOTS, leafLength(), <u32>count, TARGETS);
    return;
  }
  // Unused lanes hash an earlier leaf again.
  hashPairs(LEAF, PAIRS);
  endFourAt(TARGETS, count);
}

function writeSlot(slot: usize, leaf: usize): void {
  const path = leafPath(leaf);
  const hash = slot + 1 + pathBytes;
  // The hash that follows overwrites the excess of a shorter path.
  for (let at: usize = 0; at < PATH_ROOM; at += 8) store<u64>(slot + 1 + at, load<u64>(path + at));
  for (let at: usize = 0; at < HASH_BYTES; at += 8) store<u64>(hash + at, load<u64>(valueSlot(leaf) + at));
  if (!sums) return;
  store<u64>(hash, load<u64>(leafDigest(leaf), 32), 32);
  store<u64>(hash, load<u64>(leafDigest(leaf), 40), 40);
}

/** Stages leaves with unhashed values. Each encoding is completed around its value and hashed in place. */
function stageWhole(count: u32, paths: usize, deletes: bool): void {
  for (let i: usize = 0; i < <usize>count; i++) {
    const encoding = load<u32>(VALUE_OFFSETS + (i << 2));
    store<u8>(encoding, LEAF);
    memory.copy(encoding + 1, paths + i * PATH_ROOM, pathBytes);
    if (!sums) continue;
    const totals = <usize>load<u32>(VALUE_OFFSETS + (i << 2), 4) - TOTALS_BYTES;
    store<u64>(totals, bswap<u64>(load<u64>(WEIGHTS + (i << 3))));
    store<u64>(totals, bswap<u64>(1), 8);
  }
  hashMixed(0, VALUE_OFFSETS, count, HASHES);
  for (let i: usize = 0; i < <usize>count; i++) {
    const leaf = stageLeaf(paths + i * PATH_ROOM);
    if (isDelete(i, deletes)) {
      setValueLength(leaf, DELETES);
      continue;
    }
    memory.copy(leafDigest(leaf), HASHES + i * HASH_BYTES, HASH_BYTES);
    setTotals(leaf, i);
    keepValue(leaf, <usize>load<u32>(VALUE_OFFSETS + (i << 2)) + leafHead(), wholeLength(i));
  }
}

function keepValue(leaf: usize, value: usize, length: usize): void {
  setValueLength(leaf, <u32>length);
  let target = valueSlot(leaf);
  if (length > INLINE_BYTES) {
    const block = newBlock(length);
    store<u32>(target, <u32>block);
    target = block;
  }
  memory.copy(target, value, length);
}

/** Hashes up to BATCH_MAX messages at KEY_OFFSETS into HASHES. */
export function hashMessages(count: u32): void {
  hashMixed(0, KEY_OFFSETS, count, HASHES);
}
