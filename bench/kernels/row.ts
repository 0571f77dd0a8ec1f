import type { Timing } from './compare.ts';

/** The definition of a row, before it is measured. */
export interface RowPlan {
  readonly id: string;
  /** A description of the workload. */
  readonly work: string;
  /** The target ratio. */
  readonly at_least: number;
}

/** A table row that compares a kernel with its alternatives. */
export interface Row extends RowPlan {
  readonly ops_per_s: number;
  /** The baseline of the ratio. */
  readonly against: string;
  /** Higher is better. */
  readonly ratio: number;
  /** All measured candidates, the kernel first. Empty if the baseline is a published figure. */
  readonly candidates: readonly Timing[];
}

/** Builds a row from the timings. The kernel comes first, and the ratio is relative to `against`. */
export function rowOf(plan: RowPlan, timings: readonly Timing[], against: string): Row {
  const ours = timings[0]!;
  const anchor = timings.find(({ name }) => name === against)!;
  return {
    ...plan,
    ops_per_s: 1e9 / ours.median_ns,
    against,
    ratio: anchor.median_ns / ours.median_ns,
    candidates: timings,
  };
}
