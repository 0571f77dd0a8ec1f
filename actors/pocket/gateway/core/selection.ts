import { type Reputation, type ServicerState, STATES } from './reputation.ts';

const [HEALTHY, SLOW, FAILING] = [STATES.indexOf('healthy'), STATES.indexOf('slow'), STATES.indexOf('failing')];
/** If all servicers are slow, those within this factor of the quickest share the traffic. */
const SLOW_TOLERANCE = 2;

/** A servicer that a request may go to. */
export interface Candidate {
  readonly reputation: Reputation;
  /** What the chain tracker knows about its backend. */
  readonly view: { readonly isAhead: boolean; readonly isForeign: boolean };
  /** The position in `preferred_servicers`. Infinity if it is not listed. */
  readonly preference: number;
}

/** What suits one request. None of these rules out the last servicer. */
interface Wishes<T> {
  /** The methods whose scores count. */
  readonly topics?: readonly string[];
  /** The servicers that pass this test come first, whatever their state. */
  readonly needs?: ((candidate: T) => boolean) | undefined;
  /** Of the servicers in the best state, those with the lowest handicap come first. */
  readonly handicap?: ((candidate: T) => number) | undefined;
  readonly favorite?: T | undefined;
  /** The client's own servicer, which wins a tie. */
  readonly assigned?: T | undefined;
  /** If true, the assigned servicer is not left for its method scores, a full queue or a long request. */
  readonly isSticky?: boolean | undefined;
  /** Otherwise the servicer with the lowest load wins a tie. */
  readonly load?: ((candidate: T) => number) | undefined;
  /** Decides the last tie, in place of a random choice. It gets at least two servicers. */
  readonly choose?: ((tied: readonly T[], chance: number, nowMs: number) => T) | undefined;
  /** Returns true if it has sent the servicer a copy of the request as its trial. */
  readonly copyTrial?: ((candidate: T) => boolean) | undefined;
}

export interface SelectionOptions<T = Candidate> extends Wishes<T> {
  readonly nowMs: number;
  /** A random number in [0, 1). */
  readonly chance: number;
  readonly slowAboveMs: number;
  readonly isArchival: boolean;
  /** `hidden` if a failure would be retried, `none` for a retry, a hedge or a long-lived connection. */
  readonly trials: 'hidden' | 'noticeable' | 'none';
}

/** `own` and `rank` are positions in STATES, without and with the failing `method`. */
interface Ranked<T> {
  readonly candidate: T;
  readonly own: number;
  readonly method: Reputation | undefined;
  readonly rank: number;
}

export function stateOf({ reputation, view }: Candidate, nowMs: number, slowAboveMs?: number): ServicerState {
  return view.isForeign ? 'wrong_chain' : view.isAhead ? 'ahead' : reputation.state(nowMs, slowAboveMs);
}

/** Picks at random among the most suitable servicers in the best state, or a worse one that is due for a trial. */
export function selectServicer<T extends Candidate>(all: readonly T[], options: SelectionOptions<T>): T | undefined {
  const { nowMs, chance, isArchival, trials, needs, assigned, load, choose, copyTrial, handicap = () => 0 } = options;
  if (all.length <= 1) return all[0];
  const archives = isArchival ? narrow(all, ({ reputation }) => reputation.isArchival === true) : all;
  const candidates = needs === undefined ? archives : narrow(archives, needs);
  const ranked = candidates.map((candidate) => rankCandidate(candidate, options));
  const best = keepLowest(ranked, ({ rank }) => rank);
  const suitable = keepLowest(best, ({ candidate }) => handicap(candidate));
  const bestRank = best[0]!.rank;
  const isOnTrial = ({ candidate, own, method, rank }: Ranked<T>): boolean =>
    rank > bestRank &&
    !candidate.view.isAhead &&
    handicap(candidate) <= handicap(suitable[0]!.candidate) &&
    (own > bestRank ? candidate.reputation : method!).claimTrial(nowMs, trials === 'hidden');
  const trial = trials === 'none' || best === ranked ? undefined : ranked.find(isOnTrial);
  if (trial !== undefined && !copyTrial?.(trial.candidate)) return trial.candidate;
  const finalists = findFinalists(suitable, bestRank, options).map(({ candidate }) => candidate);
  if (assigned !== undefined && finalists.includes(assigned)) return assigned;
  const idlest = load === undefined ? finalists : keepLowest(finalists, load);
  if (choose !== undefined && idlest.length > 1) return choose(idlest, chance, nowMs);
  return idlest[Math.floor(chance * idlest.length)];
}

function rankCandidate<T extends Candidate>(candidate: T, options: SelectionOptions<T>): Ranked<T> {
  const { nowMs, slowAboveMs, topics = [], assigned, isSticky } = options;
  const own = STATES.indexOf(stateOf(candidate, nowMs, slowAboveMs));
  if (isSticky && candidate === assigned) {
    const { isFull, mayBeWorking } = candidate.reputation;
    const isExcused = (own === FAILING && isFull) || (own === SLOW && mayBeWorking);
    return { candidate, own, method: undefined, rank: isExcused ? HEALTHY : own };
  }
  const method = topics.length === 0 ? undefined : findFailingMethod(candidate.reputation, topics, nowMs);
  return { candidate, own, method, rank: method === undefined ? own : Math.max(own, FAILING) };
}

/** @param rank that of all `suitable` servicers */
function findFinalists<T extends Candidate>(
  suitable: readonly Ranked<T>[],
  rank: number,
  { nowMs, favorite }: SelectionOptions<T>,
): readonly Ranked<T>[] {
  // If all are failing, the score says which has failed least.
  if (rank === FAILING)
    return keepLowest(
      suitable,
      ({ candidate, method }) => -Math.min(candidate.reputation.score, method?.score ?? Infinity),
    );
  const quickest =
    rank === SLOW ? keepLowest(suitable, (one) => one.candidate.reputation.delayMs(nowMs), SLOW_TOLERANCE) : suitable;
  return keepLowest(quickest, ({ candidate }) => (candidate === favorite ? -1 : candidate.preference));
}

/** Keeps the items whose weight is at most `factor` times the lowest. Usually that is all, and needs no copy. */
function keepLowest<T>(items: readonly T[], weigh: (item: T) => number, factor = 1): readonly T[] {
  let lowest = Infinity;
  let highest = -Infinity;
  for (const item of items) {
    const weight = weigh(item);
    if (weight < lowest) lowest = weight;
    if (weight > highest) highest = weight;
  }
  const limit = factor * lowest;
  return highest <= limit ? items : items.filter((item) => weigh(item) <= limit);
}

function findFailingMethod({ methods }: Reputation, topics: readonly string[], nowMs: number): Reputation | undefined {
  return topics.map((topic) => methods.get(topic)).find((method) => method?.state(nowMs) === 'failing');
}

/** Keeps the matching items, or all if none matches. */
function narrow<T>(items: readonly T[], matches: (item: T) => boolean): readonly T[] {
  const matching = items.filter(matches);
  return matching.length > 0 ? matching : items;
}
