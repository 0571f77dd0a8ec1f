/** A pool with one worker thread for each core. */
export interface JobPool {
  call(body: Job): Promise<unknown>;
  stop(): Promise<unknown>;
}

export interface Job {
  readonly steps: number;
}

interface PoolWorkload {
  readonly title: string;
  /** The CPU time of a job, by its position. */
  workMs(index: number): number;
  /** Scales the number of jobs, so that the workloads take similar times. */
  readonly share: number;
}

/** The handler of every library. It counts steps and not time, so a job that waits for a core does not get shorter. */
export function work({ steps }: Job): { state: number } {
  let state = 1;
  for (let step = 0; step < steps; step++) state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + step) | 0;
  return { state };
}

export function measureStepsPerMs(): number {
  const steps = 100_000_000;
  work({ steps });
  const before = process.cpuUsage();
  work({ steps });
  return Math.round((1_000 * steps) / process.cpuUsage(before).user);
}

export const POOL_WORKLOADS: Readonly<Record<string, PoolWorkload>> = {
  'pool-empty': { title: 'no work', workMs: () => 0, share: 8 },
  'pool-1ms': { title: '1 ms', workMs: () => 1, share: 0.2 },
  'pool-mixed': {
    title: 'mixed lengths',
    workMs: (index) => (index % 100 === 37 ? 50 : index % 10 === 3 ? 1 : 0),
    share: 0.3,
  },
};
