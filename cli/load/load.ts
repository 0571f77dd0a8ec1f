import { Worker } from 'node:worker_threads';
import { type CodedError, type ErrorRecord, fromErrorRecord, toErrorRecord } from '../../runtime/errors.ts';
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

/** This file's own extension: `.js` when compiled, `.ts` where Node runs the sources. */
const EXTENSION = import.meta.url.slice(import.meta.url.lastIndexOf('.'));

/** This process's end of the thread that generates load. */
export class Load {
  /** The figures of a run without load. */
  static readonly NOTHING = NOTHING;
  /** Settles when the thread failed; stays open otherwise. */
  readonly failed: Promise<CodedError>;
  readonly #worker: Worker;
  readonly #result: Promise<{ figures: LoadStats; accepted: readonly string[] }>;
  #figures: LoadStats = NOTHING;

  constructor(options: LoadOptions) {
    this.#worker = new Worker(new URL(`./load-worker${EXTENSION}`, import.meta.url), {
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

  /** As of half a second ago at most. */
  get figures(): LoadStats {
    return this.#figures;
  }

  /** True when everything that was accepted is committed, and nothing waits for an answer. */
  get settled(): boolean {
    return isSettled(this.#figures);
  }

  /** No new transactions from here on. */
  halt(): void {
    this.#order('halt');
  }

  /** Ends the thread; its last figures and the hashes of all that was accepted. @throws what the thread failed with */
  finish(): Promise<{ figures: LoadStats; accepted: readonly string[] }> {
    this.#order('finish');
    return Promise.race([this.#result, this.failed.then((error) => Promise.reject(error))]);
  }

  async terminate(): Promise<void> {
    await this.#worker.terminate();
  }

  #order(order: LoadCommand): void {
    this.#worker.postMessage(order);
  }
}
