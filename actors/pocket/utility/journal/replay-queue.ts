import { toArrays } from '../../../../wasm/slices.ts';
import { joinByteList, splitByteList } from '../../chain/encoding/byte-list.ts';
import { hexHashes } from '../../chain/encoding/hash-list.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { transactionHash } from '../../chain/transactions/transaction.ts';
import { encodedWeight } from '../../chain/transactions/weight.ts';
import type { Batch, JournalRecord } from './format.ts';

interface Waiting {
  readonly height: bigint;
  readonly transactions: readonly Uint8Array[];
}

/** Journaled transactions that are not in the mempool yet. Each waits for the chain to reach its batch's height. */
export class ReplayQueue {
  #waiting: Waiting[] = [];
  #size = 0;

  /** In transactions. */
  get size(): number {
    return this.#size;
  }

  /** Adds the transactions of a file, oldest first, except those that a later record has forgotten. */
  load(records: readonly JournalRecord[]): void {
    const forgotten = new Set<string>();
    const isKept = (bytes: Uint8Array): boolean =>
      forgotten.size === 0 || !forgotten.has(toHex(transactionHash(bytes)));
    const newestFirst: Waiting[] = [];
    for (const record of records.toReversed()) {
      for (const { height, transactions } of record.batches.toReversed()) {
        newestFirst.push({ height, transactions: toArrays(splitByteList(transactions)).filter(isKept) });
      }
      for (const hash of hexHashes(record.forgotten)) forgotten.add(hash);
    }
    for (const { height, transactions } of newestFirst.reverse()) this.add(height, transactions);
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
