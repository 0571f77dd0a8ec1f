/**
 * The allocator for nodes. Memory grows from the end of the static data up to a limit that the host sets. It is divided
 * into chunks that each hold records of one size. A freed record is reused for a record of the same kind.
 */
import { popFree, pushFree } from './free-list';
import {
  branchBytes,
  DELETES,
  INLINE_BYTES,
  isLeaf,
  leafBytes,
  leafOf,
  left,
  next,
  referencesOf,
  right,
  setNext,
  valueLength,
  valueSlot,
} from './layout';

const PAGE_BYTES: usize = 65536;
const CHUNK_BYTES: usize = 65536;
/**
 * Memory doubles, by at most 32 MiB. V8 counts the whole memory as newly allocated after each step, and collects the
 * thread's heap. Unwritten pages cost nothing.
 */
const GROWTH_PAGES: u32 = 512;

/** The first unused byte. */
let top: usize = 0;
/** `top` never exceeds this address. */
let limit: usize = 0;
/** A list of free chunks, linked through their first words. */
let freeChunks: usize = 0;
let freeChunkCount: u32 = 0;

const FREE_LEAVES: usize = memory.data(4, 4);
let freeLeafCount: u32 = 0;
let leafCursor: usize = 0;
let leafEnd: usize = 0;

const FREE_BRANCHES: usize = memory.data(4, 4);
let freeBranchCount: u32 = 0;
let branchCursor: usize = 0;
let branchEnd: usize = 0;

/**
 * Long values are stored in blocks, with a free list for each size. There are four sizes for each power of two, so a
 * block above 64 bytes wastes at most a fifth. Blocks are never split or merged, so an unused size keeps its blocks.
 */
const freeBlocks: usize = memory.data(512, 16);
/** Larger blocks do not come from chunks. */
const CHUNKED_BLOCK_BYTES: usize = 4096;
let blockCursor: usize = 0;
let blockEnd: usize = 0;

export let leaves: u32 = 0;
export let branches: u32 = 0;

/** All memory above the static data is free. `limitBytes` counts the static data too. */
export function resetArena(limitBytes: usize): void {
  top = (__heap_base + 63) & ~63;
  limit = limitBytes;
}

/** The high-water mark of memory use. */
export function usedBytes(): usize {
  return top;
}

/** True if `bytes` more can be allocated at the top. */
function fits(bytes: u64): bool {
  return <u64>top + bytes <= <u64>limit;
}

/** Allocates at the top. The caller has checked the limit. Traps if the machine is out of memory. */
function takeTop(bytes: usize): usize {
  const at = top;
  top += (bytes + 63) & ~63;
  const pages = <u32>((<u64>top + PAGE_BYTES - 1) / PAGE_BYTES);
  const present = <u32>memory.size();
  if (pages > present) {
    const atMost = max<u32>(pages, <u32>(limit / PAGE_BYTES));
    const wanted = min<u32>(max<u32>(pages, present + min<u32>(present, GROWTH_PAGES)), atMost);
    if (memory.grow(wanted - present) < 0) unreachable();
  }
  return at;
}

/** Allocates a region outside the chunks. Returns 0 if it does not fit. */
export function takeRegion(bytes: usize): usize {
  return fits(<u64>bytes + 64) ? takeTop(bytes) : 0;
}

/** Turns a region that is no longer needed into free chunks. */
export function giveRegion(at: usize, bytes: usize): void {
  for (let left = bytes; left >= CHUNK_BYTES; left -= CHUNK_BYTES) {
    store<u32>(at, <u32>freeChunks);
    freeChunks = at;
    freeChunkCount++;
    at += CHUNK_BYTES;
  }
}

function takeChunk(): usize {
  if (freeChunks === 0) return takeTop(CHUNK_BYTES);
  const chunk = freeChunks;
  freeChunks = load<u32>(chunk);
  freeChunkCount--;
  return chunk;
}

/** The number of new chunks that `count` more records need. */
function chunksFor(count: u64, free: u32, cursor: usize, end: usize, bytes: usize): u64 {
  const present = <u64>free + <u64>((end - cursor) / bytes);
  if (count <= present) return 0;
  const each = <u64>(CHUNK_BYTES / bytes);
  return (count - present + each - 1) / each;
}

/** True if these leaves, branches and bytes of blocks can be allocated within the limit. */
export function hasRoom(leafCount: u64, branchCount: u64, blockBytes: u64): bool {
  let chunks = chunksFor(leafCount, freeLeafCount, leafCursor, leafEnd, leafBytes);
  chunks += chunksFor(branchCount, freeBranchCount, branchCursor, branchEnd, branchBytes);
  // The end of a chunk may be too small for the next block.
  if (blockBytes > 0) chunks += 1 + (blockBytes + blockBytes / 8) / CHUNK_BYTES + 1;
  return fits((chunks > <u64>freeChunkCount ? chunks - <u64>freeChunkCount : 0) * CHUNK_BYTES);
}

