import { invariant } from '../../../../../runtime/errors.ts';
import { ABSENT, fitted, KeyTable } from '../../../../../wasm/key-table.ts';
import { copyBytes, equalRanges, viewOf } from '../../../../../wasm/slices.ts';
import { fieldBytes, splitBody, writeTransactionHead } from '../../../chain/blocks/body.ts';
import { type ByteList, LENGTH_BYTES } from '../../../chain/encoding/byte-list.ts';
import { type HashList, hashAt } from '../../../chain/encoding/hash-list.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { HASH_BYTES } from '../../../chain/encoding/sizes.ts';
import { RecentTransfers } from '../batch/recent-transfers.ts';
import { TransactionBatch } from '../batch/transaction-batch.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';

/** The number of a pending transaction. It is reused after removal, so it is not valid across an await. */
export type Entry = number;

const MIN_ARENA_BYTES = 65_536;

/** The bytes, hashes and order of arrival of pending transactions, in typed arrays. They are found by replay key. */
export class EntryStore {
  /** It also has transfers that are not pending, such as deferred gossip. */
  readonly recent = new RecentTransfers();
  readonly #networkId: string;
  readonly #keys = KeyTable.ofDigests();
  /** The decoded form of all that are not plain transfers. */
  readonly #others = new Map<Entry, PreparedTransaction>();
  /** The same by hex hash. */
  readonly #othersByHash = new Map<string, PreparedTransaction>();
  #hashes = new Uint8Array();
  #starts = new Uint32Array();
  #lengths = new Uint32Array();
  /** A doubly linked list in order of arrival. */
  #newer = new Int32Array();
  #older = new Int32Array();
  #oldest = ABSENT;
  #newest = ABSENT;
  /** The bytes of the transactions. It is appended to, and replaced by a compact copy when it is full. */
  #arena = new Uint8Array();
  #arenaEnd = 0;
  #bytes = 0;

  constructor(networkId: string) {
    this.#networkId = networkId;
  }

