import { setImmediate } from 'node:timers/promises';
import { Piscina } from 'piscina';
import { formatProgress } from './progress.ts';
import type { Range } from './wide-area.ts';

const PROGRESS_MS = 3_000;
/** 128 plus the number of SIGINT, as in shells. */
const EXIT_INTERRUPTED = 130;

interface Jobs {
  readonly seeds: Range;
  /** Threads. */
  readonly jobs: number;
}

interface Totals {
  readonly seeds: number;
  readonly failures: { readonly seed: number }[];
}

/** How a simulator runs a seed and adds up the results. */
interface Simulator<A, T extends Totals> {
  /** Exports `runSeed` to the worker threads. */
  readonly module: URL;
  runSeed(task: { args: A; seed: number }): T | Promise<T>;
  emptyTally(): T;
  addTally(to: T, one: T): void;
  /** True for a failure after which later seeds are skipped. */
  ends(failure: T['failures'][number]): boolean;
  format(tally: T, seconds: number): string;
}

/** Runs all seeds. Prints progress periodically, and the totals at the end or on an interrupt. */
export async function runSeeds<A extends Jobs, T extends Totals>(args: A, simulator: Simulator<A, T>): Promise<T> {
  const tally = simulator.emptyTally();
  const beganMs = performance.now();
  const seconds = () => (performance.now() - beganMs) / 1_000;
  const tell = () => console.error(formatProgress(tally, args.seeds, seconds()));
  const conclude = () => console.log(simulator.format(tally, seconds()));
  const interrupted = () => {
    tell();
    conclude();
    process.exit(EXIT_INTERRUPTED);
  };
  const timer = setInterval(tell, PROGRESS_MS);
  // Use `on`, not `once`, because npm sends Ctrl-C twice.
  process.on('SIGINT', interrupted);
  await runOnThreads(args, simulator, tally);
  clearInterval(timer);
  // The rest is synchronous, so a handler could not run.
  process.off('SIGINT', interrupted);
  conclude();
  return tally;
}

/** @param total is updated as seeds finish */
async function runOnThreads<A extends Jobs, T extends Totals>(
  args: A,
  simulator: Simulator<A, T>,
  total: T,
): Promise<void> {
  const [first, last] = args.seeds;
  const threads = Math.min(args.jobs, last - first + 1);
  const filename = simulator.module.href;
  const pool =
    threads > 1 ? new Piscina({ filename, name: 'runSeed', minThreads: threads, maxThreads: threads }) : null;
  let next = first;
  let end = last;
  const work = async () => {
    while (next <= end) {
      const task = { args, seed: next++ };
      const tally: T = await (pool ? pool.run(task) : simulator.runSeed(task));
      simulator.addTally(total, tally);
      total.failures.sort((a, b) => a.seed - b.seed);
      if (tally.failures.some(simulator.ends)) end = Math.min(end, task.seed);
      // Yield to timers and signals.
      await setImmediate();
    }
  };
  await Promise.all(Array.from({ length: threads }, work)).finally(() => pool?.destroy());
}
