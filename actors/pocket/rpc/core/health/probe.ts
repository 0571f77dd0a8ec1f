import { afterAwake, type Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { ProbeResult } from './health.ts';

/** The request itself must outlast any pause of this thread, or its response would be dropped. */
const REQUEST_TIMEOUT_MS = 30_000;

type Ask<T> = (options: { timeoutMs: number }) => Promise<T>;

/** Asks an actor for its health. A pause of this thread, as for a slow route, does not count against the actor. */
export function probe<T>(clock: Clock, timeoutMs: number, ask: Ask<T>): Promise<ProbeResult<T>> {
  return new Promise((resolve) => {
    const cancel = afterAwake(clock, timeoutMs, () => resolve({ code: 'DEADLINE_EXCEEDED' }));
    void toProbeResult(ask({ timeoutMs: REQUEST_TIMEOUT_MS }))
      .then(resolve)
      .then(cancel);
  });
}

/**
 * Like `probe`, for facts that outlast a failed or slow request, so that they do not flicker. The last answer stands,
 * even one that came too late for its own probe. A failure is returned only until the first answer.
 */
export function lastingProbe<T>(clock: Clock, timeoutMs: number): (ask: Ask<T>) => Promise<ProbeResult<T>> {
  let last: { answer: T } | undefined;
  return async (ask) => {
    const found = await probe(clock, timeoutMs, async (options) => {
      last = { answer: await ask(options) };
      return last.answer;
    });
    return last ?? found;
  };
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
