import type { Logger } from 'pino';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import type { CheckpointerMetrics } from '../metrics.ts';

/** A lasting fault fails at every height, so each kind is logged once a minute. */
const LOG_RATE = { perSecond: 1 / 60, burst: 1 };
const MAX_KINDS = 64;
/** These pass by themselves: a restart, no peer yet, or a change of the set that has not reached the signer yet. */
const ROUTINE_CODES = new Set(['ACTOR_RESTARTED', 'PEER_UNREACHABLE', 'LIGHT_SET_CHANGED']);

export type Step = 'load' | 'sign' | 'fetch' | 'store' | 'report';

/** Counts and logs the failures of requests. All of them are retried later. */
export class FailureLog {
  readonly #limiter = new RateLimiter(LOG_RATE, MAX_KINDS);
  readonly #log: Logger;
  readonly #clock: Clock;
  readonly #metrics: CheckpointerMetrics;

  constructor(log: Logger, clock: Clock, metrics: CheckpointerMetrics) {
    this.#log = log;
    this.#clock = clock;
    this.#metrics = metrics;
  }

  /** @returns false if the work failed with a coded error. A bug is thrown, and restarts the actor. */
  async attempt(step: Step, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      if (!isInvalidData(error)) throw error;
      const { code, message } = toErrorRecord(error);
      this.#metrics.failures.inc({ step, code });
      if (this.#limiter.take(`${step} ${code}`, 1, this.#clock.monotonicMs())) {
        this.#log[ROUTINE_CODES.has(code) ? 'debug' : 'warn'](
          { step, code, reason: message },
          'a checkpoint step failed',
        );
      }
      return false;
    }
  }
}
