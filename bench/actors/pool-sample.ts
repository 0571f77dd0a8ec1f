/** One sample in a fresh process: `node pool-sample.js LIBRARY WORKLOAD JOBS STEPS_PER_MS [TASKS_PER_WORKER]`. */
import { type JobPool, POOL_WORKLOADS } from './pool-workloads.ts';

export interface PoolSample {
  readonly jobsPerSecond: number;
  /** CPU time of all threads. */
  readonly jobUs: number;
}

/** Each sends its next job when its last has ended. */
const CALLERS = 256;

const LIBRARIES: Readonly<Record<string, () => Promise<{ startPool(tasks: number): JobPool | Promise<JobPool> }>>> = {
  potoroo: () => import('./spawn.ts'),
  piscina: () => import('./piscina.ts'),
  tinypool: () => import('./tinypool.ts'),
};

const [library, workload, calls, stepsPerMs, tasksPerWorker] = process.argv.slice(2) as [string, string, ...string[]];
const { workMs, warmUpShare, share } = POOL_WORKLOADS[workload]!;

async function measure(pool: JobPool, share: number): Promise<PoolSample> {
  const jobs = Math.ceil(Number(calls) * share);
  const [before, startMs] = [process.cpuUsage(), performance.now()];
  let next = 0;
  const callers = Array.from({ length: CALLERS }, async () => {
    while (next < jobs) await pool.call({ steps: workMs(next++) * Number(stepsPerMs) });
  });
  await Promise.all(callers);
  const { user, system } = process.cpuUsage(before);
  return { jobsPerSecond: (1_000 * jobs) / (performance.now() - startMs), jobUs: (user + system) / jobs };
}

const pool = await (await LIBRARIES[library]!()).startPool(Number(tasksPerWorker));
await measure(pool, warmUpShare);
const sample = await measure(pool, share);
await pool.stop();
process.stdout.write(`${JSON.stringify(sample)}\n`);
