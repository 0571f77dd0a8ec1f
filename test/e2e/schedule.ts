import { selectStarts } from './backfill.ts';
import type { Job, Task } from './plan.ts';

/** How one run of a task ended. */
export interface Exit {
  readonly status: 'passed' | 'failed' | 'skipped' | 'timed out' | 'interrupted';
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly reason?: string;
}

export interface Result extends Omit<Exit, 'status'> {
  readonly task: Task;
  readonly outcome: 'passed' | 'flaky' | 'failed' | 'hung' | 'skipped' | 'left out';
}

export interface Machine {
  readonly cores: number;
  /** In seconds. */
  now(): number;
  /** What remains of the budget. */
  secondsLeft(): number;
  findMissing(job: Job): string[];
  run(task: Task, timeoutSeconds: number, isRepeat: boolean): Promise<Exit>;
  report(result: Result): void;
}

/**
 * Loads are percentages of a core. They are averages, and scenarios alternate between work and waiting, so a little
 * overcommitment fills the gaps. With much more, consensus rounds time out.
 */
export const CAPACITY_PER_CORE = 120;
/** An idle network still takes memory, so this bounds how many run at once. */
const MIN_LOAD = 40;
/** The share of the scenarios that a strict run may leave out. */
const MAX_LEFT_OUT = 1 / 4;
/** The share that the schedule aims at. The difference allows for cold caches and for jobs that the deadline stops. */
const PLANNED_LEFT_OUT = 1 / 8;
/** A slow machine takes half as long again, and gaps in the schedule add to that. */
const SLOW_PACE = 2;
const NOT_RUN = { seconds: 0, cpuSeconds: 0 };

/**
 * Runs the jobs and their preparations in order, as many at once as the cores allow.
 * @param isStrict a task that fails runs once more, alone, before anything else
 */
export async function runJobs(jobs: readonly Job[], machine: Machine, isStrict: boolean): Promise<Result[]> {
  const capacity = CAPACITY_PER_CORE * machine.cores;
  const results = new Map<Task, Result>();
  const firstFailures = new Map<Task, Exit>();
  const running = new Map<Task, { load: number; endsAt: number; done: Promise<void> }>();

  function finish(task: Task, outcome: Result['outcome'], details: Omit<Exit, 'status'>): void {
    const result = { ...details, task, outcome };
    results.set(task, result);
    machine.report(result);
  }

  async function run(task: Task): Promise<void> {
    const timeoutSeconds = Math.min(task.limitSeconds, machine.secondsLeft());
    const first = firstFailures.get(task);
    const exit = await machine.run(task, timeoutSeconds, first !== undefined);
    running.delete(task);
    firstFailures.delete(task);
    const { outcome, reason } = classify(exit, timeoutSeconds < task.limitSeconds);
    if (first === undefined) {
      if (outcome === 'failed' && isStrict) firstFailures.set(task, exit);
      else finish(task, outcome, { ...exit, reason });
    } else if (outcome === 'passed') {
      finish(task, 'flaky', { ...exit, reason: `first run: ${first.reason}` });
    } else {
      finish(task, 'failed', { ...first, reason: `${first.reason}; repeat: ${reason}` });
    }
  }

  /** Ends the tasks that can no longer run. */
  function dropHopeless(): void {
    const secondsLeft = machine.secondsLeft();
    for (const [task, first] of firstFailures) {
      if (secondsLeft > 0 || running.has(task)) continue;
      firstFailures.delete(task);
      finish(task, 'failed', { ...first, reason: `${first.reason}; repeat: no time` });
    }
    for (const job of jobs.filter(isWaiting)) {
      const broken = job.preparations.find((task) => ['failed', 'hung'].includes(results.get(task)?.outcome ?? ''));
      if (broken) finish(job, 'failed', { ...NOT_RUN, reason: `its preparation ${broken.name} failed` });
      else if (job.seconds > secondsLeft) finish(job, 'left out', { ...NOT_RUN, reason: 'no time' });
    }
  }

  function isWaiting(task: Task): boolean {
    return !results.has(task) && !running.has(task) && !firstFailures.has(task);
  }

  function loadOf({ cpuSeconds, seconds }: Task): number {
    return Math.min(Math.max(Math.round((100 * cpuSeconds) / seconds), MIN_LOAD), 100 * machine.cores);
  }

  /**
   * The waiting jobs that may start. Near the deadline, one long job could take the time of many short ones, and a strict
   * run would fail by their number. So it waits until enough short ones have started.
   */
  function findEligible(): Job[] {
    const waiting = jobs.filter(isWaiting);
    const leftOut = jobs.filter((job) => results.get(job)?.outcome === 'left out').length;
    const neededCount = waiting.length + leftOut - Math.floor(PLANNED_LEFT_OUT * jobs.length);
    if (!isStrict || neededCount <= 0) return waiting;
    const costOf = (job: Job): number => (SLOW_PACE * job.seconds * loadOf(job)) / (100 * machine.cores);
    const needed = waiting.toSorted((a, b) => costOf(a) - costOf(b)).slice(0, neededCount);
    const spareSeconds = needed.reduce((left, job) => left - costOf(job), machine.secondsLeft());
    return waiting.filter((job) => needed.includes(job) || costOf(job) <= spareSeconds);
  }

  function startNext(): void {
    const repeats = [...firstFailures.keys()].filter((task) => !running.has(task));
    const next = findEligible().map((job) => job.preparations.find((task) => !results.has(task)) ?? job);
    const waiting = [
      ...repeats.map((task) => ({ task, seconds: task.seconds, load: capacity })),
      ...[...new Set(next)].filter(isWaiting).map((task) => ({ task, seconds: task.seconds, load: loadOf(task) })),
    ];
    const now = machine.now();
    const active = [...running.values()].map(({ load, endsAt }) => ({ load, seconds: endsAt - now }));
    for (const { task, load } of selectStarts(waiting, active, capacity)) {
      running.set(task, { load, endsAt: now + task.seconds, done: run(task) });
    }
  }

  for (const job of jobs) {
    const missing = machine.findMissing(job);
    if (missing.length > 0) finish(job, 'skipped', { ...NOT_RUN, reason: `it needs ${missing.join('; ')}` });
  }
  for (;;) {
    dropHopeless();
    startNext();
    if (running.size === 0) return [...results.values()];
    await Promise.race([...running.values()].map(({ done }) => done));
  }
}

/** @param isBudgeted the budget ended before the task's own limit */
function classify({ status, reason }: Exit, isBudgeted: boolean): Pick<Result, 'outcome' | 'reason'> {
  if (status === 'interrupted') return { outcome: 'left out', reason: status };
  if (status !== 'timed out') return { outcome: status, reason };
  return isBudgeted ? { outcome: 'left out', reason: 'no time' } : { outcome: 'hung', reason: 'stopped at its limit' };
}

/** Why the run fails. It is empty if the run passes. */
export function findFailures(results: readonly Result[], isStrict: boolean): string[] {
  const failing: Result['outcome'][] = isStrict ? ['failed', 'hung', 'skipped'] : ['failed', 'hung'];
  const failures = results
    .filter(({ outcome }) => failing.includes(outcome))
    .map(({ task, outcome, reason }) => `${task.name} ${outcome}: ${reason}`);
  const scenarios = results.filter(({ task }) => !task.isPreparation);
  const leftOut = scenarios.filter(({ outcome }) => outcome === 'left out').length;
  if (isStrict && leftOut > MAX_LEFT_OUT * scenarios.length) {
    failures.push(`${leftOut} of ${scenarios.length} scenarios were left out, which is more than a quarter`);
  }
  return failures;
}
