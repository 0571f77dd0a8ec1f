import type { Logger } from 'pino';
import { type RecorderReading, readThreadStats } from '../actor/vitals/flight-recorder.ts';
import type { LoopDelay } from '../actor/vitals/loop-delay.ts';
import type { Clock } from '../clock.ts';
import { type Incarnation, isWatched } from './incarnation.ts';
import { WATCH_MS } from './limits/own-time.ts';
import { calmCheckMs, RUNAWAY_CHECK_MS, RunawayDetector } from './limits/runaway.ts';
import { growthLimitMb, watchIntervalMs } from './limits/watchdog.ts';
import type { Threads } from './threads/thread.ts';

/**
 * Periodically checks the threads of all actors, and terminates those that exceed their limits.
 * @param current lists the incarnations that are up
 * @param delay records the event loop delay of this thread
 * @returns a function that ends the checks
 */
export function monitorThreads(
  current: () => Incarnation[],
  threads: Threads,
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
  delay: LoopDelay,
): () => void {
  const intervalMs = (): number =>
    Math.min(WATCH_MS, ...current().map(({ child }) => watchIntervalMs(child.spec.limits)));
  const cancelWatchdogs = repeat(clock, intervalMs, (nowMs, lateMs) => {
    delay.record(lateMs);
    threads.keepStartable?.();
    for (const incarnation of current()) checkLimits(incarnation, nowMs, log);
  });
  const cancelDetectors = threads.residentBytes && watchGrowth(current, threads.residentBytes, clock);
  return () => {
    cancelWatchdogs();
    cancelDetectors?.();
  };
}

function checkLimits({ child, thread, watchdog }: Incarnation, nowMs: number, log: Logger): void {
  if (thread.isInline) return;
  const reading = readThreadStats(thread.box);
  const awaitedBefore = watchdog.awaited;
  // An actor that is still starting may block, and is covered by its start timeout instead.
  const verdict = watchdog.checkHeap(reading) ?? (isWatched(child) ? watchdog.check(reading, nowMs, thread) : null);
  if (verdict) void thread.terminate(verdict);
  else if (watchdog.awaited && awaitedBefore === null)
    log.warn({ child: child.spec.name }, `actor is waiting for ${watchdog.awaited}`);
}

/** Returns a function that ends the checks. */
function watchGrowth(current: () => Incarnation[], residentBytes: () => number | null, clock: Clock): () => void {
  const calmMs = (): number => calmCheckMs(Math.min(...current().map(({ child }) => growthLimitMb(child.spec.limits))));
  const detectors = new WeakMap<Incarnation, RunawayDetector>();
  const check = (): void => {
    const bytes = residentBytes();
    let isCalm = true;
    for (const incarnation of current()) {
      if (bytes === null || incarnation.thread.isInline) continue;
      const detector = detectors.getOrInsertComputed(incarnation, createDetector);
      detector.check(bytes, lastBytes);
      if (detector.isSuspicious) isCalm = false;
    }
    lastBytes = bytes ?? lastBytes;
    cancel = clock.after(isCalm ? calmMs() : RUNAWAY_CHECK_MS, check);
  };
  let lastBytes = residentBytes() ?? Infinity;
  let cancel = clock.after(calmMs(), check);
  return () => cancel();
}

function createDetector({ child, thread, watchdog }: Incarnation): RunawayDetector {
  const read = (): RecorderReading => readThreadStats(thread.box);
  return new RunawayDetector({
    read,
    probe: () => thread.probe(),
    measure: (answer) => void thread.measureMemory?.().then((bytes) => bytes !== null && answer(bytes)),
    touchedBytes: () => thread.usage?.().totals?.touchedBytes,
    limitBytes: () => (isWatched(child) ? watchdog.growthLimitBytes(read()) : Infinity),
    end: (grownBytes) => void thread.terminate(watchdog.describeGrowth(read(), grownBytes)),
  });
}

/** Returns a function that ends the repetition. */
function repeat(clock: Clock, intervalMsOf: () => number, work: (nowMs: number, lateMs: number) => void): () => void {
  let cancel: () => void;
  const schedule = (): void => {
    const intervalMs = intervalMsOf();
    const dueMs = clock.monotonicMs() + intervalMs;
    cancel = clock.after(intervalMs, () => {
      schedule();
      const nowMs = clock.monotonicMs();
      work(nowMs, nowMs - dueMs);
    });
  };
  schedule();
  return () => cancel();
}
