import { readThreadStats } from '../actor/vitals/flight-recorder.ts';
import type { Clock } from '../clock.ts';
import { CodedError } from '../errors.ts';
import { type Incarnation, isCurrent } from './incarnation.ts';
import { WATCH_MS } from './limits/own-time.ts';

/** The checks, a second apart, at which both sides must have been responsive before a connection counts as failed. */
const RESPONSIVE_CHECKS = 5;

/**
 * Limits the wait for a new connection. Time counts only while both sides send heartbeats: a thread that is busy or
 * starved cannot acknowledge, and its own limits decide whether that is a fault.
 * @param sides one if the other is the main thread
 * @param isPending true for a side that has not reported the connection
 * @returns a function that cancels the deadline
 */
export function watchBinding(
  clock: Clock,
  sides: readonly Incarnation[],
  isPending: (side: Incarnation) => boolean,
  fail: (culprit: Incarnation, reason: CodedError) => void,
): () => void {
  let beats = sides.map(beatsOf);
  let checks = 0;
  const findFailure = (): [Incarnation, CodedError] | null => {
    for (const side of sides) {
      const verdict = checkStarting(side, clock.monotonicMs());
      if (verdict) return [side, verdict];
    }
    if (sides.some((side, index) => isCurrent(side) && beatsOf(side) === beats[index])) return null;
    beats = sides.map(beatsOf);
    if (++checks < RESPONSIVE_CHECKS) return null;
    const culprit = sides.find((side) => !isCurrent(side)) ?? sides.findLast(isPending) ?? sides[0]!;
    const peer = culprit.child.spec.name;
    return [culprit, new CodedError('BIND_TIMEOUT', `${peer} did not acknowledge a new connection`, { peer })];
  };
  const check = (): void => {
    const failure = findFailure();
    if (failure) fail(...failure);
    else cancel = clock.after(WATCH_MS, check);
  };
  let cancel = clock.after(WATCH_MS, check);
  return () => cancel();
}

/** Between `start` and `ready`, neither the monitor nor a timeout covers an actor. */
function checkStarting(side: Incarnation, nowMs: number): CodedError | null {
  const { child, thread, watchdog } = side;
  if (!isCurrent(side) || child.phase.is !== 'starting' || thread.isInline) return null;
  return watchdog.check(readThreadStats(thread.box), nowMs, thread);
}

function beatsOf({ thread }: Incarnation): number {
  return readThreadStats(thread.box).beats;
}
