import { readThreadStats } from '../actor/flight-recorder.ts';
import type { LoopDelay } from '../actor/loop-delay.ts';
import type { Clock } from '../clock.ts';
import type { Child } from './child.ts';
import { RUNAWAY_CHECK_MS, RunawayDetector } from './runaway.ts';
import type { ActorThread, Threads } from './thread.ts';
import { WATCH_MS, watchIntervalMs } from './watchdog.ts';

/**
 * Periodically checks the threads of all actors, and terminates those that exceed their limits.
 * @param delay records the event loop delay of this thread
 * @returns a function that ends the checks
 */
export function monitorThreads(
  children: readonly Child[],
  threads: Threads,
  clock: Clock,
  delay: LoopDelay,
): () => void {
  const intervalMs = Math.min(WATCH_MS, ...children.map(({ spec }) => watchIntervalMs(spec.limits)));
  const cancelWatchdogs = repeat(clock, intervalMs, (nowMs, lateMs) => {
    delay.record(lateMs);
    threads.keepStartable?.();
    for (const { phase, thread, watchdog } of children) {
      if (!thread) continue;
      const reading = readThreadStats(thread.box);
      // An actor that is still starting may block, and is covered by its start timeout instead.
      const verdict = watchdog.checkHeap(reading) ?? (phase === 'running' ? watchdog.check(reading, nowMs) : null);
      if (verdict) void thread.terminate(verdict);
    }
  });
  const { residentBytes } = threads;
  const detector = new RunawayDetector<ActorThread>();
  const cancelDetector =
    residentBytes && repeat(clock, RUNAWAY_CHECK_MS, () => endRunaway(children, detector, residentBytes()));
  return () => {
    cancelWatchdogs();
    cancelDetector?.();
  };
}

function endRunaway(
  children: readonly Child[],
  detector: RunawayDetector<ActorThread>,
  residentBytes: number | null,
): void {
  if (residentBytes === null) return;
  const readings = new Map(
    children.flatMap(({ thread }) => (thread ? [[thread, readThreadStats(thread.box)] as const] : [])),
  );
  const { probe, suspect } = detector.check(readings, residentBytes);
  for (const thread of probe) thread.probe();
  if (suspect === null) return;
  const { thread, grownBytes } = suspect;
  const { phase, watchdog } = children.find((child) => child.thread === thread)!;
  const verdict = phase === 'running' && watchdog.checkGrowth(readings.get(thread)!, grownBytes);
  if (verdict) void thread.terminate(verdict);
}

/** Returns a function that ends the repetition. */
function repeat(clock: Clock, intervalMs: number, work: (nowMs: number, lateMs: number) => void): () => void {
  let cancel: () => void;
  const schedule = (): void => {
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
