import { extname } from 'node:path';
import { Piscina } from 'piscina';
import { CodedError } from '../../runtime/errors.ts';
import type { SliceAlgorithm } from '../hash/hash-slices.ts';
import { concatBytes, type Slices } from '../slices.ts';
import { packedOffsets } from './verify-format.ts';
import type { PoolTask } from './verify-worker.ts';

/** Threads share the work evenly, within these limits. A signature costs a third more in tasks of 64 than of 256. */
const TASK_SIGNATURES_MIN = 64;
const TASK_HASHES_MIN = 256;
/** About 40 ms of signatures, which is cheap to repeat after a crash. */
const TASK_ITEMS_MAX = 2_048;

/** Maximum pending signatures and hashes: two hashes for each transaction in the largest block, and as much again. */
const PENDING_ITEMS_MAX = 40_000;
/** Maximum size of the pending work. It matters only for large messages. */
const PENDING_BYTES_MAX = 32 * 1024 * 1024;

/** Idle threads exit after this time, so a node without bursts has none. Starting one takes 50 ms. */
const IDLE_MS = 30_000;

export interface VerifyPoolOptions {
  /** Maximum number of threads: the cores that the actors leave free. */
  readonly threads: number;
  /** The worker module. Tests substitute one that fails. */
  readonly worker?: URL;
}

/**
 * Verifies signatures, by the rule in ed25519/ed25519.ts, and hashes on worker threads. A task of any size costs the
 * caller 0.1 ms and adds 0.3 ms of latency, so small batches are better done in place. The queue is bounded.
 */
export class VerifyPool {
  readonly #pool: Piscina<PoolTask, Uint8Array>;
  readonly #threads: number;
  #pendingItems = 0;
  #pendingBytes = 0;
  #closed = false;

  constructor(options: VerifyPoolOptions) {
    // The worker is either compiled with this file, or run directly by a Node version that strips types.
    const worker = options.worker ?? new URL(`./verify-worker${extname(import.meta.url)}`, import.meta.url);
    this.#threads = Math.max(1, options.threads);
    this.#pool = new Piscina({
      filename: worker.href,
      minThreads: 0,
      maxThreads: this.#threads,
      idleTimeout: IDLE_MS,
      // A thread blocked in Atomics.wait does not notice its termination, and was slower in every measurement.
      atomics: 'disabled',
    });
  }

  /** False while the queue is more than half full. */
  get ready(): boolean {
    return this.#pendingItems < PENDING_ITEMS_MAX / 2 && this.#pendingBytes < PENDING_BYTES_MAX / 2;
  }

  /**
   * Like `verifyPacked`. Do not modify the input until the promise settles.
   * @throws CodedError VERIFY_QUEUE_FULL (nothing was done), VERIFY_POOL_FAILED (a task killed two threads),
   * VERIFY_POOL_CLOSED
   */
  verify(packed: Uint8Array): Promise<Uint8Array> {
    const offsets = packedOffsets(packed);
    return this.#split(offsets.length - 1, packed.length, TASK_SIGNATURES_MIN, (from, to) => ({
      bytes: new Uint8Array(packed.subarray(offsets[from], offsets[to])),
    }));
  }

  /** Like `hashSlices`. @throws as `verify` */
  hash(algorithm: SliceAlgorithm, { bytes, starts, ends }: Slices): Promise<Uint8Array> {
    return this.#split(starts.length, bytes.length, TASK_HASHES_MIN, (from, to) => {
      const base = starts[from]!;
      return {
        algorithm,
        bytes: new Uint8Array(bytes.subarray(base, ends[to - 1])),
        starts: starts.subarray(from, to).map((start) => start - base),
        ends: ends.subarray(from, to).map((end) => end - base),
      };
    });
  }

  /** Stops the threads. Unfinished tasks fail with VERIFY_POOL_CLOSED. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#pool.destroy();
  }

  /** Runs the items as tasks and concatenates their results. @param taskOf copies a range of the items */
  async #split(
    items: number,
    bytes: number,
    taskMin: number,
    taskOf: (from: number, to: number) => PoolTask,
  ): Promise<Uint8Array> {
    if (this.#closed) throw closed();
    this.#reserve(items, bytes);
    const size = Math.min(TASK_ITEMS_MAX, Math.max(taskMin, Math.ceil(items / this.#threads)));
    const tasks: Promise<Uint8Array>[] = [];
    for (let from = 0; from < items; from += size)
      tasks.push(this.#run(() => taskOf(from, Math.min(items, from + size))));
    // Wait for all tasks even if one fails, because running tasks still count as pending.
    await Promise.allSettled(tasks);
    this.#pendingItems -= items;
    this.#pendingBytes -= bytes;
    return concatBytes(await Promise.all(tasks));
  }

  #reserve(items: number, bytes: number): void {
    if (this.#pendingItems + items > PENDING_ITEMS_MAX || this.#pendingBytes + bytes > PENDING_BYTES_MAX) {
      throw new CodedError('VERIFY_QUEUE_FULL', 'Too many signatures are waiting for verification. Retry shortly.', {
        pending: this.#pendingItems,
        refused: items,
        limit: PENDING_ITEMS_MAX,
      });
    }
    this.#pendingItems += items;
    this.#pendingBytes += bytes;
  }

  /** A task fails only if its thread dies. It is then retried once on another thread. */
  async #run(newTask: () => PoolTask): Promise<Uint8Array> {
    try {
      return await this.#runOnce(newTask());
    } catch {
      if (this.#closed) throw closed();
    }
    try {
      return await this.#runOnce(newTask());
    } catch (error) {
      if (this.#closed) throw closed();
      const message = 'Two threads crashed on the same batch of signatures. See the log for the reason.';
      throw new CodedError('VERIFY_POOL_FAILED', message, {}, { cause: error });
    }
  }

  #runOnce(task: PoolTask): Promise<Uint8Array> {
    return this.#pool.run(task, { transferList: [task.bytes.buffer as ArrayBuffer] });
  }
}

function closed(): CodedError {
  return new CodedError('VERIFY_POOL_CLOSED', 'The signature verification pool is closed.');
}
