import { FURTHER_GAIN_MS, JITTER_MS, SYNC_PAUSE_MS } from '#chain/sync/age-trend.ts';
import type { Clock } from '#runtime/clock.ts';

/** A block is recent for this long, or for three intervals of empty blocks if that is longer. */
const MIN_RECENT_MS = 10_000;
const RECENT_BLOCKS = 3;
/** The time for a sync to show, after a start on an old block. */
const START_MS = 30_000;
/** A longer wait for a block counts as only this much. Without blocks, nothing shows that the node has caught up. */
const MAX_WAIT_MS = 5_000;
/** No live block is this much later than another, so the node has fallen behind. */
const FALLEN_BEHIND_MS = 60_000;

type Time = Pick<Clock, 'now' | 'monotonicMs'>;

/**
 * Decides whether the node is catching up, for every actor but consensus. A recent block means that it is not. Other
 * ages prove nothing, because the clock may be wrong. But only in a sync does the age keep reaching new lows.
 */
export class CatchUp {
  readonly #clock: Time;
  readonly #recentMs: number;
  /** Null at the start, and after a recent block. */
  #lowestAgeMs: number | null = null;
  /** How much longer the node counts as catching up without a new low. */
  #leftMs: number;
  #lastBlockMs: number;

  constructor(clock: Time, emptyBlockIntervalMs: number, tip: { height: bigint; timestamp_ms: bigint }) {
    this.#clock = clock;
    this.#recentMs = Math.max(MIN_RECENT_MS, RECENT_BLOCKS * emptyBlockIntervalMs);
    this.#lastBlockMs = clock.monotonicMs();
    // The time in a genesis file does not tell whether its chain has started.
    const isOld = tip.height > 0n && clock.now() - Number(tip.timestamp_ms) >= this.#recentMs;
    this.#leftMs = isOld ? START_MS : 0;
  }

  /** Changes only with the tip. */
  get isCatchingUp(): boolean {
    return this.#leftMs > 0;
  }

  /** Call for each new tip. @returns `isCatchingUp` */
  onTip(timestampMs: bigint): boolean {
    const nowMs = this.#clock.monotonicMs();
    this.#leftMs -= Math.min(nowMs - this.#lastBlockMs, MAX_WAIT_MS);
    this.#lastBlockMs = nowMs;
    const ageMs = this.#clock.now() - Number(timestampMs);
    if (Math.abs(ageMs) < this.#recentMs) {
      this.#lowestAgeMs = null;
      this.#leftMs = 0;
    } else if (this.#lowestAgeMs === null || ageMs >= this.#lowestAgeMs + FALLEN_BEHIND_MS) {
      this.#lowestAgeMs = ageMs;
    } else if (ageMs <= this.#lowestAgeMs - (this.isCatchingUp ? FURTHER_GAIN_MS : JITTER_MS)) {
      this.#lowestAgeMs = ageMs;
      this.#leftMs = Math.max(this.#leftMs, SYNC_PAUSE_MS);
    }
    return this.isCatchingUp;
  }
}
