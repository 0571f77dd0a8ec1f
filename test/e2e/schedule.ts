import type { Job } from './plan.ts';

export interface Result {
  readonly job: Job;
  readonly outcome: 'passed' | 'failed' | 'skipped' | 'left out';
  /** Zero if it did not start. */
  readonly seconds: number;
  readonly reason?: string;
}

export interface Machine {
  readonly cores: number;
  /** What remains of the budget. */
  secondsLeft(): number;
  run(job: Job): Promise<Result>;
}

/** Starts the jobs in order, each as soon as enough cores are free. */
export async function runJobs(jobs: readonly Job[], machine: Machine): Promise<Result[]> {
  const results: Promise<Result>[] = [];
  /** The cores of each running job. */
  const running = new Map<Promise<unknown>, number>();
  const freeCores = (): number => [...running.values()].reduce((free, cores) => free - cores, machine.cores);
  for (const job of jobs) {
    const cores = Math.min(job.size.cpuSeconds / job.size.seconds, machine.cores);
    const fits = (): boolean => !job.isOptional || job.size.seconds <= machine.secondsLeft();
    while (fits() && freeCores() < cores) await Promise.race(running.keys());
    if (!fits()) {
      results.push(Promise.resolve({ job, outcome: 'left out', seconds: 0, reason: 'it does not fit in the budget' }));
      continue;
    }
    const result: Promise<Result> = machine.run(job).finally(() => running.delete(result));
    running.set(result, cores);
    results.push(result);
  }
  return Promise.all(results);
}
