import { availableParallelism } from 'node:os';
import { Piscina } from 'piscina';
import type { JobPool } from './pool-workloads.ts';
import type { Bytes, Echo } from './workloads.ts';

export function start(atOnce: number): Echo {
  return startThreads('./echo-worker.ts', 'echo', 1, atOnce);
}

export function startTransfers(): Echo {
  const { call, stop } = startThreads('./piscina.ts', 'moved', 1, 1);
  return { call: (body: Bytes) => call(moved(body)), stop };
}

/** Marks a task or a result to be transferred. */
export function moved(body: Bytes): object {
  const transferable = { [Piscina.transferableSymbol]: [body.bytes.buffer], [Piscina.valueSymbol]: body };
  return Piscina.move(transferable as never);
}

export function startPool(tasksPerWorker: number): JobPool {
  return startThreads('./pool-workloads.ts', 'work', availableParallelism(), tasksPerWorker);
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
