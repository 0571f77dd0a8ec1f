import { CodedError, isTrap } from '#runtime/errors.ts';
import { sha256 } from '../hash/hash.ts';
import { type Build, instantiateKernel, type KernelExports, vectorBuild } from '../kernel.ts';
import type { Fold, ProofHasher } from './encoding.ts';
import {
  HASH_BYTES,
  PATH_ROOM,
  requireKey,
  resolveSpec,
  TOTALS_BYTES,
  type TrieOptions,
  type TrieSpec,
} from './spec.ts';

/** The memory limit and kernel build of an arena. */
export interface ArenaLimits {
  /** Maximum memory of the arena. The default is all that WebAssembly allows: 4 GiB, about 25 million leaves. */
  readonly maxBytes?: number;
  /** Defaults to the best supported build. */
  readonly build?: Build;
}

const PAGE_BYTES = 65_536;
/** 64 KiB less than the 32-bit address space, so that the end of memory has an address. */
const MAX_BYTES_MOST = 2 ** 32 - PAGE_BYTES;

/** Longer messages are hashed outside the kernel, so that an untrusted proof cannot grow the arena by its size. */
const HASHED_HERE_BYTES = 65_536;

type Address = WebAssembly.Global<'i32'>;

/** Constant addresses and sizes. They are read once, because reading a global costs more than the work that uses it. */
const CONSTANTS = [
  'BATCH_MAX',
  'KEY_OFFSETS',
  'NO_ROOM',
  'VALUE_OFFSETS',
  'WEIGHTS',
  'DELETE_FLAGS',
  'QUERY',
  'SIDES',
  'SIDES_BYTES',
  'SIDE_COUNTS',
  'FLIPS',
  'FOLDED',
  'HASHES',
  'FOLDED_BYTES',
  'WALKED',
] as const;
type Constant = (typeof CONSTANTS)[number];

/** The exports of wasm/assembly/trie.ts. Nodes and addresses are returned signed and must be treated as unsigned. */
interface TrieExports extends KernelExports, Record<Constant, Address> {
  readonly growth: Address;
  readonly leaves: Address;
  readonly branches: Address;
  configure(sum: number, values: number, paths: number, pathBytes: number, limitBytes: number): void;
  openInput(bytes: number): number;
  open(count: number): number;
  abandon(): void;
  stageBatch(
    count: number,
    keys: number,
    keyBytes: number,
    values: number,
    valueBytes: number,
    deletes: number,
    raw: number,
  ): number;
  commit(root: number, consume: number, size: number): number;
  retain(node: number): void;
  release(node: number): void;
  digestOf(node: number): number;
  leafDigest(leaf: number): number;
  leafPath(leaf: number): number;
  valueLength(leaf: number): number;
  valueAt(leaf: number): number;
  usedBytes(): number;
  hashKey(length: number): void;
  find(root: number): number;
  prove(root: number): number;
  proveClosest(root: number): void;
  hashMessages(count: number): void;
  foldSides(proofs: number): void;
  climb(from: number, to: number): void;
  writeImage(stack: number, target: number, room: number): number;
  readImage(stack: number, source: number, bytes: number): number;
}

/** Views of the memory, valid until it grows. */
interface Views {
  readonly bytes: Uint8Array;
  readonly walked: Uint32Array;
  readonly keyOffsets: Uint32Array;
  readonly valueOffsets: Uint32Array;
  readonly weights: BigUint64Array;
}

/** The result of a walk. The arrays are copies. */
export interface WalkResult {
  /** Ordered from the lowest to the root's child. */
  readonly sideNodes: Uint8Array[];
  readonly siblingData: Uint8Array | null;
  /** The leaf at the end, or 0. */
  readonly leaf: number;
  /** True if that leaf is at exactly the requested path. */
  readonly found: boolean;
  readonly flippedBits: number[];
}

/** The addresses of a batch's parts; see `stageBatch` in the kernel. A length of -1 means that offsets are used. */
export interface Batch {
  readonly count: number;
  readonly keys: number;
  readonly keyBytes: number;
  readonly values: number;
  readonly valueBytes: number;
  readonly deletes: boolean;
  /** Keys are already 32-byte paths, and hashed values are already digests. */
  readonly raw: boolean;
}

/** What `stageBatch` returns when the arena has no room. */
const FULL = 1;
/** The same for `readImage`. */
const IMAGE_FULL = -1;

/**
 * An instance of the trie kernel: the arena that tries with the same options share. A trie is a root in the arena, and
 * this class works on raw roots. Use `SparseMerkleTrie` instead.
 *
 * A trap is a bug and may corrupt the memory, so every later call fails with the same trap. That ends the actor, which
 * after its restart rebuilds the tries from their source data in a new arena.
 */
