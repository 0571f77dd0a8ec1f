import { Worker } from 'node:worker_threads';
import type { Logger } from 'pino';
import { entryUrl } from '#runtime/built.ts';
import type { Clock } from '#runtime/clock.ts';
import type { IndexTask } from './tasks.ts';

/** With fewer cores, the actors, signature checks and PostgreSQL leave none free under load. */
export const INDEX_THREAD_CORES = 6;

/** An idle thread ends after this time, which frees its memory and connections. */
const IDLE_MS = 30_000;
/** After a failure, no thread is started for this long. The cause, such as a limit of tasks, is likely to last. */
const PAUSE_MS = 300_000;
/** A thread that needs this long is stuck. A checkpoint takes time for every account. */
const DEADLINE_MS = { sort: 10_000, merge: 60_000, checkpoint: 600_000 };
/** Tasks allocate little besides buffers, which are freed only when the young generation is collected. */
const YOUNG_HEAP_MB = 3;

interface IndexThreadOptions {
  readonly url: string;
  readonly schema: string;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Runs the indexer's tasks, one of each kind at a time, on a thread that starts on demand. */
export class IndexThread {
  readonly #options: IndexThreadOptions;
  readonly #pending = new Map<IndexTask['kind'], (result: number | null) => void>();
  #worker: Worker | null = null;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #cancelIdle: (() => void) | null = null;

  constructor(options: IndexThreadOptions) {
    this.#options = options;
  }

  /** @returns null if the thread cannot start, fails or hangs. The caller then runs the task itself */
  async run(task: IndexTask): Promise<number | null> {
    const { clock } = this.#options;
    if (clock.monotonicMs() < this.#pausedUntilMs) return null;
    this.#cancelIdle?.();
    const limitMs = DEADLINE_MS[task.kind];
    const cancelDeadline = clock.after(limitMs, () => this.#fail(new Error(`no result within ${limitMs} ms`)));
    const result = await new Promise<number | null>((resolve) => {
      this.#pending.set(task.kind, resolve);
      try {
        this.#worker ??= this.#start();
        this.#worker.postMessage(task);
      } catch (error) {
        this.#fail(error);
      }
    });
    cancelDeadline();
    this.#pending.delete(task.kind);
    if (this.#worker !== null && this.#pending.size === 0)
      this.#cancelIdle = clock.after(IDLE_MS, () => void this.#end());
    return result;
  }

  close(): Promise<void> {
    this.#pausedUntilMs = Number.POSITIVE_INFINITY;
    return this.#end();
  }

  #start(): Worker {
    const { url, schema } = this.#options;
    const worker = new Worker(entryUrl('./index-worker', import.meta.url), {
      workerData: { url, schema },
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_HEAP_MB },
    });
    worker.on('message', ({ kind, result }) => this.#pending.get(kind)?.(result));
    worker.on('error', (error) => worker === this.#worker && this.#fail(error));
    return worker;
  }

  #fail(error: unknown): void {
    const { clock, log } = this.#options;
    log.warn({ err: error, pause_ms: PAUSE_MS }, 'the index thread failed: indexing without it');
    this.#pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
    void this.#end();
  }

  async #end(): Promise<void> {
    const worker = this.#worker;
    this.#worker = null;
    this.#cancelIdle?.();
    for (const resolve of this.#pending.values()) resolve(null);
    await worker?.terminate();
  }
}
