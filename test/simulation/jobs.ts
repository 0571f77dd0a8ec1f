import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { EXTENSION } from '../../runtime/built.ts';
import type { SimulationArgs } from './args.ts';
import { addTally, type Failure, runSeed, type Tally } from './batch.ts';

/** Seeds per batch: few enough that all threads finish together. */
const BATCH = 8;
/** The seeds for one thread to run. */
export interface Batch {
  readonly args: SimulationArgs;
  readonly seeds: readonly number[];
}

/**
 * Runs all seeds on `jobs` threads.
 * @param total is updated as seeds finish
 * @param ends true for a failure after which later seeds are skipped
 */
export async function runAll(args: SimulationArgs, total: Tally, ends: (failure: Failure) => boolean): Promise<void> {
  const [first, last] = args.seeds;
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
  if (args.jobs === 1 || first === last) {
    for (; next <= end; next++) {
      add(runSeed(args, next));
      // Yield to timers and signals.
      await setImmediate();
    }
  } else {
    const threads = Math.min(args.jobs, Math.ceil((last - first + 1) / BATCH));
    await Promise.all(Array.from({ length: threads }, () => work(args, take, add)));
  }
}

/** Runs batches on one thread until none is left. */
function work(args: SimulationArgs, take: () => number[], add: (tally: Tally) => void): Promise<void> {
  const worker = new Worker(new URL(`./job${EXTENSION}`, import.meta.url));
  return new Promise<void>((resolve, reject) => {
    const give = () => {
      const seeds = take();
      if (seeds.length === 0) resolve();
      else worker.postMessage({ args, seeds } satisfies Batch);
    };
    worker.on('message', (tally: Tally) => {
      add(tally);
      give();
    });
    worker.on('error', reject);
    give();
  }).finally(() => worker.terminate());
}
