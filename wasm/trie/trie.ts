import { CodedError } from '#runtime/errors.ts';
import {
  type EntrySource,
  type ImportedLeaf,
  type PackedEntries,
  stageEntries,
  stageLeaves,
  stagePacked,
  stageSource,
  type TrieEntry,
} from './batches.ts';
import {
  type ClosestProof,
  type CompactClosestProof,
  compactClosestProof,
  expandClosestProof,
  prepareClosestCheck,
} from './closest.ts';
import { ImageCursor } from './image.ts';
import { TrieKernel } from './kernel.ts';
import { type Claim, type CompactProof, compactProof, expandProof, type Proof } from './proof.ts';
import { HASH_BYTES, requirePath, resolveSpec, type TrieOptions, type TrieSpec } from './spec.ts';
import { prepareClaimChecks, runProofChecks, type Verdict } from './verify.ts';

export type { EntrySource, PackedEntries, TrieEntry } from './batches.ts';
export type { ClosestProof } from './closest.ts';
export { TrieKernel } from './kernel.ts';
export type { Claim, CompactProof, Proof } from './proof.ts';
export type { TrieOptions } from './spec.ts';

export type TrieChanges = readonly TrieEntry[] | EntrySource;

/** A reference to a root in an arena. */
interface Held {
  readonly kernel: TrieKernel;
  readonly root: number;
}

/** Releases tries that their owners forgot to release. The garbage collector cannot see an arena's memory. */
const forgotten = new FinalizationRegistry<Held>(({ kernel, root }) => kernel.release(root));

/**
 * A canonical sparse Merkle trie: its root depends only on the set of keys and values.
 *
 * A trie is immutable. `update` returns a new trie that shares all unchanged nodes with the old one, which stays
 * valid. The committed state, staged branches and recent roots therefore coexist, each costing only its changes. To
 * roll back, use the older trie.
 *
 * The nodes live in a kernel's memory. Unless a kernel is given, all tries with the same options share one. Call
 * `release` when you are done with a trie, to free the nodes that only it uses. Otherwise it is released when it is
 * garbage collected.
 *
 * With a million leaves, a trie of hashed values takes 185 bytes per leaf including sort buffers, and a sum trie 221.
 * One thread hashes a trie: four shards on a pool took 1.4 times the CPU time and 80 MB more memory, and at best would
 * save a few milliseconds of a block.
 */
export class SparseMerkleTrie {
  readonly #kernel: TrieKernel;
  readonly #root: number;
  /** Number of leaves. */
  readonly size: number;
  #released = false;

  private constructor(kernel: TrieKernel, root: number, size: number) {
    this.#kernel = kernel;
    this.#root = root;
    this.size = size;
    if (root !== 0) forgotten.register(this, { kernel, root }, this);
  }

  /** @throws CodedError TRIE_OPTIONS_INVALID */
  static empty(options: TrieOptions | TrieKernel = {}): SparseMerkleTrie {
    return new SparseMerkleTrie(kernelOf(options), 0, 0);
  }

  /**
   * Reads what `image` wrote. It hashes nothing, so the caller must protect the parts against damage.
   * @throws CodedError TRIE_IMAGE_INVALID, TRIE_OPTIONS_INVALID, TRIE_MEMORY_FULL
   */
  static async fromImage(
    parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
    kernel: TrieKernel,
  ): Promise<SparseMerkleTrie> {
    const cursor = new ImageCursor(kernel, 0);
    try {
      let size = 0;
      for await (const part of parts) size += cursor.read(part);
      return new SparseMerkleTrie(kernel, cursor.finish(), size);
    } catch (error) {
      for (const node of cursor.nodes) kernel.release(node);
      throw error;
    }
  }

