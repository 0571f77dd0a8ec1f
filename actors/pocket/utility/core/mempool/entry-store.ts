import { fieldBytes, writeTransactionHead } from '#chain/blocks/body.ts';
import { type ByteList, LENGTH_BYTES } from '#chain/encoding/byte-list.ts';
import { type HashList, hashAt } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { invariant } from '#runtime/errors.ts';
import { ABSENT, fitted, KeyTable } from '#wasm/key-table.ts';
import { copyBytes, equalRanges, type Slices, viewOf } from '#wasm/slices.ts';
import { TransactionBatch } from '../ledger/batch/transaction-batch.ts';
import { type BatchRows, ROW_BYTES, TransferColumns } from '../ledger/batch/transfer-columns.ts';
import type { PreparedTransaction } from '../ledger/prepared-transaction.ts';

/** The number of a pending transaction. It is reused after removal, so it is not valid across an await. */
export type Entry = number;

/** The objects of a batch. Without it, tiny batches would take many times their share. */
const BATCH_OVERHEAD_BYTES = 2_048;
/** Compaction builds batches of this many rows, so that blocks can free them one by one. */
const COMPACTED_ROWS = 2_048;
/** Batches may take this multiple of the memory of their pending rows, and SPARE_BYTES more. */
const MAX_WASTE = 4 / 3;
export const SPARE_BYTES = 4 * 2 ** 20;

/** A batch that has pending transactions. */
interface HeldBatch extends BatchRows {
  pending: number;
}

/**
 * Pending transactions in order of arrival, which are found by replay key. An entry names a row of the batch in which
 * its transaction arrived, so nothing is copied or parsed again before a proposal.
 */
export class EntryStore {
  readonly #networkId: string;
  readonly #keys = KeyTable.ofDigests();
  /** The decoded form of all that are not plain transfers. */
  readonly #others = new Map<Entry, PreparedTransaction>();
  /** The same by hex hash. */
  readonly #othersByHash = new Map<string, PreparedTransaction>();
  /** By entry. Null after its removal. */
  readonly #batches: (HeldBatch | null)[] = [];
  #rows = new Uint32Array();
  /** A doubly linked list in order of arrival. */
  #newer = new Int32Array();
  #older = new Int32Array();
  #oldest = ABSENT;
  #newest = ABSENT;
  #heldBytes = 0;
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

