import { createHistogram, encodeHistogram, percentileMs } from '../record/histogram.ts';
import type { Counts, Step } from '../record/run.ts';
import type { StepPlan } from './plan.ts';

/** For `max`. More would only make blocks larger and latency longer. */
const CLOSED_LOOP_PENDING = 8_000;
/** Twice a default mempool, so that a node refuses transactions before the generator withholds them. */
const OPEN_LOOP_PENDING = 100_000;

/** The schedule of one step, and what became of its requests. Times are in ms since the start of the run. */
export class LoadStep {
  readonly plan: StepPlan;
  readonly pending: number;
  readonly fromMs: number;
  /** The time between two requests. 0 in a closed loop. */
  readonly gapMs: number;
  /** How many transactions have reached each state. A lost one that is committed after all is no longer lost. */
  readonly reached = { offered: 0, dropped: 0, sent: 0, accepted: 0, committed: 0, lost: 0 };
  readonly refused: Record<string, number> = {};
  readonly latency = createHistogram();
  readonly reads = { offered: 0, answered: 0, latency: createHistogram() };
  readonly lag = createHistogram();
  seconds: number;
  cores = 0;

  constructor(plan: StepPlan, fromMs: number) {
    this.plan = plan;
    this.pending = plan.pending ?? (plan.rate === 'max' ? CLOSED_LOOP_PENDING : OPEN_LOOP_PENDING);
    this.fromMs = fromMs;
    this.gapMs = plan.rate === 'max' ? 0 : 1_000 / plan.rate;
    this.seconds = plan.seconds;
  }

  get endMs(): number {
    return this.fromMs + 1_000 * this.seconds;
  }

  /** The requests that were offered so far. */
  get taken(): number {
    return this.reached.offered + this.reads.offered;
  }

  /** The requests that are due and not yet offered. @param open the requests of all steps that have no outcome */
  countDue(nowMs: number, open: number): number {
    const { rate } = this.plan;
    if (nowMs < this.fromMs) return 0;
    if (rate === 'max') return this.hasEnded(nowMs) ? 0 : this.pending - open;
    return Math.min(Math.ceil(rate * this.seconds), Math.floor((nowMs - this.fromMs) / this.gapMs) + 1) - this.taken;
  }

  /** Ends it now, unless it has ended. */
  cut(nowMs: number): void {
    this.seconds = this.#secondsUntil(nowMs);
  }

  hasEnded(nowMs: number): boolean {
    return this.seconds === 0 || nowMs >= this.endMs;
  }

  #secondsUntil(nowMs: number): number {
    return Math.min(this.seconds, Math.max(0, nowMs - this.fromMs) / 1_000);
  }

  toRecord(nowMs: number): Step {
    const { rate, isWarmUp = false } = this.plan;
    const seconds = this.#secondsUntil(nowMs);
    return {
      rate: rate === 'max' ? this.taken / seconds || 0 : rate,
      from_s: this.fromMs / 1_000,
      seconds,
      is_warm_up: isWarmUp,
      transactions: countTransactions([this]),
      latency: encodeHistogram(this.latency),
      reads: { ...this.reads, latency: encodeHistogram(this.reads.latency) },
      generator: { cores: this.cores, lag_ms: percentileMs(this.lag, 99) ?? 0 },
    };
  }
}

export function countTransactions(steps: readonly LoadStep[]): Counts {
  const sum = (state: keyof LoadStep['reached']): number => steps.reduce((all, step) => all + step.reached[state], 0);
  const [offered, sent, accepted] = [sum('offered'), sum('sent'), sum('accepted')];
  const [committed, lost] = [sum('committed'), sum('lost')];
  const refused: Record<string, number> = {};
  let unanswered = sent - accepted;
  for (const [code, count] of steps.flatMap((step) => Object.entries(step.refused))) {
    refused[code] = (refused[code] ?? 0) + count;
    unanswered -= count;
  }
  const pending = accepted - committed - lost;
  return { offered, unsent: offered - sent, refused, unanswered, accepted, committed, lost, pending };
}
