import { SparseMerkleTrie, type TrieEntry } from '#wasm/trie/trie.ts';

/** Root of one state trie, by its name. */
export interface TreeHash {
  readonly name: string;
  /** 32 bytes. */
  readonly root: Uint8Array;
}

/** The root trie maps the name of each state trie to its root. */
export function rootEntries(trees: readonly TreeHash[]): TrieEntry[] {
  return trees.map(({ name, root }) => ({ key: rootKey(name), value: root }));
}

export function rootKey(name: string): Uint8Array {
  return new TextEncoder().encode(name);
}

/** The 32-byte state hash of these tries. */
export function stateHashOf(trees: readonly TreeHash[]): Uint8Array {
  const trie = SparseMerkleTrie.empty().update(rootEntries(trees));
  const hash = trie.root;
  trie.release();
  return hash;
}
