import { sha256 } from '#wasm/hash/hash.ts';
import { hashMany } from '#wasm/hash/hash-many.ts';
import { hashSlices } from '#wasm/hash/hash-slices.ts';
import { sha256Batch } from '#wasm/hash/sha256-batch.ts';
import { copyWords, type Slices, viewOf } from '#wasm/slices.ts';
import { HASH_BYTES } from './sizes.ts';

const PAIR_BYTES = 2 * HASH_BYTES;

/**
 * The RFC 6962 Merkle root with SHA-256: leaf = H(0x00 ‖ bytes), inner = H(0x01 ‖ left ‖ right). The left subtree
 * holds the largest power of two below the count, so different lists have different roots. The root of an empty list
 * is 32 zero bytes.
 */
export function merkleRoot(leaves: readonly Uint8Array[]): Uint8Array {
  return rootOfDigests(hashMany('sha256', encodeLeaves(leaves)));
}

/** Like merkleRoot, for leaves that lie in one buffer. */
export function merkleRootOfSlices(leaves: Slices): Uint8Array {
  return rootOfDigests(hashSlices('sha256', leaves, 0));
}

function rootOfDigests(digests: Uint8Array): Uint8Array {
  if (digests.length === 0) return new Uint8Array(HASH_BYTES);
  // Level by level with an odd last node carried up gives the same tree as the recursive definition.
  let level = digests;
  while (level.length > HASH_BYTES) level = levelAbove(level);
  return level;
}

/** A non-empty tree: its levels from the leaves to the root, each as concatenated digests. */
export type MerkleTree = readonly [Uint8Array, ...Uint8Array[]];

/** Like merkleRoot, but keeps the levels so that paths can be extracted. */
export function merkleTree(leaves: readonly Uint8Array[]): MerkleTree {
  const levels: [Uint8Array, ...Uint8Array[]] = [hashMany('sha256', encodeLeaves(leaves))];
  for (let level = levels[0]; level.length > HASH_BYTES;) {
    level = levelAbove(level);
    levels.push(level);
  }
  return levels;
}

/** A leaf's position in a tree of `size` leaves, and the sibling digests on its path to the root. */
export interface MerklePath {
  readonly index: number;
  readonly size: number;
  readonly path: readonly Uint8Array[];
}

/** The inclusion proof for a leaf. Verify it with rootOfPath. */
export function merklePath(tree: MerkleTree, index: number): MerklePath {
  const path: Uint8Array[] = [];
  let at = index;
  for (const level of tree) {
    const beside = (at ^ 1) * HASH_BYTES;
    // An odd last node has none.
    if (beside < level.length) path.push(level.subarray(beside, beside + HASH_BYTES));
    at >>= 1;
  }
  return { index, size: tree[0].length / HASH_BYTES, path };
}

/** The root that results from a leaf and its path. Null if the path has the wrong length for the position. */
export function rootOfPath(leaf: Uint8Array, { index, size, path }: MerklePath): Uint8Array | null {
  if (index >= size || path.some((digest) => digest.length !== HASH_BYTES)) return null;
  let digest = sha256(joined(0, leaf));
  let used = 0;
  for (let at = index, last = size - 1; last > 0; at >>= 1, last >>= 1) {
    if (at === last && (at & 1) === 0) continue;
    const beside = path[used++];
    if (beside === undefined) return null;
    digest = sha256((at & 1) === 1 ? joined(1, beside, digest) : joined(1, digest, beside));
  }
  return used === path.length ? digest : null;
}

function joined(prefix: number, ...parts: readonly Uint8Array[]): Uint8Array {
  return Buffer.concat([Uint8Array.of(prefix), ...parts]);
}

/** Prefixes each leaf with a zero byte, in one allocation. */
function encodeLeaves(leaves: readonly Uint8Array[]): Uint8Array[] {
  let bytes = leaves.length;
  for (const leaf of leaves) bytes += leaf.length;
  const memory = new Uint8Array(bytes);
  const encoded: Uint8Array[] = [];
  let start = 0;
  for (const leaf of leaves) {
    const end = start + 1 + leaf.length;
    memory.set(leaf, start + 1);
    encoded.push(memory.subarray(start, end));
    start = end;
  }
  return encoded;
}

/** @param level digests, one after the other */
function levelAbove(level: Uint8Array): Uint8Array {
  const pairs = Math.floor(level.length / PAIR_BYTES);
  const above = new Uint8Array(level.length - pairs * HASH_BYTES);
  const [source, target] = [viewOf(level), viewOf(above)];
  sha256Batch(
    pairs,
    1 + PAIR_BYTES,
    (pair, input, at, words) => {
      input[at] = 1;
      copyWords(source, pair * PAIR_BYTES, words, at + 1, PAIR_BYTES);
    },
    (pair, _, at, words) => copyWords(words, at, target, pair * HASH_BYTES, HASH_BYTES),
  );
  above.set(level.subarray(pairs * PAIR_BYTES), pairs * HASH_BYTES);
  return above;
}