export class TrieKernel implements ProofHasher {
  readonly spec: TrieSpec;
  /** The number of proofs verified at a time. */
  readonly lanes = 4;
  readonly #exports: TrieExports;
  readonly #at: Readonly<Record<Constant, number>>;
  readonly #maxBytes: number;
  #views: Views | undefined;
  #trap: unknown;

  /** @throws CodedError TRIE_OPTIONS_INVALID, KERNEL_MISSING */
  constructor(options: TrieOptions = {}, limits: ArenaLimits = {}) {
    this.spec = resolveSpec(options);
    const { sum, hashesValues, hashesPaths, pathBytes } = this.spec;
    this.#maxBytes = Math.min(limits.maxBytes ?? MAX_BYTES_MOST, MAX_BYTES_MOST);
    this.#exports = instantiateKernel<TrieExports>('trie', limits.build ?? vectorBuild());
    this.#at = Object.fromEntries(CONSTANTS.map((name) => [name, this.#exports[name].value])) as Record<
      Constant,
      number
    >;
    this.#exports.configure(+sum, +hashesValues, +hashesPaths, pathBytes, this.#maxBytes);
  }

  /** False after a trap. */
  get isSound(): boolean {
    return this.#trap === undefined;
  }

  get batchMax(): number {
    return this.#at.BATCH_MAX;
  }

