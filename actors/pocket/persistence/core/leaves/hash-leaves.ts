import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import type { Steps } from '#runtime/util/steps.ts';
import { hashSlices } from '#wasm/hash/hash-slices.ts';
import type { KeyTable } from '#wasm/key-table.ts';
import { SparseMerkleTrie, type TrieKernel } from '#wasm/trie/trie.ts';
import type { LeafTable } from './leaf-table.ts';

/** About 10 ms of hashing, and 100 ms for the largest delegators. */
const STEP_LEAVES = 4_096;
/** Leaves are ordered by the first two bytes of their paths. */
const PREFIXES = 2 ** 16;

/** Builds the trie of a table, and marks all its entries as changed. @throws TRIE_MEMORY_FULL */
export function hashAllLeaves(table: LeafTable, memory?: TrieKernel): Steps<SparseMerkleTrie> {
  table.changed.fill(table.addresses.size);
  return hashChangedLeaves(SparseMerkleTrie.empty(memory), table, []);
}

/**
 * Deletes keys from a trie, and gives it the changed entries of a table. It consumes the trie, also if it fails.
 * @throws TRIE_MEMORY_FULL
 */
export function* hashChangedLeaves(
  before: SparseMerkleTrie,
  table: LeafTable,
  removed: readonly Uint8Array[],
): Steps<SparseMerkleTrie> {
  let trie = before;
  try {
    for (let at = 0; at < removed.length; at += STEP_LEAVES) {
      trie = trie.advance(removed.slice(at, at + STEP_LEAVES).map((key) => ({ key, value: null })));
      yield;
    }
    const entries = yield* orderByPath(table.addresses, table.changed.toArray());
    for (let at = 0; at < entries.length; at += STEP_LEAVES) {
      trie = trie.advance(table.trieEntries(entries.subarray(at, at + STEP_LEAVES)));
      yield;
    }
    return trie;
  } catch (error) {
    trie.release();
    throw error;
  }
}

/** In this order, many small updates hash each node about once, as one large update would. */
function* orderByPath(addresses: KeyTable, entries: Uint32Array): Steps<Uint32Array> {
  if (entries.length <= STEP_LEAVES) return entries;
  const prefixes = new Uint16Array(entries.length);
  const starts = new Uint32Array(PREFIXES + 1);
  for (let first = 0; first < entries.length; first += STEP_LEAVES) {
    const paths = pathsOf(addresses, entries.subarray(first, first + STEP_LEAVES));
    for (let at = 0, index = first; at < paths.length; at += HASH_BYTES, index++) {
      prefixes[index] = (paths[at]! << 8) | paths[at + 1]!;
      starts[prefixes[index]! + 1]!++;
    }
    yield;
  }
  for (let prefix = 0; prefix < PREFIXES; prefix++) starts[prefix + 1]! += starts[prefix]!;
  const ordered = new Uint32Array(entries.length);
  for (let index = 0; index < entries.length; index++) {
    ordered[starts[prefixes[index]!]!++] = entries[index]!;
    if (index % PREFIXES === 0) yield;
  }
  return ordered;
}

function pathsOf(addresses: KeyTable, entries: Uint32Array): Uint8Array {
  const bytes = new Uint8Array(entries.length * ADDRESS_BYTES);
  const offsets = new Uint32Array(entries.length + 1);
  for (let index = 0; index < entries.length; index++) {
    addresses.copyKey(entries[index]!, bytes, index * ADDRESS_BYTES);
    offsets[index + 1] = (index + 1) * ADDRESS_BYTES;
  }
  return hashSlices('sha256', { bytes, starts: offsets.subarray(0, -1), ends: offsets.subarray(1) });
}
