import type { Logger } from 'pino';
import { systemClock } from '#runtime/clock.ts';

const INTERVAL_MS = 10_000;

/** Reports how far a long task has come. */
export type Progress = (fields: Record<string, unknown>) => void;

/** Logs a report at most every ten seconds, so a short task logs nothing. */
export function progressLog(log: Logger, message: string): Progress {
  let loggedMs = systemClock.monotonicMs();
  return (fields) => {
    if (systemClock.monotonicMs() - loggedMs < INTERVAL_MS) return;
    loggedMs = systemClock.monotonicMs();
    log.info(fields, message);
  };
}
