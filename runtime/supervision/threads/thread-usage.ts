/** Asks the operating system what a thread is doing. */
import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { readThreadStats } from '../../actor/vitals/flight-recorder.ts';
import { isAnyThreadWaitingForDisk, readTaskStat } from '../../actor/vitals/task-stat.ts';
import { attempt } from '../../util/attempt.ts';
import type { ThreadUsage } from '../limits/own-time.ts';

/** The smallest size of a page. */
const PAGE_BYTES = 4_096;

const STATES: Readonly<Record<string, 'runnable' | 'disk'>> = { R: 'runnable', D: 'disk' };

/** @param box the thread's flight recorder */
export function readUsage(box: SharedArrayBuffer): ThreadUsage {
  const { taskId, isFlushing, isProbing } = readThreadStats(box);
  if (isProbing) return { state: 'unknown', coreShare: 0 };
  const stat = taskId === 0 ? null : readTaskStat(taskId);
  if (stat === null) {
    if (isFlushing) return { state: 'disk' };
    return { state: 'unknown', coreShare: Math.min(1, availableParallelism() / loadavg()[0]!) };
  }
  return {
    state: isFlushing ? 'disk' : (STATES[stat.state] ?? 'sleeping'),
    totals: { cpuMs: stat.cpuMs, queuedMs: readQueuedMs(taskId), touchedBytes: stat.minorFaults * PAGE_BYTES },
  };
}

/** A thread that starts or ends also awaits asynchronous file operations, for which another thread waits in its place. */
export function readUsageWithAsyncIo(box: SharedArrayBuffer): ThreadUsage {
  const usage = readUsage(box);
  return usage.state === 'sleeping' && isAnyThreadWaitingForDisk() ? { ...usage, state: 'disk' } : usage;
}

/** A blocked thread has no heartbeats, but Linux reports its CPU time until it has exited. */
export function readCpuMs(box: SharedArrayBuffer): number {
  const { taskId, cpuSeconds } = readThreadStats(box);
  const stat = taskId === 0 ? null : readTaskStat(taskId);
  return Math.max(Math.round(cpuSeconds * 1_000), stat?.cpuMs ?? 0);
}

/** Returns 0 if the kernel was built without scheduler statistics. */
function readQueuedMs(taskId: number): number {
  return attempt(() => Number(readFileSync(`/proc/self/task/${taskId}/schedstat`, 'utf8').split(' ')[1]) / 1e6) ?? 0;
}