  get size(): number {
    return this.#keys.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** All entries are below this. */
  get capacity(): number {
    return this.#keys.capacity;
  }

  /** ABSENT if the store is empty. */
  get oldest(): Entry {
    return this.#oldest;
  }

  /** The entry that arrived next, or ABSENT. */
  after(entry: Entry): Entry {
    return this.#newer[entry]!;
  }

  /** All entries but these, oldest first. */
  allExcept(unwanted: readonly Entry[]): Int32Array {
    const isUnwanted = new Uint8Array(this.capacity);
    for (const entry of unwanted) isUnwanted[entry] = 1;
    const entries = new Int32Array(this.size);
    let count = 0;
    for (let entry = this.#oldest; entry !== ABSENT; entry = this.#newer[entry]!) {
      if (isUnwanted[entry] === 0) entries[count++] = entry;
    }
    return entries.subarray(0, count);
  }

  /** The entry with the replay key at this index of the list, or ABSENT. */
  find(replayKeys: HashList, index: number): Entry {
    return this.#keys.find(replayKeys, index * HASH_BYTES);
  }

  /** Like `find`, but only if it also has the same signature. */
  findExactly({ replayKeys, hashes }: { replayKeys: HashList; hashes: HashList }, index: number): Entry {
    const entry = this.find(replayKeys, index);
    if (entry === ABSENT) return ABSENT;
    return equalRanges(this.#hashes, entry * HASH_BYTES, hashes, index * HASH_BYTES, HASH_BYTES) ? entry : ABSENT;
  }

  lengthOf(entry: Entry): number {
    return this.#lengths[entry]!;
  }

  /** Null for a plain transfer. */
  other(entry: Entry): PreparedTransaction | null {
    return this.#others.get(entry) ?? null;
  }

  /** True if any entry is not a plain transfer. */
  get hasOthers(): boolean {
    return this.#others.size > 0;
  }

  /** Gives a hashed batch the decodings of those that are pending, with the results of their evidence and relay proofs. */
  shareDecodings(batch: TransactionBatch): void {
    for (const index of batch.others) {
      const other = this.#othersByHash.get(toHex(hashAt(batch.hashes, index)));
      if (other !== undefined) batch.adopt(index, other);
    }
  }

  /** Copies a transaction whose replay key is not in the store. */
  add(batch: TransactionBatch, index: number): Entry {
    const { bytes, starts, ends } = batch.transactions;
    const length = batch.lengthOf(index);
    if (this.#arenaEnd + length > this.#arena.length) this.#compact(length);
    const { size } = this;
    const entry = this.#keys.add(batch.replayKeys, index * HASH_BYTES);
    invariant(this.size > size, 'a replay key is pending at most once');
    if (entry >= this.#starts.length) this.#grow();
    copyBytes(batch.hashes, index * HASH_BYTES, (index + 1) * HASH_BYTES, this.#hashes, entry * HASH_BYTES);
    this.#starts[entry] = this.#arenaEnd;
    this.#lengths[entry] = length;
    this.#arenaEnd = copyBytes(bytes, starts[index]!, ends[index]!, this.#arena, this.#arenaEnd);
    this.#bytes += length;
    const other = batch.other(index);
    if (other !== null) {
      this.#others.set(entry, other);
      this.#othersByHash.set(other.hashHex, other);
    }
    this.#link(this.#newest, entry);
    this.#link(entry, ABSENT);
    return entry;
  }

  remove(entry: Entry): void {
    const { size } = this;
    this.#keys.deleteEntry(entry);
    invariant(this.size < size, 'only a pending entry is removed');
    this.#link(this.#older[entry]!, this.#newer[entry]!);
    const other = this.other(entry);
    if (other !== null) this.#othersByHash.delete(other.hashHex);
    this.#others.delete(entry);
    this.#bytes -= this.#lengths[entry]!;
  }

  hashesOf(entries: readonly Entry[]): HashList {
    const list = new Uint8Array(entries.length * HASH_BYTES);
    let at = 0;
    for (const entry of entries) at = copyBytes(this.#hashes, entry * HASH_BYTES, (entry + 1) * HASH_BYTES, list, at);
    return list;
  }

  replayKeysOf(entries: readonly Entry[]): HashList {
    const list = new Uint8Array(entries.length * HASH_BYTES);
    for (let index = 0; index < entries.length; index++) this.#keys.copyKey(entries[index]!, list, index * HASH_BYTES);
    return list;
  }

  /** A copy of these transactions. */
  toList(entries: readonly Entry[]): ByteList {
    const list = new Uint8Array(entries.reduce((sum, entry) => sum + LENGTH_BYTES + this.#lengths[entry]!, 0));
    const view = viewOf(list);
    let at = 0;
    for (const entry of entries) {
      view.setUint32(at, this.#lengths[entry]!);
      at = this.#copy(entry, list, at + LENGTH_BYTES);
    }
    return list;
  }

  /** A copy of these transactions, hashed and decoded. Its buffer is a block body. */
  toBatch(entries: readonly Entry[]): TransactionBatch {
    const body = new Uint8Array(entries.reduce((sum, entry) => sum + fieldBytes(this.#lengths[entry]!), 0));
    let at = 0;
    for (const entry of entries) at = this.#copy(entry, body, writeTransactionHead(body, at, this.#lengths[entry]!));
    const batch = new TransactionBatch(splitBody(body), this.#networkId, this.recent);
    for (const index of batch.unseen) {
      const entry = entries[index]!;
      copyBytes(this.#hashes, entry * HASH_BYTES, (entry + 1) * HASH_BYTES, batch.hashes, index * HASH_BYTES);
      this.#keys.copyKey(entry, batch.replayKeys, index * HASH_BYTES);
    }
    for (const index of batch.others) batch.adopt(index, this.#others.get(entries[index]!)!);
    return batch;
  }

  #copy(entry: Entry, target: Uint8Array, at: number): number {
    const start = this.#starts[entry]!;
    return copyBytes(this.#arena, start, start + this.#lengths[entry]!, target, at);
  }

  #link(older: Entry, newer: Entry): void {
    if (older === ABSENT) this.#oldest = newer;
    else this.#newer[older] = newer;
    if (newer === ABSENT) this.#newest = older;
    else this.#older[newer] = older;
  }

  #grow(): void {
    const { capacity } = this.#keys;
    this.#hashes = fitted(this.#hashes, capacity * HASH_BYTES);
    this.#starts = fitted(this.#starts, capacity);
    this.#lengths = fitted(this.#lengths, capacity);
    this.#newer = fitted(this.#newer, capacity);
    this.#older = fitted(this.#older, capacity);
  }

  /** Leaves half of the new arena free, so that a transaction is moved about once. */
  #compact(neededBytes: number): void {
    const arena = new Uint8Array(Math.max(MIN_ARENA_BYTES, 2 * (this.#bytes + neededBytes)));
    this.#arenaEnd = 0;
    for (let entry = this.#oldest; entry !== ABSENT; entry = this.after(entry)) {
      const start = this.#arenaEnd;
      this.#arenaEnd = this.#copy(entry, arena, start);
      this.#starts[entry] = start;
    }
    this.#arena = arena;
  }
}
