import { parentPort } from 'node:worker_threads';
import { addTally, emptyTally, runSeed } from './batch.ts';
import type { Batch } from './jobs.ts';

/** A worker thread of the simulator. It runs the seeds that it receives, and returns their totals. */
parentPort?.on('message', ({ order, seeds }: Batch) => {
  const tally = emptyTally();
  for (const seed of seeds) addTally(tally, runSeed(order, seed));
  parentPort?.postMessage(tally);
});
