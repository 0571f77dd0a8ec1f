import { setImmediate } from 'node:timers/promises';
import { Piscina } from 'piscina';
import { EXTENSION } from '../../runtime/built.ts';
import type { SimulationArgs } from './args.ts';
import { addTally, type Failure, runSeed, type Tally } from './batch.ts';

/**
 * Runs all seeds on `jobs` threads.
 * @param total is updated as seeds finish
 * @param ends true for a failure after which later seeds are skipped
 */
export async function runAll(args: SimulationArgs, total: Tally, ends: (failure: Failure) => boolean): Promise<void> {
  const [first, last] = args.seeds;
  const threads = Math.min(args.jobs, last - first + 1);
  const filename = new URL(`./batch${EXTENSION}`, import.meta.url).href;
  const pool =
    threads > 1 ? new Piscina({ filename, name: 'runSeed', minThreads: threads, maxThreads: threads }) : null;
  let next = first;
  let end = last;
  const work = async () => {
    while (next <= end) {
      const task = { args, seed: next++ };
      const tally: Tally = pool ? await pool.run(task) : runSeed(task);
      addTally(total, tally);
      total.failures.sort((a, b) => a.seed - b.seed);
      if (tally.failures.some(ends)) end = Math.min(end, task.seed);
      // Yield to timers and signals.
      await setImmediate();
    }
  };
  await Promise.all(Array.from({ length: threads }, work)).finally(() => pool?.destroy());
}
