import { Worker } from 'node:worker_threads';
import { type CodedError, type ErrorRecord, fromErrorRecord, toErrorRecord } from '#runtime/errors.ts';
import type { LoadOptions, LoadStats } from './driver.ts';
import { isSettled } from './transaction-tracker.ts';

export type LoadCommand = 'halt' | 'finish';
export type LoadEvent =
  | { kind: 'progress'; figures: LoadStats }
  | { kind: 'result'; figures: LoadStats; accepted: readonly string[] }
  | { kind: 'failed'; error: ErrorRecord };

const NOTHING: LoadStats = {
  submitted: 0,
  committed: 0,
  unanswered: 0,
  refused: {},
  firstSubmitMs: 0,
  lastCommitMs: 0,
  latency_ms: { p50: 0, p99: 0 },
  skipped: 0,
};

/** The main thread's handle to the load thread. */
export class Load {
  /** The statistics of a run without load. */
  static readonly NOTHING = NOTHING;
  /** Resolves with the error if the thread fails. Otherwise it stays pending. */
  readonly failed: Promise<CodedError>;
  readonly #worker: Worker;
  readonly #result: Promise<{ figures: LoadStats; accepted: readonly string[] }>;
  #figures: LoadStats = NOTHING;

  constructor(options: LoadOptions) {
    this.#worker = new Worker(new URL('./load-worker.js', import.meta.url), {
      workerData: options,
      name: 'load',
    });
    let fail!: (error: CodedError) => void;
    this.failed = new Promise((resolve) => {
      fail = resolve;
    });
    this.#result = new Promise((resolve) => {
      this.#worker.on('message', (notice: LoadEvent) => {
        if (notice.kind === 'failed') fail(fromErrorRecord(notice.error));
        else {
          this.#figures = notice.figures;
          if (notice.kind === 'result') resolve(notice);
        }
      });
    });
    this.#worker.on('error', (error) => fail(fromErrorRecord(toErrorRecord(error))));
  }

  /** The latest statistics, at most half a second old. */
  get figures(): LoadStats {
    return this.#figures;
  }

  /** True when every accepted transaction is committed and none is awaiting a response. */
  get settled(): boolean {
    return isSettled(this.#figures);
  }

  /** Stops sending new transactions. */
  halt(): void {
    this.#send('halt');
  }

  /**
   * Ends the thread and returns its final statistics and the accepted hashes.
   * @throws the thread's error, if it failed
   */
  finish(): Promise<{ figures: LoadStats; accepted: readonly string[] }> {
    this.#send('finish');
    return Promise.race([this.#result, this.failed.then((error) => Promise.reject(error))]);
  }

  async terminate(): Promise<void> {
    await this.#worker.terminate();
  }

  #send(command: LoadCommand): void {
    this.#worker.postMessage(command);
  }
}
