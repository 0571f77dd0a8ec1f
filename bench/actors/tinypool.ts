import { availableParallelism } from 'node:os';
import { Tinypool } from 'tinypool';
import type { JobPool } from './pool-workloads.ts';
import type { Bytes, Echo } from './workloads.ts';

export function start(atOnce: number): Echo {
  return startThreads('./echo-worker.ts', 'echo', 1, atOnce);
}

export function startTransfers(): Echo {
  const { call, stop } = startThreads('./tinypool.ts', 'moved', 1, 1);
  return { call: (body: Bytes) => call(moved(body)), stop };
}

/** Marks a task or a result to be transferred. */
export function moved(body: Bytes): object {
  const transferable = { [Tinypool.transferableSymbol]: [body.bytes.buffer], [Tinypool.valueSymbol]: body };
  return Tinypool.move(transferable as never);
}

export function startPool(tasksPerWorker: number): JobPool {
  return startThreads('./pool-workloads.ts', 'work', availableParallelism(), tasksPerWorker);
}

function startThreads(module: string, name: string, threads: number, atOnce: number): Echo {
  const pool = new Tinypool({
    filename: import.meta.resolve(module),
    name,
    minThreads: threads,
    maxThreads: threads,
    concurrentTasksPerWorker: atOnce,
  });
  return { call: (body) => pool.run(body), stop: () => pool.destroy() };
}
