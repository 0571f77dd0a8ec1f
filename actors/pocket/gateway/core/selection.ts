import { type Reputation, STATES } from './reputation.ts';

/** A servicer that a request may go to. */
export interface Candidate {
  readonly reputation: Reputation;
  /** The position in `preferred_servicers`. Infinity if it is not listed. */
  readonly preference: number;
}

export interface SelectionOptions {
  readonly nowMs: number;
  /** A random number in [0, 1). */
  readonly chance: number;
  readonly slowAboveMs: number;
  readonly isArchival: boolean;
  /** `hidden` if a failure would be retried, `none` for a retry, a hedge or a long-lived connection. */
  readonly trials: 'hidden' | 'noticeable' | 'none';
}

/** Picks at random among the most preferred servicers in the best state, or one in a worse state that is due for a trial. */
export function selectServicer<T extends Candidate>(all: readonly T[], options: SelectionOptions): T | undefined {
  const { nowMs, chance, slowAboveMs, isArchival, trials } = options;
  const archives = isArchival ? all.filter(({ reputation }) => reputation.isArchival === true) : [];
  const candidates = archives.length > 0 ? archives : all;
  const ranks = candidates.map(({ reputation }) => STATES.indexOf(reputation.state(nowMs, slowAboveMs)));
  const bestRank = Math.min(...ranks);
  const isOnTrial = ({ reputation }: T, i: number): boolean =>
    ranks[i]! > bestRank && reputation.claimTrial(nowMs, trials === 'hidden');
  const trial = trials === 'none' ? undefined : candidates.find(isOnTrial);
  if (trial !== undefined) return trial;
  const best = candidates.filter((_, i) => ranks[i] === bestRank);
  // If all are failing, the score says which has failed least.
  const weigh = ({ reputation, preference }: T): number =>
    STATES[bestRank] === 'failing' ? -reputation.score : preference;
  const least = Math.min(...best.map(weigh));
  const finalists = best.filter((candidate) => weigh(candidate) === least);
  return finalists[Math.floor(chance * finalists.length)];
}
