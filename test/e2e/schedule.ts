import { SerialQueue } from '#runtime/util/serial-queue.ts';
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

/** The same on every machine, so that a scenario never has more than one neighbour at its own priority. */
const LANES = 2;
export const NOT_RUN = { seconds: 0, cpuSeconds: 0 };

/**
 * Runs every job: in two lanes, and then those that run alone. A third lane has the preparations, and then the jobs of
 * the background. Returns the preparations' results too.
 */
export async function runJobs(jobs: readonly Job[], machine: Machine): Promise<Result[]> {
  const background = new SerialQueue();
  const preparations = new Map<string, Promise<Result>>();
  const prepared = new Set<string>();
  const results: Result[] = [];
  const refusals = new Map(jobs.map((job) => [job, findRefusal(job, machine)]));

  for (const task of jobs.flatMap((job) => (refusals.get(job) ? [] : job.preparations))) {
    const prepare = () => machine.run(task).finally(() => prepared.add(task.name));
    if (!preparations.has(task.name)) preparations.set(task.name, background.run(prepare));
  }

  async function runJob(job: Job): Promise<Result> {
    const refusal = refusals.get(job);
    if (refusal) return refusal;
    for (const task of job.preparations) {
      const { outcome } = await preparations.get(task.name)!;
      if (outcome !== 'passed') return { ...NOT_RUN, task: job, outcome: 'failed', reason: `${task.name} failed` };
    }
    if (!machine.hasTime() && !job.command.includes('scripts/test.mjs'))
      return { ...NOT_RUN, task: job, outcome: 'left out', reason: 'the time is up' };
    return machine.run(job);
  }

  /** It waits for a preparation only if no job is ready. */
  async function runLane(queue: Job[]): Promise<void> {
    while (queue.length > 0) {
      const ready = queue.findIndex((job) => job.preparations.every(({ name }) => prepared.has(name)));
      results.push(await runJob(queue.splice(Math.max(0, ready), 1)[0]!));
    }
  }

  const paired = jobs.filter((job) => !runsAlone(job) && !job.isBackground);
  await Promise.all([
    ...Array.from({ length: LANES }, () => runLane(paired)),
    background.run(() => runLane(jobs.filter((job) => job.isBackground))),
  ]);
  await runLane(jobs.filter(runsAlone));
  return [...(await Promise.all(preparations.values())), ...results];
}

/** The result of a job that this machine cannot run. */
function findRefusal(job: Job, machine: Machine): Result | undefined {
  const { data } = job.scenario;
  if (data?.skip) return { ...NOT_RUN, task: job, outcome: 'no data', reason: data.skip };
  const missing = machine.findMissing(job);
  if (missing.length === 0) return undefined;
  return { ...NOT_RUN, task: job, outcome: 'skipped', reason: `it needs ${missing.join('; ')}` };
}

function runsAlone({ scenario, releases }: Job): boolean {
  return scenario.isAlone ?? releases.some((release) => release.ignoresReservedPorts);
}

export function hasPassed(results: readonly Result[], isStrict: boolean): boolean {
  const failing: Result['outcome'][] = isStrict ? ['failed', 'skipped', 'left out'] : ['failed'];
  return !results.some(({ outcome }) => failing.includes(outcome));
}