  /** The memory of the batches that have pending transactions. */
  get heldBytes(): number {
    return this.#heldBytes;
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
    const own = this.#batches[entry]!.columns.hashes;
    return equalRanges(own, this.#rows[entry]! * HASH_BYTES, hashes, index * HASH_BYTES, HASH_BYTES) ? entry : ABSENT;
  }

  lengthOf(entry: Entry): number {
    const { starts, ends } = this.#batches[entry]!.transactions;
    return ends[this.#rows[entry]!]! - starts[this.#rows[entry]!]!;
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

  /** Adds a transaction whose replay key is not in the store. The batch must own its buffer, and must not change. */
  add(batch: TransactionBatch, index: number): Entry {
    const held = this.#hold(batch);
    const { size } = this;
    const entry = this.#keys.add(batch.replayKeys, index * HASH_BYTES);
    invariant(this.size > size, 'a replay key is pending at most once');
    if (entry >= this.#rows.length) this.#grow();
    if (held.pending++ === 0) this.#heldBytes += memoryOf(held);
    this.#batches[entry] = held;
    this.#rows[entry] = index;
    this.#bytes += batch.lengthOf(index);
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
    this.#bytes -= this.lengthOf(entry);
    const held = this.#batches[entry]!;
    this.#batches[entry] = null;
    if (--held.pending === 0) this.#heldBytes -= memoryOf(held);
  }

  hashesOf(entries: readonly Entry[]): HashList {
    const list = new Uint8Array(entries.length * HASH_BYTES);
    let at = 0;
    for (const entry of entries) {
      const start = this.#rows[entry]! * HASH_BYTES;
      at = copyBytes(this.#batches[entry]!.columns.hashes, start, start + HASH_BYTES, list, at);
    }
    return list;
  }

  replayKeysOf(entries: readonly Entry[]): HashList {
    const list = new Uint8Array(entries.length * HASH_BYTES);
    for (let index = 0; index < entries.length; index++) this.#keys.copyKey(entries[index]!, list, index * HASH_BYTES);
    return list;
  }

  /** A copy of these transactions. */
  toList(entries: readonly Entry[]): ByteList {
    const list = new Uint8Array(entries.reduce((sum, entry) => sum + LENGTH_BYTES + this.lengthOf(entry), 0));
    const view = viewOf(list);
    let at = 0;
    for (const entry of entries) {
      view.setUint32(at, this.lengthOf(entry));
      at = this.#copy(entry, list, at + LENGTH_BYTES);
    }
    return list;
  }

  /** A copy of these transactions, hashed and decoded. Its buffer is a block body. */
  toBatch(entries: readonly Entry[]): TransactionBatch {
    const recall = (_: Slices, columns: TransferColumns): number[] => {
      this.#copyRows(entries, columns);
      return this.hasOthers ? [...entries.keys()].filter((index) => columns.signatureFields[index] === 0) : [];
    };
    const batch = new TransactionBatch(this.#toBody(entries), this.#networkId, { recall });
    for (const index of batch.others) batch.adopt(index, this.#others.get(entries[index]!)!);
    return batch;
  }

  #toBody(entries: readonly Entry[]): Slices {
    const bytes = new Uint8Array(entries.reduce((sum, entry) => sum + fieldBytes(this.lengthOf(entry)), 0));
    const [starts, ends] = [new Uint32Array(entries.length), new Uint32Array(entries.length)];
    for (let index = 0, at = 0; index < entries.length; index++) {
      starts[index] = writeTransactionHead(bytes, at, this.lengthOf(entries[index]!));
      at = this.#copy(entries[index]!, bytes, starts[index]!);
      ends[index] = at;
    }
    return { bytes, starts, ends };
  }

  #copy(entry: Entry, target: Uint8Array, at: number): number {
    const { bytes, starts, ends } = this.#batches[entry]!.transactions;
    return copyBytes(bytes, starts[this.#rows[entry]!]!, ends[this.#rows[entry]!]!, target, at);
  }

  /** Copies a run of neighbours in one batch at a time. */
  #copyRows(entries: readonly Entry[], target: TransferColumns): void {
    for (let first = 0, end = 1; end <= entries.length; end++) {
      const held = this.#batches[entries[first]!]!;
      const row = this.#rows[entries[first]!]!;
      const endRow = row + end - first;
      if (end < entries.length && this.#batches[entries[end]!] === held && this.#rows[entries[end]!] === endRow)
        continue;
      target.copyRows(held.columns, row, endRow, first);
      first = end;
    }
  }

  /** A batch counts again each time that another one has interrupted its admission. */
  #hold({ transactions, columns }: BatchRows): HeldBatch {
    const last = this.#newest === ABSENT ? null : this.#batches[this.#newest]!;
    if (last?.columns === columns) return last;
    if (this.#heldBytes > MAX_WASTE * (this.#bytes + this.size * ROW_BYTES) + SPARE_BYTES) this.#compact();
    return { transactions, columns, pending: 0 };
  }

  #link(older: Entry, newer: Entry): void {
    if (older === ABSENT) this.#oldest = newer;
    else this.#newer[older] = newer;
    if (newer === ABSENT) this.#newest = older;
    else this.#older[newer] = older;
  }

  #grow(): void {
    const { capacity } = this.#keys;
    this.#rows = fitted(this.#rows, capacity);
    this.#newer = fitted(this.#newer, capacity);
    this.#older = fitted(this.#older, capacity);
  }

  /** Moves all entries into new batches, so that a few that stay do not keep large batches in memory. */
  #compact(): void {
    const entries = [...this.allExcept([])];
    this.#heldBytes = 0;
    for (let at = 0; at < entries.length; at += COMPACTED_ROWS) this.#move(entries.slice(at, at + COMPACTED_ROWS));
  }

  #move(entries: readonly Entry[]): void {
    const pending = entries.length;
    const held = { transactions: this.#toBody(entries), columns: new TransferColumns(pending), pending };
    this.#copyRows(entries, held.columns);
    for (let row = 0; row < entries.length; row++) {
      this.#batches[entries[row]!] = held;
      this.#rows[entries[row]!] = row;
    }
    this.#heldBytes += memoryOf(held);
  }
}

function memoryOf({ transactions: { bytes, starts } }: BatchRows): number {
  return BATCH_OVERHEAD_BYTES + bytes.length + starts.length * ROW_BYTES;
}
