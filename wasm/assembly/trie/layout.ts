/**
 * The memory layout of nodes. A reference is the address of a record, plus 1 for a leaf, so its kind is known without a
 * load. The empty subtree is 0.
 *
 * Leaf: 0 reference count u32 · 4 value length u32 · 8 path (32 bytes, zero-padded) · 40 digest · then the value. A
 * hashed value or one of up to 32 bytes is inline. For a longer one, the leaf holds the address of a block.
 * Branch: 0 reference count u32 · 4 left u32 · 8 right u32 · 12 next in its list u32 · 16 start u8 · 17 bit u8 · 18
 * dirty u8 · 20 the 32 path bits from `start` u32 · 32 digest. Without sums it is 64 bytes, one cache line.
 *
 * A branch splits at bit `bit`. Its one-child levels, `start` to `bit - 1`, have no records and only affect its digest.
 */
export const HASH_BYTES: usize = 32;
/** In a sum trie, each digest is a hash followed by the sum and the count, as big-endian u64. */
export const TOTALS_BYTES: usize = 16;
/** A path is stored in 32 bytes and a depth in one, so the deepest level is 255. */
export const PATH_ROOM: usize = 32;
export const LEVELS: u32 = 256;
/** Values up to the size of a hash are stored in the leaf itself. */
export const INLINE_BYTES: usize = 32;
/** A value length that marks a staged leaf as a deletion of its path. */
export const DELETES: u32 = 0xffffffff;

/** The settings of all tries in this instance. */
export let sums: bool = false;
export let hashesValues: bool = true;
export let hashesPaths: bool = true;
export let pathBytes: usize = 32;

export let digestBytes: usize = 32;
export let leafBytes: usize = 104;
export let branchBytes: usize = 64;
let leafValue: usize = 72;

export function setLayout(sum: bool, values: bool, paths: bool, bytes: usize): void {
  sums = sum;
  hashesValues = values;
  hashesPaths = paths;
  pathBytes = bytes;
  digestBytes = sum ? HASH_BYTES + TOTALS_BYTES : HASH_BYTES;
  leafValue = 40 + digestBytes;
  leafBytes = leafValue + INLINE_BYTES;
  branchBytes = 32 + digestBytes;
}

export function isLeaf(node: usize): bool {
  return (node & 1) !== 0;
}

/** The address of the record that a leaf reference points to. */
export function leafOf(node: usize): usize {
  return node - 1;
}

export function referencesOf(node: usize): u32 {
  return load<u32>(node & ~1);
}

/** Adds a reference to a node. */
export function retain(node: usize): void {
  const record = node & ~1;
  store<u32>(record, load<u32>(record) + 1);
}

/** Drops a reference that is not the last. */
export function forget(node: usize): void {
  const record = node & ~1;
  store<u32>(record, load<u32>(record) - 1);
}

export function digestOf(node: usize): usize {
  return isLeaf(node) ? node + 39 : node + 32;
}

export function leafPath(leaf: usize): usize {
  return leaf + 8;
}

export function leafDigest(leaf: usize): usize {
  return leaf + 40;
}

export function valueLength(leaf: usize): u32 {
  return load<u32>(leaf, 4);
}

export function setValueLength(leaf: usize, length: u32): void {
  store<u32>(leaf, length, 4);
}

/** The field of a leaf that holds an inline value or the address of a block. */
export function valueSlot(leaf: usize): usize {
  return leaf + leafValue;
}

export function valueAt(leaf: usize): usize {
  return valueLength(leaf) > <u32>INLINE_BYTES ? <usize>load<u32>(valueSlot(leaf)) : valueSlot(leaf);
}

export function left(branch: usize): usize {
  return load<u32>(branch, 4);
}

export function right(branch: usize): usize {
  return load<u32>(branch, 8);
}

export function setChildren(branch: usize, leftNode: usize, rightNode: usize): void {
  store<u32>(branch, <u32>leftNode, 4);
  store<u32>(branch, <u32>rightNode, 8);
}

export function next(branch: usize): usize {
  return load<u32>(branch, 12);
}

export function setNext(branch: usize, other: usize): void {
  store<u32>(branch, <u32>other, 12);
}

export function startOf(branch: usize): u32 {
  return load<u8>(branch, 16);
}

export function bitOf(branch: usize): u32 {
  return load<u8>(branch, 17);
}

export function setLevels(branch: usize, start: u32, bit: u32): void {
  store<u8>(branch, start, 16);
  store<u8>(branch, bit, 17);
}

export function isDirty(branch: usize): bool {
  return load<u8>(branch, 18) !== 0;
}

export function setDirty(branch: usize, dirty: bool): void {
  store<u8>(branch, dirty ? 1 : 0, 18);
}

export function skipOf(branch: usize): u32 {
  return load<u32>(branch, 20);
}

export function setSkip(branch: usize, bits: u32): void {
  store<u32>(branch, bits, 20);
}
