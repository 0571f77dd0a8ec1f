import { Piscina } from 'piscina';
import { entryUrl } from '#runtime/built.ts';
import { afterAwake, type Clock } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { SliceAlgorithm } from '../hash/hash-slices.ts';
import { concatBytes, type GappedSlices, type Slices } from '../slices.ts';
import type { SignedSlices } from './verify-format.ts';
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

/** A full queue takes one core about a second. Threads that need this long are stuck. */
const DEADLINE_MS = 10_000;
/** After a failure, no thread is started for this long. The cause, such as a limit of tasks, is likely to last. */
const PAUSE_MS = 30_000;

/** A task allocates little besides its buffers, which are freed only when the young generation is collected. */
const YOUNG_HEAP_MB = 3;

export interface VerifyPoolOptions {
  /** Maximum number of threads: the cores that the actors leave free. */
  readonly threads: number;
  readonly clock: Clock;
  /** Called with VERIFY_POOL_FAILED when the pool pauses. */
  readonly onFailure: (error: CodedError) => void;
  /** The worker module. Tests substitute one that fails. */
  readonly worker?: URL;
}

/**
 * A piscina pool of one thread. A larger one starts threads from its own event handlers, where nobody can catch the
 * error if that fails.
 */
interface Lane {
  readonly pool: Piscina<PoolTask, Uint8Array>;
  tasks: number;
}

/**
 * Verifies signatures, by the rule in ed25519/ed25519.ts, and hashes on worker threads. A task of any size costs the
 * caller 0.1 ms and adds 0.3 ms of latency, so small batches are better done in place. The queue is bounded.
 *
 * If a thread cannot start, dies or hangs, the pool ends all threads, rejects their work and pauses. The caller then
 * does the work itself.
 */
export class VerifyPool {
  readonly #options: VerifyPoolOptions;
  #lanes: Lane[] = [];
  #pendingItems = 0;
  #pendingBytes = 0;
  /** Why the pool takes no work: it is paused or closed. */
  #refusal: CodedError | null = null;
  #cancelPause: (() => void) | undefined;
  /** Rejects each unfinished batch. */
  readonly #batches = new Set<(reason: CodedError) => void>();

  constructor(options: VerifyPoolOptions) {
    this.#options = options;
    this.#open();
  }

