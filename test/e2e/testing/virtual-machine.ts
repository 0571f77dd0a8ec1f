import { setImmediate as tick } from 'node:timers/promises';
import type { Job, Task } from '../plan.ts';
import { type Exit, type Machine, type Result, runJobs } from '../schedule.ts';

export interface Conditions {
  readonly cores?: number;
  readonly budgetSeconds?: number;
  /** Every task takes this many times as long. */
  readonly slowdown?: number;
  readonly isStrict?: boolean;
  /** What the runs of a task do, in turn. Further runs pass. */
  readonly faults?: Readonly<Record<string, readonly ('fail' | 'hang' | 'skip')[]>>;
  /** The jobs for which the machine lacks a program. */
  readonly lacking?: readonly string[];
  /** How long every preparation works, in place of the time that the plan expects. */
  readonly preparationSeconds?: number;
}

export interface Run {
  readonly task: Task;
  readonly start: number;
  end: number;
}

interface Process {
  readonly run: Run;
  readonly stopsAt: number;
  /** The seconds that it still needs on idle cores. */
  work: number;
  end(hasTimedOut: boolean): void;
}

/** Less than any time that matters, and more than the rounding errors. */
const EPSILON = 1e-6;

/** Runs the scheduler in virtual time. Tasks that need more than all cores together slow each other down. */
export async function simulate(jobs: readonly Job[], conditions: Conditions = {}) {
  const { cores = 2, budgetSeconds = Infinity, slowdown = 1, isStrict = true, faults = {}, lacking = [] } = conditions;
  const runs: Run[] = [];
  const processes = new Set<Process>();
  let now = 0;

  function run(task: Task, timeoutSeconds: number): Promise<Exit> {
    const fault = faults[task.name]?.[runs.filter((earlier) => earlier.task === task).length];
    const seconds = (task.isPreparation ? conditions.preparationSeconds : undefined) ?? task.seconds;
    const record = { task, start: now, end: Infinity };
    runs.push(record);
    return new Promise((resolve) => {
      const end = (hasTimedOut: boolean): void => {
        const times = { seconds: now - record.start, cpuSeconds: task.cpuSeconds };
        if (hasTimedOut) resolve({ ...times, status: 'timed out' });
        else if (fault === undefined) resolve({ ...times, status: 'passed' });
        else resolve({ ...times, status: fault === 'fail' ? 'failed' : 'skipped', reason: fault });
      };
      const work = fault === 'hang' ? Infinity : seconds;
      processes.add({ run: record, stopsAt: now + timeoutSeconds, work, end });
    });
  }

  function advanceToNextExit(): void {
    const load = [...processes].reduce((sum, { run: { task } }) => sum + task.cpuSeconds / task.seconds, 0);
    const speed = Math.min(1, cores / load) / slowdown;
    const step = Math.min(...[...processes].map(({ work, stopsAt }) => Math.min(work / speed, stopsAt - now)));
    now += step;
    for (const process of processes) {
      process.work -= step * speed;
      if (process.work > EPSILON && process.stopsAt - now > EPSILON) continue;
      processes.delete(process);
      process.run.end = now;
      if (process.work > EPSILON) now = Math.max(now, process.stopsAt);
      process.end(process.work > EPSILON);
    }
  }

  const machine: Machine = {
    cores,
    now: () => now,
    secondsLeft: () => budgetSeconds - now,
    findMissing: ({ name }) => (lacking.includes(name) ? ['a program'] : []),
    run,
    report: () => undefined,
  };
  const ending = runJobs(jobs, machine, isStrict);
  for (await tick(); processes.size > 0; await tick()) advanceToNextExit();
  const results: Result[] = await ending;
  return { results, runs, seconds: now };
}