export function newLeaf(): usize {
  leaves++;
  let leaf: usize;
  if (freeLeafCount > 0) {
    leaf = popFree(FREE_LEAVES);
    freeLeafCount--;
  } else {
    if (leafCursor + leafBytes > leafEnd) {
      leafCursor = takeChunk();
      leafEnd = leafCursor + CHUNK_BYTES;
    }
    leaf = leafCursor;
    leafCursor += leafBytes;
  }
  store<u32>(leaf, 1);
  return leaf;
}

/** Frees an unreferenced leaf. A leaf that marks a deletion has no value. */
export function freeLeaf(leaf: usize): void {
  const length = valueLength(leaf);
  if (length > <u32>INLINE_BYTES && length !== DELETES) freeBlock(load<u32>(valueSlot(leaf)), length);
  pushFree(FREE_LEAVES, leaf);
  freeLeafCount++;
  leaves--;
}

export function newBranch(): usize {
  branches++;
  let branch: usize;
  if (freeBranchCount > 0) {
    branch = popFree(FREE_BRANCHES);
    freeBranchCount--;
  } else {
    if (branchCursor + branchBytes > branchEnd) {
      branchCursor = takeChunk();
      branchEnd = branchCursor + CHUNK_BYTES;
    }
    branch = branchCursor;
    branchCursor += branchBytes;
  }
  store<u32>(branch, 1);
  return branch;
}

export function freeBranch(branch: usize): void {
  pushFree(FREE_BRANCHES, branch);
  freeBranchCount++;
  branches--;
}

/** Branches are freed in groups, so that the cache misses on their children overlap. */
const FREED_TOGETHER: usize = 32;
const FREED: usize = memory.data(128, 16);
/** A list of unreferenced branches that still hold references to their children. */
let unowned: usize = 0;
/** Stops the compiler from removing the loads that prefetch children. */
let _fetched: u32 = 0;

/** Drops one reference to a node, and recursively frees the nodes that become unreferenced. */
export function release(node: usize): void {
  disown(node);
  while (unowned !== 0) {
    let count: usize = 0;
    for (; count < FREED_TOGETHER && unowned !== 0; count++) {
      store<u32>(FREED + (count << 2), <u32>unowned);
      _fetched ^= referencesOf(left(unowned)) ^ referencesOf(right(unowned));
      unowned = next(unowned);
    }
    for (let i: usize = 0; i < count; i++) {
      const branch = <usize>load<u32>(FREED + (i << 2));
      disown(left(branch));
      disown(right(branch));
      freeBranch(branch);
    }
  }
}

function disown(node: usize): void {
  const record = node & ~1;
  const references = load<u32>(record) - 1;
  store<u32>(record, references);
  if (references !== 0) return;
  if (isLeaf(node)) {
    freeLeaf(leafOf(node));
    return;
  }
  setNext(node, unowned);
  unowned = node;
}

/** The index of a block size. There are four for each power of two, starting at 64 bytes. */
function sizeClass(bytes: usize): usize {
  if (bytes <= 64) return 0;
  const power: usize = 31 - clz<usize>(bytes - 1);
  return ((power - 6) << 2) + (((bytes - 1) >> (power - 2)) & 3) + <usize>1;
}

/** The size of the block that holds `bytes`. */
export function blockBytesFor(bytes: usize): usize {
  if (bytes <= 64) return 64;
  const step: usize = 1 << (29 - clz<usize>(bytes - 1));
  return (bytes + step - 1) & ~(step - 1);
}

export function newBlock(length: usize): usize {
  const list = freeBlocks + (sizeClass(length) << 2);
  const free = load<u32>(list);
  if (free !== 0) {
    store<u32>(list, load<u32>(free));
    return free;
  }
  const bytes = blockBytesFor(length);
  if (bytes > CHUNKED_BLOCK_BYTES) return takeTop(bytes);
  if (blockCursor + bytes > blockEnd) {
    blockCursor = takeChunk();
    blockEnd = blockCursor + CHUNK_BYTES;
  }
  const block = blockCursor;
  blockCursor += bytes;
  return block;
}

function freeBlock(block: usize, length: usize): void {
  const list = freeBlocks + (sizeClass(length) << 2);
  store<u32>(block, load<u32>(list));
  store<u32>(list, <u32>block);
}
