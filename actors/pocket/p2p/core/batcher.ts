import { encodeList, LENGTH_BYTES, type ListLimits } from './list.ts';

/** A gossip message costs about the same at any size: unbatched gossip takes four times the CPU time. */
export const BATCH_BYTES = 64 * 1024;
/** Maximum time a transaction waits for its batch to fill: a fifth of the usual block interval. */
export const BATCH_DELAY_MS = 100;

export interface Batch {
  readonly bytes: Uint8Array;
  readonly transactions: number;
}

/** Limits of a batch, sent or received. */
export function batchLimits(maxTransactionBytes: number): ListLimits & { readonly maxBytes: number } {
  const maxBytes = Math.max(BATCH_BYTES, maxTransactionBytes + LENGTH_BYTES);
  return { maxItems: Math.floor(maxBytes / (LENGTH_BYTES + 1)), maxItemBytes: maxTransactionBytes, maxBytes };
}

/** Collects transactions into batches. It holds at most one: a full batch is returned immediately. */
export class Batcher {
  #waiting: Uint8Array[] = [];
  #bytes = 0;
  #sinceMs = 0;

  /** Adds a transaction. Returns the previous batch if the transaction did not fit in it. */
  add(transaction: Uint8Array, nowMs: number): Batch | undefined {
    const bytes = LENGTH_BYTES + transaction.length;
    const full = this.#bytes + bytes > BATCH_BYTES ? this.take() : undefined;
    if (this.#waiting.length === 0) this.#sinceMs = nowMs;
    this.#waiting.push(transaction);
    this.#bytes += bytes;
    return full;
  }

  /** When the current batch is due, or undefined if it is empty. */
  get dueMs(): number | undefined {
    return this.#waiting.length === 0 ? undefined : this.#sinceMs + BATCH_DELAY_MS;
  }

  take(): Batch | undefined {
    if (this.#waiting.length === 0) return undefined;
    const batch = { bytes: encodeList(this.#waiting), transactions: this.#waiting.length };
    this.#waiting = [];
    this.#bytes = 0;
    return batch;
  }
}
