import { availableParallelism } from 'node:os';
import { Piscina } from 'piscina';
import type { JobPool } from './pool-workloads.ts';
import type { Echo } from './workloads.ts';

export function start(atOnce: number): Echo {
  return startThreads('./piscina-worker.js', 'echo', 1, atOnce);
}

export function startPool(tasksPerWorker: number): JobPool {
  return startThreads('./pool-workloads.js', 'work', availableParallelism(), tasksPerWorker);
}

function startThreads(module: string, name: string, threads: number, atOnce: number): Echo {
  const pool = new Piscina({
    filename: import.meta.resolve(module),
    name,
    minThreads: threads,
    maxThreads: threads,
    concurrentTasksPerWorker: atOnce,
    recordTiming: false,
  });
  return { call: (body) => pool.run(body), stop: () => pool.destroy() };
}
