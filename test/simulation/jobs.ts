import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { EXTENSION } from '../../runtime/built.ts';
import type { SimulationArgs } from './args.ts';
import { addTally, type Failure, runSeed, type Tally } from './batch.ts';

/** Seeds that a thread takes at a time: few enough that all threads end together. */
const BATCH = 8;
/** What a thread is told: the seeds to run. */
export interface Batch {
  readonly order: SimulationArgs;
  readonly seeds: readonly number[];
}

/**
 * Runs the seeds of an order on as many threads as it says.
 * @param total is added to as seeds are done: what they came to so far
 * @param ends says of a failure that seeds after it need not run; those before it do
 */
export async function runAll(order: SimulationArgs, total: Tally, ends: (failure: Failure) => boolean): Promise<void> {
  const [first, last] = order.seeds;
  let next = first;
  let end = last;
  const take = (): number[] => {
    const seeds: number[] = [];
    while (seeds.length < BATCH && next <= end) seeds.push(next++);
    return seeds;
  };
  const add = (tally: Tally) => {
    addTally(total, tally);
    total.failures.sort((a, b) => a.seed - b.seed);
    for (const failure of tally.failures) if (ends(failure)) end = Math.min(end, failure.seed);
  };
  if (order.jobs === 1 || first === last) {
    for (; next <= end; next++) {
      add(runSeed(order, next));
      // Timers and signals have their turn.
      await setImmediate();
    }
  } else {
    const threads = Math.min(order.jobs, Math.ceil((last - first + 1) / BATCH));
    await Promise.all(Array.from({ length: threads }, () => work(order, take, add)));
  }
}

/** One thread takes batches until there are no more. */
function work(order: SimulationArgs, take: () => number[], add: (tally: Tally) => void): Promise<void> {
  const worker = new Worker(new URL(`./job${EXTENSION}`, import.meta.url));
  return new Promise<void>((resolve, reject) => {
    const give = () => {
      const seeds = take();
      if (seeds.length === 0) resolve();
      else worker.postMessage({ order, seeds } satisfies Batch);
    };
    worker.on('message', (tally: Tally) => {
      add(tally);
      give();
    });
    worker.on('error', reject);
    give();
  }).finally(() => worker.terminate());
}
