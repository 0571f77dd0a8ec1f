import type { Job } from './plan.ts';
import type { Task } from './scenario.ts';

export interface Result {
  readonly task: Task;
  readonly outcome: 'passed' | 'failed' | 'skipped' | 'left out' | 'no data';
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly reason?: string;
}

export interface Machine {
  findMissing(job: Job): string[];
  hasTime(): boolean;
  run(task: Task): Promise<Result>;
}

/** The same on every machine, so that a scenario never has more than one neighbour. */
const LANES = 2;
export const NOT_RUN = { seconds: 0, cpuSeconds: 0 };

/** Runs every job in order: in two lanes, and then those that run alone. Returns the preparations' results too. */
export async function runJobs(jobs: readonly Job[], machine: Machine): Promise<Result[]> {
  const preparations = new Map<string, Promise<Result>>();
  const results: Result[] = [];

  async function runJob(job: Job): Promise<Result> {
    const { data } = job.scenario;
    if (data?.skip) return { ...NOT_RUN, task: job, outcome: 'no data', reason: data.skip };
    const missing = machine.findMissing(job);
    if (missing.length > 0)
      return { ...NOT_RUN, task: job, outcome: 'skipped', reason: `it needs ${missing.join('; ')}` };
    if (!machine.hasTime() && !job.command.includes('scripts/test.mjs'))
      return { ...NOT_RUN, task: job, outcome: 'left out', reason: 'the time is up' };
    for (const task of job.preparations) {
      if (!preparations.has(task.name)) preparations.set(task.name, machine.run(task));
      const { outcome } = await preparations.get(task.name)!;
      if (outcome !== 'passed') return { ...NOT_RUN, task: job, outcome: 'failed', reason: `${task.name} failed` };
    }
    return machine.run(job);
  }

  async function runLane(queue: Job[]): Promise<void> {
    for (let job = queue.shift(); job !== undefined; job = queue.shift()) results.push(await runJob(job));
  }

  const paired = jobs.filter((job) => !runsAlone(job));
  await Promise.all(Array.from({ length: LANES }, () => runLane(paired)));
  await runLane(jobs.filter(runsAlone));
  return [...(await Promise.all(preparations.values())), ...results];
}

function runsAlone({ scenario, releases }: Job): boolean {
  return scenario.isAlone ?? releases.some((release) => release.ignoresReservedPorts);
}

export function hasPassed(results: readonly Result[], isStrict: boolean): boolean {
  const failing: Result['outcome'][] = isStrict ? ['failed', 'skipped', 'left out'] : ['failed'];
  return !results.some(({ outcome }) => failing.includes(outcome));
}
