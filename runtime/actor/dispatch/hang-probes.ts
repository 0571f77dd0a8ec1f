/** What the hang detector can find out about the thread on which it runs. */
import { parentPort } from 'node:worker_threads';
import { systemClock } from '../../clock.ts';
import { timers } from '../../timers.ts';
import { collectWithoutFlag } from '../vitals/collector.ts';
import type { FlightRecorder } from '../vitals/flight-recorder.ts';
import { isAnyThreadWaitingForDisk } from '../vitals/task-stat.ts';
import type { HangProbes } from './hang-detector.ts';

/** An event loop that has nothing to do ends within this time, unless it waits for a core. A later probe finds it then. */
const IDLE_WAIT_MS = 200;

/** The steps of a debugger after a breakpoint may be too short for the supervisor to notice. */
const STEPPING_MS = 60_000;

interface ProbedThread {
  readonly box?: Pick<FlightRecorder, 'setProbing' | 'pausedMs'> | undefined;
  isWaitingForPeer?(): boolean;
  /** Without it, the thread never counts as idle. */
  readonly isIdle?: (() => Promise<boolean>) | undefined;
}

export function hangProbes({ box, isWaitingForPeer, isIdle = async () => false }: ProbedThread = {}): HangProbes {
  return {
    isExcused: () => isWaitingForPeer?.() === true || isStepping(box?.pausedMs) || isWaitingForFile(),
    async collectGarbage() {
      // A large heap or a busy machine must not turn a slow job into a stall.
      box?.setProbing(true);
      await collectWithoutFlag();
      box?.setProbing(false);
    },
    isIdle,
  };
}

function isStepping(pausedMs = -Infinity): boolean {
  return systemClock.monotonicMs() - pausedMs < STEPPING_MS;
}

/**
 * No other API tells of a pending file operation, and this only lengthens a limit that the program has set. Node.js 26
 * does not list `readFile` and `writeFile`, so the kernel is asked too.
 */
function isWaitingForFile(): boolean {
  return (
    process.getActiveResourcesInfo().some((resource) => resource.startsWith('FSReq')) || isAnyThreadWaitingForDisk()
  );
}

/**
 * True if this worker would exit but for its supervisor's port, so that no timer, socket, process, thread or other
 * operation is pending. The ports of its links must not be referenced.
 */
export function isWorkerIdle(): Promise<boolean> {
  const { setTimeout, clearTimeout } = timers;
  return new Promise((resolve) => {
    const end = (isIdle: boolean): void => {
      parentPort!.ref();
      process.off('beforeExit', onIdle);
      clearTimeout(timer);
      resolve(isIdle);
    };
    const onIdle = (): void => end(true);
    const timer = setTimeout(() => end(false), IDLE_WAIT_MS);
    timer.unref();
    process.prependListener('beforeExit', onIdle);
    parentPort!.unref();
  });
}
