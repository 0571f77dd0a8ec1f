/** A thread's own time is that in which it computes or sleeps. Time in which it waits for a core, a disk or a debugger is not. */
import type { Clock } from '../../clock.ts';

/** The longest interval of heartbeats and checks. Each one wakes a thread. */
export const WATCH_MS = 1_000;

/** How long a thread may wait for a core or a disk on top of a limit. A network volume fails over sooner. */
export const MAX_WAIT_MS = 300_000;

/** What a thread is doing at one moment. */
export interface ThreadUsage {
  /** A `runnable` thread is running, waiting for a core, or throttled by its cgroup. A debugger has stopped a `paused` one. */
  readonly state: 'runnable' | 'sleeping' | 'disk' | 'paused' | 'unknown';
  /** If the state is unknown: the part of a core that a busy thread gets at the machine's load. Defaults to 1. */
  readonly coreShare?: number;
  /** Since the thread started. Only Linux reports them. */
  readonly totals?: {
    readonly cpuMs: number;
    /** Its completed waits for a core. */
    readonly queuedMs: number;
    /** The memory that it was the first to use, including what it has freed since. */
    readonly touchedBytes: number;
  };
}

export const UNKNOWN_USAGE: ThreadUsage = { state: 'unknown' };

/** The interval at which a limit is checked. The timers drift, so one missed heartbeat must not be a stall. */
export function checkIntervalMs(limitMs: number): number {
  return Math.min(WATCH_MS, limitMs / 4);
}

/** Divides a period into a thread's own time and its waits. */
export class OwnTime {
  ownMs = 0;
  waitedMs = 0;
  #totals: ThreadUsage['totals'];

  /**
   * Adds an interval. A pause begins the period again, so that no number of steps in a debugger adds up to a limit.
   * @param usage sampled at its end
   */
  add(intervalMs: number, usage: ThreadUsage): void {
    if (usage.state === 'paused') {
      [this.ownMs, this.waitedMs, this.#totals] = [0, 0, undefined];
      return;
    }
    const ownMs = Math.min(intervalMs, this.#ownPart(intervalMs, usage));
    this.ownMs += ownMs;
    this.waitedMs += intervalMs - ownMs;
    this.#totals = usage.totals;
  }

  hasReached(limitMs: number): boolean {
    return this.ownMs >= limitMs || this.waitedMs >= MAX_WAIT_MS + limitMs;
  }

  #ownPart(intervalMs: number, { state, coreShare = 1, totals }: ThreadUsage): number {
    if (state === 'unknown') return intervalMs * coreShare;
    const added = (key: 'cpuMs' | 'queuedMs'): number => (totals && this.#totals ? totals[key] - this.#totals[key] : 0);
    // The kernel's queue time lacks a wait that is still going on, and may lack throttling. CPU time is always right.
    if (state !== 'sleeping') return added('cpuMs');
    return Math.max(added('cpuMs'), intervalMs - added('queuedMs'));
  }
}

/**
 * Calls back after `limitMs` of a thread's own time. A late timer counts as one interval, so it does not matter if the
 * caller was blocked or the process suspended. Returns a function that cancels it.
 */
export function afterOwnTime(
  clock: Clock,
  limitMs: number,
  usage: () => ThreadUsage,
  callback: () => void,
): () => void {
  const time = new OwnTime();
  const intervalMs = checkIntervalMs(limitMs);
  const check = (): void => {
    time.add(intervalMs, usage());
    if (time.hasReached(limitMs)) callback();
    else cancel = clock.after(intervalMs, check);
  };
  let cancel = clock.after(intervalMs, check);
  return () => cancel();
}
