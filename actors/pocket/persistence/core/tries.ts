import { type KeyTrace, traceKey } from '#chain/ibc/ics23/prove.ts';
import { rootEntries, rootKey, type TreeHash } from '#chain/state/state-root.ts';
import { OPTIONAL_TREES } from '#chain/state/state-values.ts';
import { SNAPSHOT_TREES } from '#chain/sync/snapshot.ts';
import { type CompactProof, SparseMerkleTrie, type TrieChanges, type TrieKernel } from '#wasm/trie/trie.ts';

/** The state tries (docs/protocol/state.md), sorted by name as in a header. */
export const TREE_NAMES = [...SNAPSHOT_TREES, 'flags' as const].sort();
/** The memory used by a leaf: references, path, digest and value digest. */
const LEAF_BYTES = 104;
/** The memory used by a branch: references, children, position and digest. */
const BRANCH_BYTES = 64;

export type TreeName = (typeof TREE_NAMES)[number];
export type TreeChanges = Partial<Record<TreeName, TrieChanges>>;

/** Makes room for this many leaves, and for the buffers of their updates. */
export function reserveLeaves(memory: TrieKernel, leaves: number): void {
  memory.reserve(1.1 * leaves * (LEAF_BYTES + BRANCH_BYTES));
}

/**
 * The immutable tries of one state. A child state shares all unchanged nodes with its parent. The root trie maps each
 * trie's name to its root, and its own root is the state hash. The nodes live outside the JavaScript heap, so a state
 * must be released after use.
 */
export class StateTries {
  readonly #tries: ReadonlyMap<TreeName, SparseMerkleTrie>;
  readonly #root: SparseMerkleTrie;

  private constructor(tries: ReadonlyMap<TreeName, SparseMerkleTrie>, root: SparseMerkleTrie) {
    this.#tries = tries;
    this.#root = root;
  }

  /** @param memory where the nodes are stored; by default, all states share one */
  static empty(memory?: TrieKernel): StateTries {
    const tries = new Map(TREE_NAMES.map((name) => [name, SparseMerkleTrie.empty(memory)]));
    return new StateTries(tries, SparseMerkleTrie.empty(memory).update(rootEntries(named(tries))));
  }

  update(changes: TreeChanges): StateTries {
    return this.#next(
      changes,
      (trie, entries) => trie.update(entries),
      (trie) => trie.share(),
    );
  }

  /** Like `update`, but consumes this state: it is released on success and unusable after a failure. */
  advance(changes: TreeChanges): StateTries {
    return this.#next(
      changes,
      (trie, entries) => trie.advance(entries),
      (trie) => trie,
    );
  }

  /** Replaces an empty trie with one in the same memory. It consumes that trie and this state. */
  adopt(name: TreeName, trie: SparseMerkleTrie): StateTries {
    const root = this.#root.advance(rootEntries(named(new Map([[name, trie]]))));
    return new StateTries(new Map(this.#tries).set(name, trie), root);
  }

  /** One trie, which outlives this state until it is released. */
  share(name: TreeName): SparseMerkleTrie {
    return this.#of(name).share();
  }

  #next(
    changes: TreeChanges,
    change: (trie: SparseMerkleTrie, entries: TrieChanges) => SparseMerkleTrie,
    keep: (trie: SparseMerkleTrie) => SparseMerkleTrie,
  ): StateTries {
    const tries = new Map<TreeName, SparseMerkleTrie>();
    const changed = new Map<TreeName, SparseMerkleTrie>();
    for (const name of TREE_NAMES) {
      const entries = changes[name] ?? [];
      const trie = entries.length === 0 ? keep(this.#of(name)) : change(this.#of(name), entries);
      tries.set(name, trie);
      if (entries.length > 0) changed.set(name, trie);
    }
    const unnamed = [...changed.keys()].filter((name) => !isNamed(name, changed.get(name)!));
    const roots = [...rootEntries(named(changed)), ...unnamed.map((name) => ({ key: rootKey(name), value: null }))];
    return new StateTries(tries, change(this.#root, roots));
  }

  /** Frees the nodes that only this state uses. The state must not be used afterwards. */
  release(): void {
    for (const trie of this.#tries.values()) trie.release();
    this.#root.release();
  }

  get stateHash(): Uint8Array {
    return this.#root.root;
  }

  /** The tree roots, as listed in a header. */
  get treeHashes(): TreeHash[] {
    return named(this.#tries);
  }

  /** The bytes used only by other states in the same memory, such as ancestors and siblings. */
  get othersBytes(): number {
    const { leaves, branches } = this.#root.usage;
    let own = this.#root.size;
    for (const trie of this.#tries.values()) own += trie.size;
    // Each trie has one branch fewer than it has leaves. The difference is negligible.
    return LEAF_BYTES * Math.max(0, leaves - own) + BRANCH_BYTES * Math.max(0, branches - own);
  }

  /** Proves that the key has a value in this state, or that it is absent. */
  prove(name: TreeName, key: Uint8Array): CompactProof {
    return SparseMerkleTrie.compact(this.#of(name).prove(key));
  }

  /** The SHA-256 of a key's value, or null if the key is absent. */
  digest(name: TreeName, key: Uint8Array): Uint8Array | null {
    return this.#of(name).get(key);
  }

  /** What an ICS-23 proof of the key needs from this state. */
  trace(name: TreeName, key: Uint8Array): KeyTrace {
    return traceKey(this.#of(name), key);
  }

  /** As `digest`, for the SHA-256 of a key that is present. */
  digestByKeyHash(name: TreeName, keyHash: Uint8Array): Uint8Array | null {
    return this.#of(name).proveClosest(keyHash).closestValueHash;
  }

  size(name: TreeName): number {
    return this.#of(name).size;
  }

  #of(name: TreeName): SparseMerkleTrie {
    return this.#tries.get(name) as SparseMerkleTrie;
  }
}

/** The roots of the tries that contribute to the state hash. */
function named(tries: ReadonlyMap<TreeName, SparseMerkleTrie>): TreeHash[] {
  return [...tries].filter(([name, trie]) => isNamed(name, trie)).map(([name, trie]) => ({ name, root: trie.root }));
}

function isNamed(name: TreeName, trie: SparseMerkleTrie): boolean {
  return trie.size > 0 || !OPTIONAL_TREES.has(name);
}
