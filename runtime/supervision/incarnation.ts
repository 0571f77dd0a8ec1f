import type { DeclaredActor, SlowHandler } from '../actor/control.ts';
import { readThreadStats } from '../actor/vitals/flight-recorder.ts';
import { fromErrorRecord, toErrorRecord } from '../errors.ts';
import { type Child, isUp } from './core/state.ts';
import { type Watchdog, watchIntervalMs } from './limits/watchdog.ts';
import type { ActorThread, Death } from './threads/thread.ts';

/** One thread of an actor. */
export interface Incarnation {
  readonly child: Child;
  readonly number: number;
  readonly thread: ActorThread;
  readonly watchdog: Watchdog;
  readonly bornMs: number;
  declared: DeclaredActor;
  slowHandler: SlowHandler | undefined;
}

/** False once it has died, or has been told to end. */
export function isCurrent({ child, number }: Incarnation): boolean {
  return child.incarnation === number && isUp(child);
}

/** True if all of its limits apply. Other actors may block while they start. */
export function isWatched({ phase, spec }: Child): boolean {
  if (phase.is === 'draining') return phase.wasRunning;
  return phase.is === 'running' || (phase.is === 'readying' && spec.isGuest === true);
}

/** The time for which it has been alive and responsive. */
export function ranMsOf({ child, thread, bornMs }: Incarnation, nowMs: number): number {
  const responsiveUntilMs = readThreadStats(thread.box).beatMs + watchIntervalMs(child.spec.limits);
  return Math.max(0, Math.min(nowMs, responsiveUntilMs) - bornMs);
}

/** Converts the error of a start step into a death. */
export function failureOf(error: unknown): Death {
  const reason = fromErrorRecord(toErrorRecord(error));
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  return { selfInflicted: true, reason, stack, orderly: false, unforeseen: false };
}