  /** Current memory usage of all unreleased tries. */
  get usage(): { leaves: number; branches: number; bytes: number } {
    const { leaves, branches } = this.#exports;
    return { leaves: leaves.value, branches: branches.value, bytes: this.#exports.usedBytes() >>> 0 };
  }

  /** Current views of the memory. */
  get views(): Views {
    // Growing the memory detaches the old buffer, which then has length 0.
    if (this.#views !== undefined && this.#views.bytes.length !== 0) return this.#views;
    const { buffer } = this.#exports.memory;
    const { KEY_OFFSETS, VALUE_OFFSETS, WEIGHTS, WALKED, BATCH_MAX } = this.#at;
    this.#views = {
      bytes: new Uint8Array(buffer),
      walked: new Uint32Array(buffer, WALKED, 5),
      keyOffsets: new Uint32Array(buffer, KEY_OFFSETS, BATCH_MAX + 1),
      valueOffsets: new Uint32Array(buffer, VALUE_OFFSETS, BATCH_MAX + 1),
      weights: new BigUint64Array(buffer, WEIGHTS, BATCH_MAX),
    };
    return this.#views;
  }

  /** The address of the deletion flags, one byte per entry. */
  get deleteFlags(): number {
    return this.#at.DELETE_FLAGS;
  }

  /** Grows the memory for this many more bytes in one step, because each step costs a full garbage collection. */
  reserve(bytes: number): void {
    const { memory } = this.#exports;
    const missing = Math.min(this.usage.bytes + bytes, this.#maxBytes) - memory.buffer.byteLength;
    if (missing >= PAGE_BYTES) memory.grow(Math.floor(missing / PAGE_BYTES));
  }

  /** Returns an address with room for `bytes` of input. @throws CodedError TRIE_MEMORY_FULL */
  openInput(bytes: number): number {
    const address = this.#call('openInput', (kernel) => kernel.openInput(bytes));
    if (address === 0) throw this.#full();
    return address >>> 0;
  }

  /** Begins an update of `count` entries. @throws CodedError TRIE_MEMORY_FULL */
  open(count: number): void {
    if (this.#call('open', (kernel) => kernel.open(count)) === 0) throw this.#full();
  }

  /** Stages a batch that was written to the memory. @throws CodedError TRIE_MEMORY_FULL */
  stage({ count, keys, keyBytes, values, valueBytes, deletes, raw }: Batch): void {
    const answer = this.#call('stage', (kernel) =>
      kernel.stageBatch(count, keys, keyBytes, values, valueBytes, +deletes, +raw),
    );
    if (answer === FULL) throw this.#full();
  }

  /** Aborts the open update. */
  abandon(): void {
    if (this.isSound) this.#call('abandon', (kernel) => kernel.abandon());
  }

  /**
   * Returns a new root, which the caller owns, and the change in the number of leaves. With `consume`, the caller
   * gives up the old root, whose trie has `size` leaves.
   *
   * It first reserves the most memory that it could need: a leaf and a branch for each entry, including deletions, and
   * a copy of each shared branch on the way.
   * @throws CodedError TRIE_MEMORY_FULL; nothing has changed, and the update is still open
   */
  commit(root: number, size: number, consume: boolean): { root: number; growth: number } {
    const next = this.#call('commit', (kernel) => kernel.commit(root, +consume, size)) >>> 0;
    if (next === this.#at.NO_ROOM >>> 0) throw this.#full();
    return { root: next, growth: this.#exports.growth.value };
  }

  /** Writes a part of an image, and returns its length. See `ImageCursor`. */
  writeImage(stack: number, target: number, room: number): number {
    return this.#call('writeImage', (kernel) => kernel.writeImage(stack, target, room));
  }

  /** Returns the number of leaves in a part, or a negative one if it is malformed. @throws CodedError TRIE_MEMORY_FULL */
  readImage(stack: number, source: number, bytes: number): number {
    const leaves = this.#call('readImage', (kernel) => kernel.readImage(stack, source, bytes));
    if (leaves === IMAGE_FULL) throw this.#full();
    return leaves;
  }

  /** Adds a reference to a root. */
  retain(root: number): void {
    if (root !== 0) this.#call('retain', (kernel) => kernel.retain(root));
  }

  release(root: number): void {
    if (root !== 0 && this.isSound) this.#call('release', (kernel) => kernel.release(root));
  }

  digest(root: number): Uint8Array {
    if (root === 0) return Uint8Array.from(this.spec.placeholder);
    return this.#copy(this.#exports.digestOf(root) >>> 0, this.spec.digestBytes);
  }

  /** The leaf of a key, or 0. @throws CodedError TRIE_KEY_INVALID */
  find(root: number, key: Uint8Array): number {
    this.#askKey(key);
    return this.#call('find', (kernel) => kernel.find(root)) >>> 0;
  }

  pathOf(leaf: number): Uint8Array {
    return this.#copy(this.#exports.leafPath(leaf) >>> 0, this.spec.pathBytes);
  }

  /** The stored value, followed in a sum trie by weight and count. */
  storedOf(leaf: number): Uint8Array {
    const stored = new Uint8Array(this.#storedBytes(leaf));
    this.#writeStored(leaf, stored, 0);
    return stored;
  }

  /** The encoding of a leaf, in the format of the Go library. */
  encodingOf(leaf: number): Uint8Array {
    const { pathBytes } = this.spec;
    const path = this.#exports.leafPath(leaf) >>> 0;
    const encoding = new Uint8Array(1 + pathBytes + this.#storedBytes(leaf));
    encoding.set(this.views.bytes.subarray(path, path + pathBytes), 1);
    this.#writeStored(leaf, encoding, 1 + pathBytes);
    return encoding;
  }

  #storedBytes(leaf: number): number {
    return this.#exports.valueLength(leaf) + (this.spec.sum ? TOTALS_BYTES : 0);
  }

  #writeStored(leaf: number, target: Uint8Array, at: number): void {
    const kernel = this.#exports;
    const { bytes } = this.views;
    const value = kernel.valueAt(leaf) >>> 0;
    const length = kernel.valueLength(leaf);
    target.set(bytes.subarray(value, value + length), at);
    if (!this.spec.sum) return;
    const totals = (kernel.leafDigest(leaf) >>> 0) + HASH_BYTES;
    target.set(bytes.subarray(totals, totals + TOTALS_BYTES), at + length);
  }

  /** @throws CodedError TRIE_KEY_INVALID */
  prove(root: number, key: Uint8Array): WalkResult {
    this.#askKey(key);
    const found = this.#call('prove', (kernel) => kernel.prove(root)) !== 0;
    return this.#walked(found);
  }

  proveClosest(root: number, path: Uint8Array): WalkResult {
    this.#askPath(path);
    this.#call('proveClosest', (kernel) => kernel.proveClosest(root));
    return this.#walked(false);
  }

  #walked(found: boolean): WalkResult {
    const { digestBytes } = this.spec;
    const { bytes, walked } = this.views;
    const [count, flips, leaf, sibling, siblingBytes] = walked as unknown as [number, number, number, number, number];
    // Use one allocation for all side nodes: twenty small ones take longer than the walk.
    const { SIDES, FLIPS } = this.#at;
    const sideBytes = count * digestBytes;
    const { buffer } = bytes.slice(SIDES, SIDES + sideBytes + siblingBytes);
    const sideNodes: Uint8Array[] = new Array(count);
    for (let i = 0; i < count; i++) {
      sideNodes[i] = new Uint8Array(buffer, (count - 1 - i) * digestBytes, digestBytes);
    }
    const flippedBits = flips === 0 ? [] : Array.from(bytes.subarray(FLIPS, FLIPS + flips));
    let siblingData: Uint8Array | null = null;
    if (siblingBytes > 0) siblingData = new Uint8Array(buffer, sideBytes, siblingBytes);
    else if (sibling !== 0) siblingData = this.encodingOf(sibling - 1);
    return { sideNodes, siblingData, leaf, found, flippedBits };
  }

  /** The path of a key. @throws CodedError TRIE_KEY_INVALID */
  path(key: Uint8Array): Uint8Array {
    this.#askKey(key);
    return this.#copy(this.#at.QUERY, this.spec.pathBytes);
  }

  sha256(messages: readonly (readonly Uint8Array[])[]): Uint8Array[] {
    const digests: Uint8Array[] = [];
    const input = this.openInput(HASHED_HERE_BYTES);
    const { bytes, keyOffsets } = this.views;
    let at = input;
    let count = 0;
    const flush = (): void => {
      keyOffsets[count] = at;
      this.#call('hash', (kernel) => kernel.hashMessages(count));
      for (let i = 0; i < count; i++) digests.push(this.#copy(this.#at.HASHES + i * HASH_BYTES, HASH_BYTES));
      at = input;
      count = 0;
    };
    for (const parts of messages) {
      const length = parts.reduce((sum, part) => sum + part.length, 0);
      if (count === this.batchMax || at + length > input + HASHED_HERE_BYTES) flush();
      if (length > HASHED_HERE_BYTES) {
        digests.push(sha256(Buffer.concat(parts)));
        continue;
      }
      keyOffsets[count++] = at;
      for (const part of parts) {
        bytes.set(part, at);
        at += part.length;
      }
    }
    if (count > 0) flush();
    return digests;
  }

  climb(digest: Uint8Array, path: Uint8Array, from: number, to: number): Uint8Array {
    this.#askPath(path);
    this.views.bytes.set(digest, this.#at.FOLDED);
    this.#call('climb', (kernel) => kernel.climb(from, to));
    return this.#copy(this.#at.FOLDED, this.spec.digestBytes);
  }

  fold(folds: readonly Fold[]): Uint8Array[] {
    const { QUERY, SIDES, SIDES_BYTES, SIDE_COUNTS, FOLDED, FOLDED_BYTES } = this.#at;
    const { bytes } = this.views;
    for (const [lane, { path, digest, sideNodes }] of folds.entries()) {
      this.#writePath(QUERY + lane * PATH_ROOM, path);
      bytes.set(digest, FOLDED + lane * FOLDED_BYTES);
      let at = SIDES + lane * SIDES_BYTES;
      for (const side of sideNodes) {
        bytes.set(side, at);
        at += this.spec.digestBytes;
      }
      const count = SIDE_COUNTS + 4 * lane;
      bytes[count] = sideNodes.length;
      bytes[count + 1] = sideNodes.length >> 8;
    }
    this.#call('fold', (kernel) => kernel.foldSides(folds.length));
    return folds.map((_, lane) => this.#copy(FOLDED + lane * FOLDED_BYTES, this.spec.digestBytes));
  }

  #askKey(key: Uint8Array): void {
    requireKey(this.spec, key);
    if (!this.spec.hashesPaths) {
      this.#askPath(key.subarray(0, this.spec.pathBytes));
    } else if (key.length > HASHED_HERE_BYTES) {
      this.#askPath(sha256(key));
    } else {
      this.#hash(key);
    }
  }

  /** Hashes a message into the kernel's path buffer. */
  #hash(message: Uint8Array): void {
    const input = this.openInput(HASHED_HERE_BYTES);
    this.views.bytes.set(message, input);
    this.#call('hashKey', (kernel) => kernel.hashKey(message.length));
  }

  #askPath(path: Uint8Array): void {
    this.#writePath(this.#at.QUERY, path);
  }

  #writePath(at: number, path: Uint8Array): void {
    const { bytes } = this.views;
    if (path.length < PATH_ROOM) bytes.fill(0, at, at + PATH_ROOM);
    bytes.set(path, at);
  }

  #copy(at: number, length: number): Uint8Array {
    return this.views.bytes.slice(at, at + length);
  }

  /** Rethrows a trap with added context, so that it still ends the actor. */
  #call<Result>(operation: string, run: (kernel: TrieExports) => Result): Result {
    if (this.#trap !== undefined) throw this.#trap;
    try {
      return run(this.#exports);
    } catch (error) {
      if (!isTrap(error)) throw error;
      this.#trap = error;
      const { leaves, branches, bytes } = this.usage;
      const trap = error as Error;
      trap.message += ` (trie kernel, ${operation}: ${leaves} leaves, ${branches} branches, ${bytes} bytes)`;
      throw trap;
    }
  }

  #full(): CodedError {
    return new CodedError('TRIE_MEMORY_FULL', 'The memory of these tries has reached its limit.', { ...this.usage });
  }
}
