import { afterAwake, type Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { ProbeResult } from './health.ts';

/** The request itself must outlast any pause of this thread, or its response would be dropped. */
const REQUEST_TIMEOUT_MS = 30_000;

/** Asks an actor for its health. A pause of this thread, as for a slow route, does not count against the actor. */
export function probe<T>(
  clock: Clock,
  timeoutMs: number,
  ask: (options: { timeoutMs: number }) => Promise<T>,
): Promise<ProbeResult<T>> {
  return new Promise((resolve) => {
    const cancel = afterAwake(clock, timeoutMs, () => resolve({ code: 'DEADLINE_EXCEEDED' }));
    void toProbeResult(ask({ timeoutMs: REQUEST_TIMEOUT_MS }))
      .then(resolve)
      .then(cancel);
  });
}

export function toProbeResult<T>(pending: Promise<T>): Promise<ProbeResult<T>> {
  return pending.then(
    (answer) => ({ answer }),
    (error: unknown) => {
      const { code, message } = toErrorRecord(error);
      // This state can last, and the message tells the operator what to fix.
      return code === 'CONSENSUS_STARTING' ? { code, detail: message } : { code };
    },
  );
}
