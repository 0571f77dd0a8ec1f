import { mean, sum } from '../support/sums.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Slope {
  /** Change in y per unit of x. */
  readonly slope: number;
  /** Standard error of the slope. */
  readonly error: number;
  readonly points: number;
}

/** Above this autocorrelation, the residuals say nothing about the reliability of the slope. */
const MAX_CORRELATION = 0.99;

/**
 * Fits a least-squares slope to points in the order of time. The standard error is widened by the lag-1 autocorrelation
 * of the residuals, because consecutive samples are not independent. Returns null if there are too few points.
 */
export function fitSlope(points: readonly Point[]): Slope | null {
  const [meanX, meanY] = [mean(points.map(({ x }) => x)), mean(points.map(({ y }) => y))];
  const centred = points.map(({ x, y }) => ({ x: x - meanX, y: y - meanY }));
  const spread = sum(centred.map(({ x }) => x * x));
  const freedom = points.length - 2;
  if (freedom < 1 || spread === 0) return null;
  const slope = sum(centred.map(({ x, y }) => x * y)) / spread;
  const residuals = centred.map(({ x, y }) => y - slope * x);
  const square = sum(residuals.map((one) => one * one));
  const error = Math.sqrt(square / freedom / spread) * widening(residuals, square);
  return { slope, error, points: points.length };
}

/** The factor by which the error exceeds that of independent residuals. */
function widening(residuals: readonly number[], square: number): number {
  if (square === 0) return 1;
  const products = residuals.slice(1).map((one, index) => one * residuals[index]!);
  const correlation = Math.min(MAX_CORRELATION, Math.max(0, sum(products) / square));
  return Math.sqrt((1 + correlation) / (1 - correlation));
}
