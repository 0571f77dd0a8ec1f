import type { Pair } from '../support/comparison.ts';
import { mean, sum } from '../support/sums.ts';

/** The rise that the benchmark must tell from no change. */
export const RESOLUTION = 0.03;
/** A larger rise is a regression. */
export const LIMIT = 0.02;
/** In standard errors. It is above the usual 2, because two networks give the error only five degrees of freedom. */
const MARGIN = 2.5;

export interface Estimate extends Pair<number> {
  /** 0.03 means that the candidate uses 3 % more. */
  readonly change: number;
  /** The standard error of `change`. */
  readonly error: number;
}

/**
 * Fits the logarithm of each value as a level for its network plus an effect of its build. So the speed of the machine
 * cancels out, and the error covers both equal validators that differ and networks that disagree.
 * The figures are geometric means, because medians would need more networks for the same error.
 * @param networks positive values of their validators: the same number, at least two, for every network and build
 */
export function estimateChange(networks: readonly Pair<readonly number[]>[]): Estimate {
  const logs = networks.map((one) => ({ before: one.baseline.map(Math.log), after: one.candidate.map(Math.log) }));
  const effect = mean(logs.map(({ before, after }) => mean(after) - mean(before)));
  const squares = logs.flatMap(({ before, after }) => {
    const levels = [...before, ...after.map((value) => value - effect)];
    return levels.map((level) => (level - mean(levels)) ** 2);
  });
  const variance = sum(squares) / (squares.length - networks.length - 1);
  const perBuild = squares.length / 2;
  return {
    baseline: Math.exp(mean(logs.flatMap(({ before }) => before))),
    candidate: Math.exp(mean(logs.flatMap(({ after }) => after))),
    change: Math.expm1(effect),
    error: Math.exp(effect) * Math.sqrt((2 * variance) / perBuild),
  };
}

export function isRegression({ change }: Estimate): boolean {
  return change > LIMIT;
}

/** For a figure that is too noisy for `isRegression`: even the low end of its margin is above the limit. */
export function isClearRegression({ change, error }: Estimate): boolean {
  return change - MARGIN * error > LIMIT;
}

/** A regression is resolved if its margin excludes no change. Any other result must exclude a rise of `RESOLUTION`. */
export function isResolved(estimate: Estimate): boolean {
  const { change, error } = estimate;
  return (isRegression(estimate) ? change : RESOLUTION - change) > MARGIN * error;
}

/** True if more networks are unlikely to change the verdict on the candidate. */
export function isDecided(estimates: readonly Estimate[]): boolean {
  return estimates.every(isResolved) || estimates.filter(isRegression).some(isResolved);
}
