import type { Random } from '../../random.ts';
import { exponentialDelayMs } from '../../util/backoff.ts';
import type { Intensity } from '../child-spec.ts';

/** The delay before the second restart in a period. It doubles for each later one. The first restart is immediate. */
const BACKOFF_MS = 100;
const BACKOFF_CAP_MS = 5_000;
/** The random fraction of a delay, so that actors that crashed together do not restart in lockstep. */
const JITTER = 0.5;

/** The result of counting a crash. */
export interface BudgetResult {
  /** Crashes within the period, including this one. */
  readonly deaths: number;
  /** True if that is more than the intensity allows. */
  readonly exceeded: boolean;
  /** The delay before the restart. */
  readonly waitMs: number;
}

/** Counts the crashes of one actor for restart intensity and backoff, as in Erlang/OTP. */
export class RestartBudget {
  readonly #intensity: Intensity;
  readonly #random: Random;
  /** The crash times within the period. At most one more than the intensity allows. */
  #deaths: number[] = [];

  constructor(intensity: Intensity, random: Random) {
    this.#intensity = intensity;
    this.#random = random;
  }

  /**
   * @param ranMs the time for which the actor has run in all, without stalls and backoff. On the clock, an actor that
   * always stalls would crash too slowly ever to exceed its intensity.
   */
  count(ranMs: number): BudgetResult {
    const { restarts, periodMs } = this.#intensity;
    this.#deaths = [...this.#deaths.filter((time) => time > ranMs - periodMs), ranMs];
    const deaths = this.#deaths.length;
    const exceeded = deaths > restarts;
    if (exceeded) this.#deaths.shift();
    const fullMs = deaths < 2 ? 0 : exponentialDelayMs(deaths - 2, BACKOFF_MS, BACKOFF_CAP_MS);
    return { deaths, exceeded, waitMs: Math.round(fullMs * (1 - JITTER * this.#random.fraction())) };
  }

  /** Clears the count after the group's backoff. */
  reset(): void {
    this.#deaths = [];
  }
}
