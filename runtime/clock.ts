/** Time as a parameter: a node runs on the system clock, a simulation on a virtual one. */
export interface Clock {
  /** Milliseconds since the epoch. People and NTP put it forward and back: for dates, and times of other machines. */
  now(): number;
  /** Nanoseconds from an arbitrary origin shared by all threads of a process; never goes back. */
  monotonicNs(): bigint;
  /** The same in milliseconds: what waits, rests and ends is measured with it. */
  monotonicMs(): number;
  /** Calls back once after `delay_ms`; the returned function cancels. */
  after(delayMs: number, callback: () => void): () => void;
}

/**
 * Calls back after `delay_ms` in which this process could have acted: in two halves, so that after it was suspended the
 * second half is still to come, and whoever has an answer on the way can deliver it. The returned function cancels.
 */
export function afterAwake(clock: Clock, delayMs: number, callback: () => void): () => void {
  let cancel = clock.after(delayMs / 2, () => {
    cancel = clock.after(delayMs / 2, callback);
  });
  return () => cancel();
}

/** The clock of the machine. */
export const systemClock: Clock = {
  now: () => Date.now(),
  monotonicNs: () => process.hrtime.bigint(),
  monotonicMs: () => Number(process.hrtime.bigint()) / 1e6,
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
};
