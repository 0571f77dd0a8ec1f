import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';

const MAX_SCORE = 100;
/** Below this score a servicer gets trial requests only, even if its last response was good. */
const PROBATION_SCORE = 50;
const SUCCESS_REWARD = 1;
const TRIAL_REWARD = 15;
/** The wait for the first trial. It doubles with each failed one. */
const BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 60_000;
const MAX_EXCUSES = 10;
const DOWN_MS = 30_000;
/** A trial that its client could notice is made once in this many requests, or after MAX_BACKOFF_MS. */
const NOTICEABLE_TRIAL_EVERY = 250;
/** A servicer is slow after three slow responses in a row, or two that took longer than VERY_SLOW_MS. */
const SLOW_STRIKES = 3;
export const VERY_SLOW_MS = 1_000;

/** Methods with a score of their own. The oldest is dropped. */
const MAX_METHODS = 128;

/** From best to worst. A backend with another view of the chain is worst, because its wrong answers are not retried. */
export const STATES = ['healthy', 'slow', 'failing', 'behind', 'ahead', 'wrong_chain'] as const;
export type ServicerState = (typeof STATES)[number];

/** What a gateway knows about one servicer's quality for one service. Times are monotonic. */
export class Reputation {
  score = MAX_SCORE;
  /** The reason of the latest failure, or an empty string. */
  lastFailure = '';
  /** The results of the sync and archival checks. */
  isBehind = false;
  isArchival: boolean | undefined;
  nextArchivalCheckMs = 0;
  /** True once it has had a result where another backend had an error of an unknown kind. */
  hasCorrected = false;
  /** The reputation for single methods. A method is here from its first error until it has recovered. */
  readonly methods = new BoundedMap<string, Reputation>(MAX_METHODS);
  #failures = 0;
  #excuses = 0;
  #slowStrikes = 0;
  #slowLatencyMs = 0;
  /** True if the latest failure reached a client, which a retry could not hide. */
  #wasNoticed = false;
  #backoffUntilMs = 0;
  #lastTryMs = 0;
  #timesSkipped = 0;
  #pending = 0;
  /** Since when requests have been pending without any response. */
  #silentSinceMs = 0;

  /** True after several slow responses, even if its state is a worse one. */
  get isSlow(): boolean {
    return this.#slowStrikes >= SLOW_STRIKES;
  }

  /** True if the latest try found the servicer's queue full. */
  get isFull(): boolean {
    return this.#failures > 0 && this.lastFailure === 'RELAY_BUSY';
  }

  /** True if its silence may be due to a long request or two, such as a broadcast that waits for its block. */
  get mayBeWorking(): boolean {
    return !this.isSlow && this.#pending < SLOW_STRIKES;
  }

  /** How slow a slow servicer is: its latest latency, or the time for which it has not responded. */
  delayMs(nowMs: number): number {
    return Math.max(this.#slowLatencyMs, this.#pending > 0 ? nowMs - this.#silentSinceMs : 0);
  }

  /** @param slowAboveMs the latency above which a response counts as slow */
  state(nowMs: number, slowAboveMs = Number.POSITIVE_INFINITY): ServicerState {
    if (this.isBehind) return 'behind';
    if (this.#failures > 0 || this.score < PROBATION_SCORE) return 'failing';
    // A backend that hangs is avoided long before its first request times out.
    const isStalled = this.#pending > 0 && nowMs - this.#silentSinceMs > slowAboveMs + VERY_SLOW_MS;
    return isStalled || this.isSlow ? 'slow' : 'healthy';
  }

  /** True if the latest try failed recently. It expires, so that a gateway becomes ready again without traffic. */
  isDown(nowMs: number): boolean {
    // One client can keep every servicer busy.
    return this.#failures > 0 && nowMs - this.#lastTryMs < DOWN_MS && !this.isFull;
  }

  isBackingOff(nowMs: number, reason: string): boolean {
    return this.#failures > 0 && this.lastFailure === reason && nowMs < this.#backoffUntilMs;
  }

  method(name: string): Reputation {
    const reputation = this.methods.get(name) ?? new Reputation();
    this.methods.set(name, reputation);
    return reputation;
  }

  recordMethodSuccess(name: string, nowMs: number): void {
    const reputation = this.methods.get(name);
    reputation?.recordSuccess(nowMs);
    if (reputation?.score === MAX_SCORE) this.methods.delete(name);
  }

  /**
   * Call for each request that would skip this servicer. Returns true if it should get the request as a trial instead.
   * @param canRetry true if a failure of the request would be retried
   */
  claimTrial(nowMs: number, canRetry: boolean): boolean {
    this.#timesSkipped++;
    if (this.isBehind || this.#pending > 0 || nowMs < this.#backoffUntilMs) return false;
    const idleMs = nowMs - this.#lastTryMs;
    const isHidden = canRetry && !this.#wasNoticed && this.#slowStrikes === 0;
    const isDue =
      idleMs >= MAX_BACKOFF_MS || (idleMs >= BACKOFF_MS && (isHidden || this.#timesSkipped >= NOTICEABLE_TRIAL_EVERY));
    if (isDue) {
      this.#timesSkipped = 0;
      this.#lastTryMs = nowMs;
    }
    return isDue;
  }

  /** Each call must be followed by one of `end`. */
  begin(nowMs: number): void {
    if (this.#pending++ === 0) this.#silentSinceMs = nowMs;
    this.#lastTryMs = nowMs;
  }

  end(): void {
    this.#pending--;
  }

  recordSuccess(nowMs: number): void {
    const isOnTrial = this.#failures > 0 || this.score < PROBATION_SCORE;
    this.score = Math.min(MAX_SCORE, this.score + (isOnTrial ? TRIAL_REWARD : SUCCESS_REWARD));
    this.#failures = 0;
    this.#excuses = 0;
    this.#wasNoticed = false;
    this.#silentSinceMs = nowMs;
  }

  /** Returns false if the servicer has blamed too many requests in a row. */
  acceptExcuse(): boolean {
    return ++this.#excuses <= MAX_EXCUSES;
  }

  recordFailure(nowMs: number, failure: { reason: string; penalty: number; wasNoticed: boolean }): void {
    this.lastFailure = failure.reason;
    this.#wasNoticed = failure.wasNoticed;
    // Requests that were under way together fail together. That is one failure.
    if (this.#failures > 0 && nowMs < this.#backoffUntilMs) return;
    this.score = Math.max(0, this.score - failure.penalty);
    this.#backoffUntilMs = nowMs + exponentialDelayMs(this.#failures++, BACKOFF_MS, MAX_BACKOFF_MS);
  }

  recordLatency(latencyMs: number, isSlow: boolean): void {
    this.#slowLatencyMs = isSlow ? latencyMs : 0;
    this.#slowStrikes = isSlow ? this.#slowStrikes + (latencyMs > VERY_SLOW_MS ? 2 : 1) : 0;
  }
}
