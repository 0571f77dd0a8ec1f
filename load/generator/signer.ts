import { availableParallelism } from 'node:os';
import { setImmediate as afterIo } from 'node:timers/promises';
import { Piscina } from 'piscina';
import { entryUrl } from '#runtime/built.ts';
import type { SignedTransaction, TransferSupply, WorkloadPlan } from './plan.ts';
import { type Range, TransactionSource } from './transactions.ts';

/** About half of what a slow core signs. Below this rate, the main thread has the time, and a thread only costs. */
export const RATE_PER_THREAD = 8_000;
/** The main thread could not send what more would sign. */
const MAX_THREADS = 16;
/** The second keeps a thread busy while the main thread takes its result. */
const TASKS_PER_THREAD = 2;

/** A pool of one thread, so that no task waits for a thread that is still starting. */
interface Lane {
  readonly pool: Piscina<Range, SignedTransaction[]>;
  /** Infinite while the thread is starting, and after it has failed. */
  tasks: number;
}

/** Signs on as many threads as the rate needs. The main thread signs while none is usable. */
export class Signer {
  readonly source: TransactionSource;
  readonly #plan: WorkloadPlan;
  readonly #supply: TransferSupply | undefined;
  readonly #lanes: Lane[] = [];
  #isSigning = false;

  /** @param supply replaces the plan's accounts */
  constructor(plan: WorkloadPlan, supply?: TransferSupply) {
    this.source = new TransactionSource(plan);
    this.#plan = plan;
    this.#supply = supply;
  }

  /** Resolves when the new threads are ready. */
  async scaleTo(rate: number): Promise<void> {
    const cores = availableParallelism();
    if (this.#supply !== undefined || cores === 1 || rate < RATE_PER_THREAD) return;
    const missing = Math.min(cores, MAX_THREADS, Math.ceil(rate / RATE_PER_THREAD)) - this.#lanes.length;
    await Promise.allSettled(Array.from({ length: missing }, () => this.#addLane()));
  }

  get hasRoom(): boolean {
    if (this.#lanes.every(({ tasks }) => tasks === Infinity)) return !this.#isSigning;
    return this.#lanes.some(({ tasks }) => tasks < TASKS_PER_THREAD);
  }

  /** Call it only while there is room. */
  async sign(range: Range): Promise<SignedTransaction[]> {
    const fewest = Math.min(TASKS_PER_THREAD, ...this.#lanes.map(({ tasks }) => tasks));
    const lane = this.#lanes.find(({ tasks }) => tasks === fewest);
    if (lane === undefined) return this.#signHere(range);
    lane.tasks++;
    try {
      return await lane.pool.run(range);
    } catch {
      lane.tasks = Infinity;
      return this.#signHere(range);
    } finally {
      lane.tasks--;
    }
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#lanes.splice(0).map(({ pool }) => pool.destroy()));
  }

  async #signHere(range: Range): Promise<SignedTransaction[]> {
    this.#isSigning = true;
    // Responses are read between two ranges.
    await afterIo();
    this.#isSigning = false;
    const supply = this.#supply;
    return supply ? Array.from({ length: range.count }, () => supply.next(range.height)) : this.source.signRange(range);
  }

  async #addLane(): Promise<void> {
    const pool = new Piscina<Range, SignedTransaction[]>({
      filename: entryUrl('./load-worker', import.meta.url).href,
      name: 'signRange',
      workerData: this.#plan,
      minThreads: 1,
      maxThreads: 1,
      concurrentTasksPerWorker: TASKS_PER_THREAD,
      atomics: 'disabled',
      recordTiming: false,
    });
    const lane = { pool, tasks: Infinity };
    pool.on('error', () => (lane.tasks = Infinity));
    this.#lanes.push(lane);
    await pool.run({ first: 0, count: 0, height: 0n });
    lane.tasks = 0;
  }
}