  /** False while the pool is paused, or its queue is more than half full. */
  get ready(): boolean {
    if (this.#refusal !== null) return false;
    return this.#pendingItems < PENDING_ITEMS_MAX / 2 && this.#pendingBytes < PENDING_BYTES_MAX / 2;
  }

  /**
   * Like `verifySlices`. Do not modify the input until the promise settles.
   * @throws CodedError VERIFY_QUEUE_FULL (nothing was done), VERIFY_POOL_FAILED, VERIFY_POOL_CLOSED
   */
  verify(slices: SignedSlices): Promise<Uint8Array> {
    return this.#split(slices, TASK_SIGNATURES_MIN);
  }

  /** Like `hashSlices`. @throws as `verify` */
  hash(algorithm: SliceAlgorithm, slices: Slices | GappedSlices): Promise<Uint8Array> {
    return this.#split({ ...slices, algorithm }, TASK_HASHES_MIN);
  }

  /** Stops the threads. Unfinished tasks fail with VERIFY_POOL_CLOSED. */
  close(): Promise<void> {
    this.#cancelPause?.();
    return this.#shut(new CodedError('VERIFY_POOL_CLOSED', 'The signature verification pool is closed.'));
  }

  /** No thread starts before it has a task. */
  #open(): void {
    const { threads, worker = entryUrl('./verify-worker', import.meta.url) } = this.#options;
    this.#refusal = null;
    this.#lanes = Array.from({ length: threads }, () => {
      const pool = new Piscina<PoolTask, Uint8Array>({
        filename: worker.href,
        name: 'runTask',
        minThreads: 0,
        maxThreads: 1,
        idleTimeout: IDLE_MS,
        // A thread blocked in Atomics.wait does not notice its termination, and was slower in every measurement.
        atomics: 'disabled',
        recordTiming: false,
        resourceLimits: { maxYoungGenerationSizeMb: YOUNG_HEAP_MB },
      });
      // A thread that fails while it starts has no task yet, so piscina reports it here, even after `destroy`.
      pool.on('error', (error) => this.#lanes.some((lane) => lane.pool === pool) && this.#fail(error));
      return { pool, tasks: 0 };
    });
  }

  /** Ends the threads, and rejects all unfinished work. */
  async #shut(reason: CodedError): Promise<void> {
    this.#refusal = reason;
    for (const reject of this.#batches) reject(reason);
    await Promise.allSettled(this.#lanes.splice(0).map(({ pool }) => pool.destroy()));
  }

  /** Pauses the pool, unless it is already paused or closed. Returns the error for the work that was lost. */
  #fail(cause: unknown): CodedError {
    if (this.#refusal !== null) return this.#refusal;
    const message = `A thread that verifies signatures failed: ${toErrorRecord(cause).message}`;
    const error = new CodedError('VERIFY_POOL_FAILED', message, { pause_ms: PAUSE_MS }, { cause });
    void this.#shut(error);
    this.#cancelPause = this.#options.clock.after(PAUSE_MS, () => this.#open());
    this.#options.onFailure(error);
    return error;
  }

  /** Runs the items as tasks and concatenates their results. */
  async #split(whole: PoolTask, taskMin: number): Promise<Uint8Array> {
    if (this.#refusal !== null) throw this.#refusal;
    const [items, bytes] = [whole.starts.length, whole.bytes.length];
    this.#reserve(items, bytes);
    const size = Math.min(TASK_ITEMS_MAX, Math.max(taskMin, Math.ceil(items / this.#lanes.length)));
    const cancelDeadline = afterAwake(this.#options.clock, DEADLINE_MS, () =>
      this.#fail(new Error(`no result within ${DEADLINE_MS} ms`)),
    );
    let abort!: (reason: CodedError) => void;
    const aborted = new Promise<never>((_, reject) => {
      abort = reject;
    });
    this.#batches.add(abort);
    try {
      const tasks: Promise<Uint8Array>[] = [];
      for (let from = 0; from < items; from += size)
        tasks.push(this.#run(copyPart(whole, from, Math.min(items, from + size))));
      return concatBytes(await Promise.race([Promise.all(tasks), aborted]));
    } catch (error) {
      throw this.#fail(error);
    } finally {
      this.#batches.delete(abort);
      cancelDeadline();
      this.#pendingItems -= items;
      this.#pendingBytes -= bytes;
    }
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

  /** Takes the first of the least busy lanes, so that a light load keeps only one thread alive. */
  async #run(task: PoolTask): Promise<Uint8Array> {
    if (this.#refusal !== null) throw this.#refusal;
    const lane = this.#lanes.reduce((best, other) => (other.tasks < best.tasks ? other : best));
    let result: Promise<Uint8Array>;
    try {
      // Piscina derives the type of this list from the wrong overload of `postMessage`.
      result = lane.pool.run(task, { transferList: [task.bytes.buffer] as never });
    } catch (error) {
      // No thread could be created. Piscina keeps the task, and destroying it would reject a promise that nobody has.
      this.#lanes.splice(this.#lanes.indexOf(lane), 1);
      throw this.#fail(error);
    }
    lane.tasks++;
    return result.finally(() => lane.tasks--);
  }
}

/** A range of the items, in buffers of its own. */
function copyPart(whole: PoolTask, from: number, to: number): PoolTask {
  const base = whole.starts[from]!;
  return {
    ...whole,
    bytes: new Uint8Array(whole.bytes.subarray(base, whole.ends[to - 1])),
    starts: whole.starts.subarray(from, to).map((start) => start - base),
    ends: whole.ends.subarray(from, to).map((end) => end - base),
    ...('gaps' in whole && { gaps: whole.gaps.slice(from, to) }),
  };
}
