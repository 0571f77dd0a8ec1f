import { CodedError } from '#runtime/errors.ts';
import type { TrieKernel } from './kernel.ts';
import { HASH_BYTES, PATH_ROOM, requireKey, requirePath, requireWeight, TOTALS_BYTES } from './spec.ts';

/** Sets a key, or deletes it if the value is null. */
export interface TrieEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
  /** Sum tries only. Unsigned 64-bit, 0 by default. */
  readonly weight?: bigint;
}

/** Entries of equal size, with all keys concatenated in one array and all values in another. */
export interface PackedEntries {
  readonly count: number;
  readonly keys: Uint8Array;
  readonly keyBytes: number;
  readonly values: Uint8Array;
  readonly valueBytes: number;
  /** Sum tries only. */
  readonly weights?: BigUint64Array;
}

/**
 * Entries that are written straight into the kernel's memory, so that none needs an object or a buffer. Only for plain
 * tries that hash their keys and values.
 */
export interface EntrySource {
  /** The number of entries. */
  readonly length: number;
  readonly keyBytes: number;
  readonly maxValueBytes: number;
  writeKey(index: number, target: Uint8Array, at: number): void;
  /** Returns the position after the value. An empty value deletes the key. */
  writeValue(index: number, target: Uint8Array, at: number): number;
}

/** A leaf in the stored form of another trie with the same options. */
export interface ImportedLeaf {
  readonly path: Uint8Array;
  /** The digest of the value if the trie hashes values, otherwise the value. */
  readonly stored: Uint8Array;
  readonly weight?: bigint;
}

/** Maximum batch size, unless a single entry is larger. A batch stays in the CPU cache while it is hashed. */
const BATCH_BYTES = 262_144;

/** @throws CodedError TRIE_KEY_INVALID, TRIE_WEIGHT_INVALID, TRIE_MEMORY_FULL */
export function stageEntries(kernel: TrieKernel, entries: readonly TrieEntry[]): void {
  const writer = new BatchWriter(kernel, false);
  for (const { key, value, weight = 0n } of entries) {
    requireKey(kernel.spec, key);
    if (kernel.spec.sum && value !== null) requireWeight(weight);
    writer.add(key, value, weight);
  }
  writer.flush();
}

/** @throws CodedError TRIE_KEY_INVALID, TRIE_VALUE_INVALID, TRIE_WEIGHT_INVALID, TRIE_MEMORY_FULL */
export function stageLeaves(kernel: TrieKernel, leaves: readonly ImportedLeaf[]): void {
  const { spec } = kernel;
  const writer = new BatchWriter(kernel, true);
  for (const { path, stored, weight = 0n } of leaves) {
    requirePath(spec, path);
    if (spec.sum) requireWeight(weight);
    if (spec.hashesValues && stored.length !== HASH_BYTES) {
      throw new CodedError('TRIE_VALUE_INVALID', `A leaf of this trie holds ${HASH_BYTES} bytes.`, {
        length: stored.length,
      });
    }
    writer.add(path, stored, weight);
  }
  writer.flush();
}

/** Collects entries of any length and sends them to the kernel batch by batch. */
class BatchWriter {
  readonly #kernel: TrieKernel;
  readonly #raw: boolean;
  /** For unhashed values: the bytes of the leaf encoding before and after the value. */
  readonly #head: number;
  readonly #tail: number;
  #keys: Uint8Array[] = [];
  #values: (Uint8Array | null)[] = [];
  #weights: bigint[] = [];
  #bytes = 0;

  constructor(kernel: TrieKernel, raw: boolean) {
    const { hashesValues, pathBytes, sum } = kernel.spec;
    this.#kernel = kernel;
    this.#raw = raw;
    this.#head = hashesValues ? 0 : 1 + pathBytes;
    this.#tail = hashesValues || !sum ? 0 : TOTALS_BYTES;
  }

