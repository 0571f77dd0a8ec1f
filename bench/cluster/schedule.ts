import { mean } from '../support/sums.ts';
import type { Row } from './table.ts';

/** Long enough for two segments of Potoroo's index, and shorter than the 15 s after which a tip is overdue. */
const TURN_SECONDS = 12;
/** Potoroo merges its index after 16 segments, so these turns include a merge. */
export const MERGE_CYCLE_SECONDS = 8 * TURN_SECONDS;

/** The lengths of the fewest equal turns that add up to `seconds`. */
export function splitIntoTurns(seconds: number, longest = TURN_SECONDS): number[] {
  const count = Math.ceil(seconds / longest);
  return Array.from({ length: count }, () => seconds / count);
}

/**
 * When to stop sending, so that the last transfer is committed at the end of the turn.
 * @param rate transfers per second in the previous turn, if there was one
 */
export function sendingSeconds(turnSeconds: number, pending: number, rate: number | undefined): number {
  return Math.max(turnSeconds / 2, turnSeconds - (rate === undefined ? 0 : pending / rate));
}

/**
 * The pending transfers of a system's next turn. After a cold first turn, it tries the candidates backwards and
 * forwards, so that a steady drift favors none. It then keeps the fastest.
 */
export function choosePending(
  candidates: readonly number[],
  earlier: readonly Pick<Row, 'pending' | 'payments_per_s'>[],
): number {
  const order = [candidates[0]!, ...candidates.toReversed(), ...candidates];
  if (earlier.length < order.length) return order[earlier.length]!;
  const trials = earlier.slice(1, order.length);
  const rateOf = (candidate: number): number =>
    mean(trials.filter(({ pending }) => pending === candidate).map(({ payments_per_s = 0 }) => payments_per_s));
  return candidates.reduce((best, one) => (rateOf(one) > rateOf(best) ? one : best));
}
