import { Piscina } from 'piscina';
import type { Echo } from './workloads.ts';

export function start(atOnce: number): Echo {
  const pool = new Piscina({
    filename: import.meta.resolve('./piscina-worker.js'),
    name: 'echo',
    minThreads: 1,
    maxThreads: 1,
    concurrentTasksPerWorker: atOnce,
    recordTiming: false,
  });
  return { call: (body) => pool.run(body), stop: () => pool.destroy() };
}
