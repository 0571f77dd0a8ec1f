/** The search for the highest rate that holds. It doubles the rate until one fails, and then bisects. */

export interface Trial {
  readonly rate: number;
  readonly holds: boolean;
}

const FIRST_RATE = 500;
/** Enough to reach 32,000 requests per second at full precision. */
export const MAX_TRIALS = 10;
/** The search ends once a rate that failed is this close to one that held. */
export const PRECISION = 1.1;

/** @returns null if the search has ended */
export function nextRate(trials: readonly Trial[], ceiling: number): number | null {
  if (trials.length === 0) return Math.min(FIRST_RATE, ceiling);
  const held = Math.max(0, ...trials.filter(({ holds }) => holds).map(({ rate }) => rate));
  const failed = Math.min(...trials.filter(({ holds }) => !holds).map(({ rate }) => rate));
  if (trials.length === MAX_TRIALS || held === ceiling || failed <= Math.max(held * PRECISION, held + 1)) return null;
  if (failed === Infinity) return Math.min(2 * held, ceiling);
  return held === 0 ? Math.ceil(failed / 4) : Math.round(Math.sqrt(held * failed));
}

/** The highest sum of the rates that a search can still try, whatever their outcomes. It bounds the search's cost. */
export function highestRateSum(ceiling: number, trials: readonly Trial[] = []): number {
  const rate = nextRate(trials, ceiling);
  if (rate === null) return 0;
  return rate + Math.max(...[true, false].map((holds) => highestRateSum(ceiling, [...trials, { rate, holds }])));
}