  /**
   * All nodes with their digests, in parts of at most 1 MiB. Copy each before the kernel is used again.
   * @throws CodedError TRIE_OPTIONS_INVALID, TRIE_MEMORY_FULL, and TRIE_RELEASED if the trie is released meanwhile
   */
  *image(): Generator<Uint8Array> {
    const cursor = new ImageCursor(this.#kernel, this.#held());
    while (cursor.nodes.length > 0) {
      this.#held();
      yield cursor.write();
    }
  }

  /**
   * Returns the updated, fully hashed trie. The last entry for a key wins, and deleting an absent key has no effect. A
   * batch is cheaper than single updates, because common ancestors are hashed once.
   * @throws CodedError TRIE_KEY_INVALID, TRIE_WEIGHT_INVALID, TRIE_MEMORY_FULL; this trie is unchanged
   */
  update(entries: TrieChanges): SparseMerkleTrie {
    return this.#next(entries.length, false, () => this.#stage(entries));
  }

  /**
   * Like `update`, but releases this trie and modifies unshared nodes in place.
   * @throws CodedError as `update`; this trie is then unchanged and not released
   */
  advance(entries: TrieChanges): SparseMerkleTrie {
    return this.#next(entries.length, true, () => this.#stage(entries));
  }

  /** `advance` with packed entries. @throws CodedError TRIE_KEY_INVALID, TRIE_MEMORY_FULL */
  advancePacked(entries: PackedEntries): SparseMerkleTrie {
    return this.#next(entries.count, true, () => stagePacked(this.#kernel, entries));
  }

  /**
   * `advance` with leaves in their stored form, so keys and values are not hashed again. Import a whole trie a few
   * thousand leaves at a time, ideally in ascending path order.
   * @throws CodedError TRIE_KEY_INVALID, TRIE_VALUE_INVALID, TRIE_WEIGHT_INVALID, TRIE_MEMORY_FULL
   */
  import(leaves: readonly ImportedLeaf[]): SparseMerkleTrie {
    return this.#next(leaves.length, true, () => stageLeaves(this.#kernel, leaves));
  }

  #stage(entries: TrieChanges): void {
    if ('writeKey' in entries) stageSource(this.#kernel, entries);
    else stageEntries(this.#kernel, entries);
  }

  #next(count: number, consume: boolean, stage: () => void): SparseMerkleTrie {
    const kernel = this.#kernel;
    const before = this.#held();
    kernel.open(count);
    try {
      stage();
      const { root, growth } = kernel.commit(before, this.size, consume);
      if (consume) this.#letGo();
      return new SparseMerkleTrie(kernel, root, this.size + growth);
    } catch (error) {
      kernel.abandon();
      throw error;
    }
  }

  /** Returns another reference to this trie, which must be released separately. */
  share(): SparseMerkleTrie {
    const root = this.#held();
    this.#kernel.retain(root);
    return new SparseMerkleTrie(this.#kernel, root, this.size);
  }

  /** Frees the nodes that only this trie uses. The trie must not be used afterwards. */
  release(): void {
    if (this.#released) return;
    this.#letGo();
    this.#kernel.release(this.#root);
  }

  #letGo(): void {
    this.#released = true;
    forgotten.unregister(this);
  }

  /** @throws CodedError TRIE_RELEASED */
  #held(): number {
    if (this.#released) throw new CodedError('TRIE_RELEASED', 'This trie was released and cannot be used.');
    return this.#root;
  }

  /** A copy of the root: 32 bytes, or 48 for a sum trie (hash, sum and count). */
  get root(): Uint8Array {
    return this.#kernel.digest(this.#held());
  }

  /** The sum of all weights, modulo 2^64. @throws CodedError TRIE_OPTIONS_INVALID if this is not a sum trie */
  get sum(): bigint {
    if (!this.#kernel.spec.sum) throw new CodedError('TRIE_OPTIONS_INVALID', 'Only a sum trie has a sum.');
    return new DataView(this.root.buffer).getBigUint64(HASH_BYTES);
  }

  /** Memory usage of this trie's arena, including all unreleased tries that share it. */
  get usage(): TrieKernel['usage'] {
    return this.#kernel.usage;
  }

  has(key: Uint8Array): boolean {
    return this.#kernel.find(this.#held(), key) !== 0;
  }

  /** The stored value of a key, followed in a sum trie by weight and count. Null if the key is absent. */
  get(key: Uint8Array): Uint8Array | null {
    const leaf = this.#kernel.find(this.#held(), key);
    return leaf === 0 ? null : this.#kernel.storedOf(leaf);
  }

  /** Returns a membership or non-membership proof. */
  prove(key: Uint8Array): Proof {
    const { sideNodes, siblingData, leaf, found } = this.#kernel.prove(this.#held(), key);
    const nonMembershipLeafData = found || leaf === 0 ? null : this.#kernel.encodingOf(leaf);
    return { sideNodes, nonMembershipLeafData, siblingData };
  }

  /**
   * Proves the leaf closest to a path, which unlike a key is not hashed. See `ClosestProof`.
   * @throws CodedError TRIE_KEY_INVALID if the path has the wrong length
   */
  proveClosest(path: Uint8Array): ClosestProof {
    const kernel = this.#kernel;
    const root = this.#held();
    requirePath(kernel.spec, path);
    const { sideNodes, siblingData, leaf, flippedBits } = kernel.proveClosest(root, path);
    const query = new Uint8Array(path.length);
    query.set(path);
    const closestProof = { sideNodes, nonMembershipLeafData: null, siblingData };
    if (leaf === 0) {
      const closestPath = this.root;
      return { path: query, flippedBits: [0], depth: 0, closestPath, closestValueHash: null, closestProof };
    }
    return {
      path: query,
      flippedBits,
      depth: sideNodes.length,
      closestPath: kernel.pathOf(leaf),
      closestValueHash: kernel.storedOf(leaf),
      closestProof,
    };
  }

  /**
   * True if the proof shows the claim under the root of a trie with these options.
   * @throws CodedError PROOF_MALFORMED, TRIE_KEY_INVALID
   */
  static verify(root: Uint8Array, claim: Claim, proof: Proof, options: TrieOptions | TrieKernel = {}): boolean {
    return certain(SparseMerkleTrie.verifyMany(root, [{ ...claim, proof }], options));
  }

  /**
   * Verifies many proofs under one root. Each result is true, false, or the error that `verify` would throw. Proofs
   * are hashed four at a time, which is three times as fast as one by one.
   */
  static verifyMany(
    root: Uint8Array,
    claims: readonly (Claim & { readonly proof: Proof })[],
    options: TrieOptions | TrieKernel = {},
  ): Verdict[] {
    const kernel = kernelOf(options);
    return runProofChecks(kernel, root, prepareClaimChecks(kernel, claims));
  }

  /** @throws CodedError PROOF_MALFORMED */
  static verifyClosest(root: Uint8Array, proof: ClosestProof, options: TrieOptions | TrieKernel = {}): boolean {
    const kernel = kernelOf(options);
    return certain(runProofChecks(kernel, root, [prepareClosestCheck(kernel.spec, proof)]));
  }

  static compact(proof: Proof, options: TrieOptions | TrieKernel = {}): CompactProof {
    return compactProof(specOf(options), proof);
  }

  /** @throws CodedError PROOF_MALFORMED */
  static expand(proof: CompactProof, options: TrieOptions | TrieKernel = {}): Proof {
    return expandProof(specOf(options), proof);
  }

  static compactClosest(proof: ClosestProof, options: TrieOptions | TrieKernel = {}): CompactClosestProof {
    return compactClosestProof(specOf(options), proof);
  }

  /** @throws CodedError PROOF_MALFORMED */
  static expandClosest(proof: CompactClosestProof, options: TrieOptions | TrieKernel = {}): ClosestProof {
    return expandClosestProof(specOf(options), proof);
  }
}

/**
 * The arenas of this thread, one per set of options. The options determine the record sizes, tries of one kind share
 * nodes, and an empty instance already costs a third of a MiB.
 */
const shared = new Map<string, TrieKernel>();

function kernelOf(options: TrieOptions | TrieKernel): TrieKernel {
  if (options instanceof TrieKernel) return options;
  const { sum, hashesValues, hashesPaths, pathBytes } = resolveSpec(options);
  const name = [sum, hashesValues, hashesPaths, pathBytes].join();
  const present = shared.get(name);
  // After a trap, tries are rebuilt in a fresh arena.
  if (present?.isSound) return present;
  const kernel = new TrieKernel(options);
  shared.set(name, kernel);
  return kernel;
}

/** Unwraps the result for a single proof. */
function certain([verdict]: Verdict[]): boolean {
  if (verdict instanceof CodedError) throw verdict;
  return verdict as boolean;
}

function specOf(options: TrieOptions | TrieKernel): TrieSpec {
  return options instanceof TrieKernel ? options.spec : resolveSpec(options);
}
