import { parentPort } from 'node:worker_threads';
import { addTally, emptyTally, runSeed } from './batch.ts';
import type { Batch } from './jobs.ts';

/** A worker thread of the simulator. It runs the seeds that it receives, and returns their totals. */
parentPort?.on('message', ({ args, seeds }: Batch) => {
  const tally = emptyTally();
  for (const seed of seeds) addTally(tally, runSeed(args, seed));
  parentPort?.postMessage(tally);
});
