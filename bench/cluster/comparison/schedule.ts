import type { Random } from '#runtime/random.ts';
import { choices, wholeNumber } from '../../support/options.ts';
import { mean } from '../../support/sums.ts';
import type { Row } from '../table.ts';

/** Shorter than the 15 s after which a tip is overdue. */
const TURN_SECONDS = 12;
/** About the least time from one merge of Potoroo's index to the next. */
export const MERGE_CYCLE_SECONDS = 8 * TURN_SECONDS;
/** A turn adds at least one segment, and 16 are merged. */
const MAX_EXTRA_TURNS = 12;

/** The lengths of the fewest equal turns that add up to `seconds`. */
export function splitIntoTurns(seconds: number, longest = TURN_SECONDS): number[] {
  const count = Math.ceil(seconds / longest);
  return Array.from({ length: count }, () => seconds / count);
}

/**
 * The turns of a row at full load. One that is as long as a merge cycle goes on until each system has finished a merge
 * in it, or the next workload's warm-up would hide that cost.
 * @param taken the row's turns of all systems, to which the caller adds
 */
export function* turnsWithMerge(
  seconds: number,
  taken: readonly Pick<Row, 'system' | 'index_merges'>[],
): Generator<number> {
  yield* splitIntoTurns(seconds);
  if (seconds < MERGE_CYCLE_SECONDS) return;
  const hasMerged = (name: string): boolean =>
    taken.some(({ system, index_merges }) => system === name && index_merges);
  const owesMerge = (): boolean => taken.some(({ system, index_merges }) => index_merges === 0 && !hasMerged(system));
  for (let extra = 0; extra < MAX_EXTRA_TURNS && owesMerge(); extra++) yield TURN_SECONDS;
}

/**
 * When to stop sending, so that the last transfer is committed at the end of the turn.
 * @param rate transfers per second in the previous turn, if there was one
 */
export function sendingSeconds(turnSeconds: number, pending: number, rate: number | undefined): number {
  return Math.max(turnSeconds / 2, turnSeconds - (rate === undefined ? 0 : pending / rate));
}

/** The values of `--pending` that a system tries. A single one applies to all systems. */
export function scalePending(values: readonly number[], share: number): readonly number[] {
  return values.length === 1 ? values : values.map((value) => share * value);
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

/**
 * Fractions in random order, one from each of `count` equal parts of [0, 1). They cover the block interval evenly, so
 * a percentile needs far fewer samples than with independent times.
 */
export function spreadEvenly(count: number, random: Random): number[] {
  return Array.from({ length: count }, (_, part) => ({
    value: (part + random.fraction()) / count,
    key: random.fraction(),
  }))
    .sort((a, b) => a.key - b.key)
    .map(({ value }) => value);
}

/** Parses `--seconds`: one number for all workloads, or a list such as `light=48,wallets=36`. */
export function parseSeconds(text: string | undefined, workloads: readonly string[]): Map<string, number> {
  if (text === undefined) return new Map();
  if (!text.includes('=')) return new Map(workloads.map((name) => [name, wholeNumber('seconds', text)]));
  return new Map(
    text.split(',').map((entry) => {
      const [name = '', ...seconds] = entry.split('=');
      choices('seconds', name, workloads);
      return [name, wholeNumber('seconds', seconds.join('='))];
    }),
  );
}
