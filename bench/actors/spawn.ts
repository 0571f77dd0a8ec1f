import { availableParallelism } from 'node:os';
import type { JobPool } from './pool-workloads.ts';
import type { Bytes, Echo } from './workloads.ts';

const { control, spawn, transfer }: typeof import('#runtime/index.ts') = await import(
  process.env.ACTORS_BUNDLE ?? 'potoroo/actors'
);

export async function start(): Promise<Echo> {
  const worker = await spawn<typeof import('./echo-worker.ts')>(import.meta.resolve('./echo-worker.ts'));
  return { call: worker.echo, stop: control(worker).stop };
}

export async function startTransfers(): Promise<Echo> {
  const worker = await spawn<{ moved: typeof moved }>(import.meta.url);
  return { call: (body: Bytes) => worker.moved(moved(body)), stop: control(worker).stop };
}

export async function startPool(): Promise<JobPool> {
  const module = import.meta.resolve('./pool-workloads.ts');
  const pool = await spawn<typeof import('./pool-workloads.ts')>(module, { pool: availableParallelism() });
  return { call: pool.work, stop: control(pool).stop };
}

export function moved({ bytes }: Bytes): Bytes {
  return { bytes: transfer(bytes) };
}
