import { type ByteList, joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { encodedWeight } from '#chain/transactions/weight.ts';
import type { Steps } from '#runtime/util/steps.ts';
import { ABSENT, KeyTable } from '#wasm/key-table.ts';
import { toArrays } from '#wasm/slices.ts';
import type { Batch, JournalRecord } from './format.ts';

/** The bytes to hash between two turns of the event loop. */
const HASHED_BYTES = 2 ** 20;

interface Waiting {
  readonly height: bigint;
  readonly transactions: readonly Uint8Array[];
}

/** Journaled transactions that are not in the mempool yet. Each waits for the chain to reach its batch's height. */
export class ReplayQueue {
  #waiting: Waiting[] = [];
  #size = 0;
  /** What `load` has visited since its last pause. */
  #stepBytes = 0;

  /** In transactions. */
  get size(): number {
    return this.#size;
  }

  /** Adds the transactions of a file, oldest first, except those that a later record has forgotten. */
  *load(records: readonly JournalRecord[]): Steps {
    const forgotten = KeyTable.ofDigests();
    const isKept = (bytes: Uint8Array): boolean =>
      forgotten.size === 0 || forgotten.find(transactionHash(bytes), 0) === ABSENT;
    const newestFirst: Waiting[] = [];
    for (const record of records.toReversed()) {
      for (const { height, transactions } of record.batches.toReversed()) {
        newestFirst.push({ height, transactions: yield* this.#filter(transactions, isKept) });
      }
      for (let at = 0; at < record.forgotten.length; at += HASH_BYTES) forgotten.add(record.forgotten, at);
    }
    for (const { height, transactions } of newestFirst.reverse()) this.add(height, transactions);
  }

  *#filter(list: ByteList, isKept: (bytes: Uint8Array) => boolean): Steps<Uint8Array[]> {
    const kept: Uint8Array[] = [];
    for (const bytes of toArrays(splitByteList(list))) {
      if (isKept(bytes)) kept.push(bytes);
      this.#stepBytes += bytes.length;
      if (this.#stepBytes < HASHED_BYTES) continue;
      this.#stepBytes = 0;
      yield;
    }
    return kept;
  }

  add(height: bigint, transactions: readonly Uint8Array[]): void {
    if (transactions.length === 0) return;
    this.#waiting.push({ height, transactions });
    this.#size += transactions.length;
  }

  toBatches(): Batch[] {
    return this.#waiting.map(({ height, transactions }) => ({ height, transactions: joinByteList(transactions) }));
  }

  hasDue(height: bigint): boolean {
    return this.#waiting.some((batch) => batch.height <= height);
  }

  /** The oldest transactions that are due at this height, up to a weight. They stay queued until `remove`. */
  peek(height: bigint, limit: number): Uint8Array[] {
    const due: Uint8Array[] = [];
    let weight = 0;
    for (const batch of this.#waiting) {
      for (const bytes of batch.height <= height ? batch.transactions : []) {
        if (weight >= limit) return due;
        due.push(bytes);
        weight += encodedWeight(1, bytes.length);
      }
    }
    return due;
  }

  /** Removes the `count` transactions that `peek` returned for this height. */
  remove(height: bigint, count: number): void {
    let left = count;
    this.#waiting = this.#waiting.flatMap((batch) => {
      if (left === 0 || batch.height > height) return batch;
      const transactions = batch.transactions.slice(left);
      left -= batch.transactions.length - transactions.length;
      return transactions.length === 0 ? [] : { height: batch.height, transactions };
    });
    this.#size -= count;
  }
}
