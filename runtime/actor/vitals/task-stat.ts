import { readdirSync, readFileSync } from 'node:fs';
import { attempt } from '../../util/attempt.ts';

/** Linux reports CPU time in ticks of 10 ms, regardless of the kernel's tick rate. */
const TICK_MS = 10;

/** What Linux reports about a thread. See proc_pid_stat(5). */
interface TaskStat {
  readonly id: number;
  /** `R`: running or waiting for a core. `S`: sleeping. `D`: in an uninterruptible wait, usually for a disk. */
  readonly state: string;
  readonly minorFaults: number;
  readonly cpuMs: number;
}

/** Returns null on other systems, and if the thread has ended. @param id defaults to the calling thread */
export function readTaskStat(id?: number): TaskStat | null {
  try {
    const stat = readFileSync(id === undefined ? '/proc/thread-self/stat' : `/proc/self/task/${id}/stat`, 'utf8');
    // The name in parentheses may contain spaces.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return {
      id: Number.parseInt(stat, 10),
      state: fields[0]!,
      minorFaults: Number(fields[7]),
      cpuMs: (Number(fields[11]) + Number(fields[12])) * TICK_MS,
    };
  } catch {
    return null;
  }
}

export function isAnyThreadWaitingForDisk(): boolean {
  return attempt(() => readdirSync('/proc/self/task').some((id) => readTaskStat(Number(id))?.state === 'D')) ?? false;
}

/** The CPU time of the calling thread in seconds, rounded to milliseconds. */
export function threadCpuSeconds(): number {
  const { user, system } = process.threadCpuUsage();
  return Math.round((user + system) / 1_000) / 1_000;
}
