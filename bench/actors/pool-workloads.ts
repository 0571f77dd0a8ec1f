import { pbkdf2Sync } from 'node:crypto';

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
  /** The jobs before the measurement, and those in it, as multiples of `--calls`. */
  readonly warmUpShare: number;
  readonly share: number;
}

/**
 * The handler of every library. It counts steps and not time, so a job that waits for a core does not get shorter. The
 * steps are native code, because the speed of a JavaScript loop would depend on how V8 happens to optimize it.
 */
export function work({ steps }: Job): { byte: number } {
  return { byte: steps === 0 ? 0 : pbkdf2Sync('job', 'salt', steps, 1, 'sha256')[0]! };
}

export function measureStepsPerMs(): number {
  const steps = 2_000_000;
  const before = process.cpuUsage();
  work({ steps });
  return Math.round((1_000 * steps) / process.cpuUsage(before).user);
}

export const POOL_WORKLOADS: Readonly<Record<string, PoolWorkload>> = {
  'pool-empty': { title: 'no work', workMs: () => 0, warmUpShare: 8, share: 4 },
  'pool-1ms': { title: '1 ms', workMs: () => 1, warmUpShare: 0.03, share: 0.12 },
  'pool-mixed': {
    title: 'mixed lengths',
    workMs: (index) => (index % 100 === 37 ? 50 : index % 10 === 3 ? 1 : 0),
    warmUpShare: 0.03,
    share: 0.3,
  },
};
