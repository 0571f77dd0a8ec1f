import { extname } from 'node:path';
import { Piscina } from 'piscina';
import { CodedError } from '../../runtime/errors.ts';
import { verifyBatch } from './ed25519.ts';
import { PUBLIC_KEY_BYTES, packedBytes, packSignatures, SIGNATURE_BYTES, type SignedMessage } from './verify-format.ts';

export type { SignedMessage } from './verify-format.ts';

/**
 * Batches up to this size are verified on the calling thread. On two busy cores, a pool task of any size costs the
 * caller 0.07 to 0.1 ms and adds 0.3 ms of latency. Eight signatures block the actor for less than 0.3 ms (one: 0.1
 * ms), which does not affect consensus and avoids waking or starting a thread. At sixteen, the handover is at most a
 * fifth of the work.
 */
export const MAX_INLINE_BATCH = 8;

/**
 * Minimum signatures per task when a batch is split among threads. Larger tasks cost less per signature (64: 22 µs,
 * 256: 16 µs).
 */
const TASK_SIGNATURES_MIN = 64;
/** Maximum signatures per task: 4 ms of work, which is cheap to repeat after a crash. */
const TASK_SIGNATURES_MAX = 256;

/** Maximum pending signatures. One core verifies them in 0.2 s; with a longer queue the results would be stale. */
const PENDING_SIGNATURES_MAX = 8192;
/** Maximum packed size of the pending signatures. It matters only for large messages. */
const PENDING_BYTES_MAX = 32 * 1024 * 1024;

/** Idle threads exit after this time, so a node without bursts has none. Starting one takes 50 ms. */
const IDLE_MS = 30_000;

export interface VerifyPoolOptions {
  /** Maximum number of threads: the cores that the actors leave free. */
  readonly threads: number;
  /** The worker module. Tests substitute one that fails. */
  readonly worker?: URL;
}

/** Counters since the start, for the metrics of the actor that owns the pool. */
export interface VerifyPoolCounts {
  /** Signatures verified on the caller's thread. */
  readonly inPlace: number;
  /** Signatures verified by the pool. */
  readonly pooled: number;
  /** Signatures refused because the queue was full. */
  readonly refused: number;
  /** Tasks retried because their thread died. */
  readonly retried: number;
}

/**
 * Verifies large batches of signatures on worker threads, by the rule in ed25519/ed25519.ts. The queue is bounded:
 * callers must stop accepting external work while `ready` is false.
 */
export class VerifyPool {
  readonly #pool: Piscina<Uint8Array, Uint8Array>;
  readonly #threads: number;
  readonly #counts = { inPlace: 0, pooled: 0, refused: 0, retried: 0 };
  #pendingSignatures = 0;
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

  /** False while the queue is more than half full. Callers should then stop accepting external work. */
  get ready(): boolean {
    return this.#pendingSignatures < PENDING_SIGNATURES_MAX / 2 && this.#pendingBytes < PENDING_BYTES_MAX / 2;
  }

  get counts(): VerifyPoolCounts {
    return { ...this.#counts };
  }

  /**
   * Returns the results in the order of the items. A key or signature of the wrong length is invalid. Do not modify
   * the items until the promise settles.
   * @throws CodedError VERIFY_QUEUE_FULL (nothing was verified), VERIFY_POOL_FAILED (a task killed two threads),
   * VERIFY_POOL_CLOSED, KERNEL_MISSING, KERNEL_FAILED
   */
  async verifyBatch(items: readonly SignedMessage[]): Promise<boolean[]> {
    if (this.#closed) throw closed();
    if (items.length <= MAX_INLINE_BATCH) {
      this.#counts.inPlace += items.length;
      return verifyBatch(items);
    }
    const wellFormed = items.filter(isWellFormed);
    const bytes = wellFormed.reduce((sum, item) => sum + packedBytes(item), 0);
    this.#reserve(wellFormed.length, bytes);
    try {
      const tasks = tasksOf(wellFormed, this.#threads).map((task) => this.#run(task));
      // Wait for all tasks even if one fails, because running tasks still count as pending.
      await Promise.allSettled(tasks);
      const verdicts = (await Promise.all(tasks)).flat();
      this.#counts.pooled += wellFormed.length;
      let next = 0;
      return items.map((item) => isWellFormed(item) && verdicts[next++] === true);
    } finally {
      this.#pendingSignatures -= wellFormed.length;
      this.#pendingBytes -= bytes;
    }
  }

  /** Stops the threads. Unfinished tasks fail with VERIFY_POOL_CLOSED. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#pool.destroy();
  }

  #reserve(signatures: number, bytes: number): void {
    const full =
      this.#pendingSignatures + signatures > PENDING_SIGNATURES_MAX || this.#pendingBytes + bytes > PENDING_BYTES_MAX;
    if (full) {
      this.#counts.refused += signatures;
      throw new CodedError('VERIFY_QUEUE_FULL', 'Too many signatures are waiting for verification. Retry shortly.', {
        pending: this.#pendingSignatures,
        refused: signatures,
        limit: PENDING_SIGNATURES_MAX,
      });
    }
    this.#pendingSignatures += signatures;
    this.#pendingBytes += bytes;
  }

  /** Verification never throws, so a task fails only if its thread dies. It is then retried once on another thread. */
  async #run(task: readonly SignedMessage[]): Promise<boolean[]> {
    try {
      return await this.#runOnce(task);
    } catch {
      if (this.#closed) throw closed();
      this.#counts.retried++;
    }
    try {
      return await this.#runOnce(task);
    } catch (error) {
      if (this.#closed) throw closed();
      const message = 'Two threads crashed on the same batch of signatures. See the log for the reason.';
      throw new CodedError('VERIFY_POOL_FAILED', message, { signatures: task.length }, { cause: error });
    }
  }

  async #runOnce(task: readonly SignedMessage[]): Promise<boolean[]> {
    const packed = packSignatures(task);
    const verdicts = await this.#pool.run(packed, { transferList: [packed.buffer] });
    return Array.from(verdicts, (verdict) => verdict === 1);
  }
}

function isWellFormed({ publicKey, signature }: SignedMessage): boolean {
  return publicKey.length === PUBLIC_KEY_BYTES && signature.length === SIGNATURE_BYTES;
}

function tasksOf(items: readonly SignedMessage[], threads: number): SignedMessage[][] {
  const share = Math.ceil(items.length / threads);
  const size = Math.min(TASK_SIGNATURES_MAX, Math.max(TASK_SIGNATURES_MIN, share));
  const tasks: SignedMessage[][] = [];
  for (let i = 0; i < items.length; i += size) tasks.push(items.slice(i, i + size));
  return tasks;
}

function closed(): CodedError {
  return new CodedError('VERIFY_POOL_CLOSED', 'The signature verification pool is closed.');
}