  add(key: Uint8Array, value: Uint8Array | null, weight: bigint): void {
    const bytes = this.#keyBytes(key) + this.#head + (value?.length ?? 0) + this.#tail;
    const isFull = this.#keys.length === this.#kernel.batchMax || this.#bytes + bytes > BATCH_BYTES;
    if (isFull && this.#keys.length > 0) this.flush();
    this.#keys.push(key);
    this.#values.push(value);
    this.#weights.push(weight);
    this.#bytes += bytes;
  }

  flush(): void {
    const kernel = this.#kernel;
    const count = this.#keys.length;
    if (count === 0) return;
    const keys = kernel.openInput(Math.max(this.#bytes, BATCH_BYTES));
    const values = this.#writeKeys(keys);
    const deletes = this.#writeValues(values);
    if (kernel.spec.sum) kernel.views.weights.set(this.#weights);
    const { keyBytes, valueBytes } = this.#lengths();
    kernel.stage({ count, keys, keyBytes, values, valueBytes, deletes, raw: this.#raw });
    this.#keys = [];
    this.#values = [];
    this.#weights = [];
    this.#bytes = 0;
  }

  /** An imported path is padded to the kernel's path size. */
  #keyBytes(key: Uint8Array): number {
    return this.#raw ? PATH_ROOM : key.length;
  }

  #writeKeys(address: number): number {
    const { bytes, keyOffsets } = this.#kernel.views;
    let at = address;
    for (const [i, key] of this.#keys.entries()) {
      keyOffsets[i] = at;
      if (this.#raw) bytes.fill(0, at, at + PATH_ROOM);
      bytes.set(key, at);
      at += this.#keyBytes(key);
    }
    keyOffsets[this.#keys.length] = at;
    return at;
  }

  /** Returns true if any entry is a deletion. */
  #writeValues(address: number): boolean {
    const { bytes, valueOffsets } = this.#kernel.views;
    const flags = this.#kernel.deleteFlags;
    let deletes = false;
    let at = address;
    for (const [i, value] of this.#values.entries()) {
      valueOffsets[i] = at;
      at += this.#head;
      bytes[flags + i] = value === null ? 1 : 0;
      if (value === null) deletes = true;
      else bytes.set(value, at);
      at += (value?.length ?? 0) + this.#tail;
    }
    valueOffsets[this.#values.length] = at;
    return deletes;
  }

  /** The common length of the keys, and of the values; -1 if they vary. */
  #lengths(): { keyBytes: number; valueBytes: number } {
    return { keyBytes: oneLength(this.#keys), valueBytes: oneLength(this.#values) };
  }
}

function oneLength(arrays: readonly (Uint8Array | null)[]): number {
  const length = arrays[0]?.length ?? 0;
  for (const array of arrays) if ((array?.length ?? 0) !== length) return -1;
  return length;
}

/** @throws CodedError TRIE_OPTIONS_INVALID, TRIE_MEMORY_FULL */
export function stageSource(kernel: TrieKernel, source: EntrySource): void {
  const { sum, hashesPaths, hashesValues } = kernel.spec;
  if (sum || !hashesPaths || !hashesValues) {
    throw new CodedError('TRIE_OPTIONS_INVALID', 'An entry source needs a plain trie that hashes keys and values.');
  }
  for (let first = 0; first < source.length;) first += stageSourceBatch(kernel, source, first);
}

/** Returns the number of entries that the batch took. */
function stageSourceBatch(kernel: TrieKernel, source: EntrySource, first: number): number {
  const { keyBytes, maxValueBytes } = source;
  const most = Math.min(kernel.batchMax, source.length - first);
  const inputBytes = Math.max(BATCH_BYTES, most * keyBytes + maxValueBytes);
  const keys = kernel.openInput(inputBytes);
  const values = keys + most * keyBytes;
  const lastStart = keys + inputBytes - maxValueBytes;
  const { bytes, valueOffsets } = kernel.views;
  const flags = kernel.deleteFlags;
  let count = 0;
  let at = values;
  for (; count < most && at <= lastStart; count++) {
    source.writeKey(first + count, bytes, keys + count * keyBytes);
    valueOffsets[count] = at;
    const end = source.writeValue(first + count, bytes, at);
    bytes[flags + count] = end === at ? 1 : 0;
    at = end;
  }
  valueOffsets[count] = at;
  kernel.stage({ count, keys, keyBytes, values, valueBytes: -1, deletes: true, raw: false });
  return count;
}

/** Copies entries of equal size to the kernel in bulk. @throws CodedError TRIE_KEY_INVALID, TRIE_MEMORY_FULL */
export function stagePacked(kernel: TrieKernel, entries: PackedEntries): void {
  const { count, keys, keyBytes, values, valueBytes, weights } = entries;
  requirePacked(kernel, entries);
  if (!kernel.spec.hashesValues) {
    stageEntries(kernel, unpack(entries));
    return;
  }
  const bytesEach = keyBytes + valueBytes;
  const most = Math.max(1, Math.min(kernel.batchMax, Math.floor(BATCH_BYTES / bytesEach)));
  for (let first = 0; first < count; first += most) {
    const batch = Math.min(most, count - first);
    const address = kernel.openInput(Math.max(batch * bytesEach, BATCH_BYTES));
    const valuesAt = address + batch * keyBytes;
    const { views } = kernel;
    views.bytes.set(keys.subarray(first * keyBytes, (first + batch) * keyBytes), address);
    views.bytes.set(values.subarray(first * valueBytes, (first + batch) * valueBytes), valuesAt);
    if (weights !== undefined) views.weights.set(weights.subarray(first, first + batch));
    else if (kernel.spec.sum) views.weights.fill(0n, 0, batch);
    kernel.stage({ count: batch, keys: address, keyBytes, values: valuesAt, valueBytes, deletes: false, raw: false });
  }
}

function requirePacked({ spec }: TrieKernel, entries: PackedEntries): void {
  const { count, keys, keyBytes, values, valueBytes, weights } = entries;
  const isWhole = keys.length === count * keyBytes && values.length === count * valueBytes;
  const hasWeights = weights === undefined || weights.length === count;
  if (isWhole && hasWeights && (spec.hashesPaths || keyBytes >= spec.pathBytes)) return;
  throw new CodedError('TRIE_KEY_INVALID', 'The packed entries do not match their declared sizes.', {
    count,
    keyBytes,
    valueBytes,
  });
}

/** Unhashed values are staged as single entries, because each needs its own leaf encoding. */
function unpack({ count, keys, keyBytes, values, valueBytes, weights }: PackedEntries): TrieEntry[] {
  return Array.from({ length: count }, (_, i) => ({
    key: keys.subarray(i * keyBytes, (i + 1) * keyBytes),
    value: values.subarray(i * valueBytes, (i + 1) * valueBytes),
    weight: weights?.[i] ?? 0n,
  }));
}
