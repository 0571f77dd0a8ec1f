import { GOLDEN_STEP } from '#chain/consensus/sortition.ts';
import { max } from '#chain/encoding/bigint.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { sum } from '../oracle/facts.ts';
import { TOO_MANY_ROUNDS } from '../oracle/turns.ts';
import { MINIMUM_STAKE, POKT } from './cast.ts';

/**
 * - `steady`: honest, and always active.
 * - `spare`: honest, and comes and goes.
 * - `mortal`: honest, until its node stops.
 * - `hostile`: the adversary's.
 */
export type Role = 'steady' | 'spare' | 'mortal' | 'hostile';

export interface Seat {
  readonly role: Role;
  /** 0 if the key is not staked at genesis. */
  readonly stake: bigint;
}

export interface Network {
  /** In the order of their addresses. The adversary can search keys for any position. */
  readonly seats: readonly Seat[];
  /** Only these seats' keys may stake. */
  readonly isListed?: boolean;
  /** A real node admits and proposes. The adversary has no validator then, and no limit on its delegations. */
  readonly hasNode?: boolean;
  readonly hasIbc?: boolean;
  /** The state is above half of its limit, so growth has a price. */
  readonly isScarce?: boolean;
  /** A smaller limit for the validator set. It needs small blocks, which rule out IBC. */
  readonly setLimit?: number;
  readonly params?: Readonly<Record<string, string>>;
}

export const LARGE_STAKE = 1_000_000n * POKT;

function seats(count: number, role: Role, stake: bigint): Seat[] {
  return Array.from({ length: count }, () => ({ role, stake }));
}

function steadySeats(count: number, random: RandomSource): Seat[] {
  const stake = (): bigint => (LARGE_STAKE * BigInt(random.between(800, 1_201))) / 1_000n;
  return Array.from({ length: count }, () => ({ role: 'steady', stake: stake() }));
}

function stakeOf(all: readonly Seat[], role: Role): bigint {
  return sum(all.map((seat) => (seat.role === role ? seat.stake : 0n)));
}

/** The most that the adversary stakes: 33 %, counting a validator that may stop on its side. */
export function stakeBudget(all: readonly Seat[]): bigint {
  return (stakeOf(all, 'steady') * 33n) / 67n - stakeOf(all, 'mortal');
}

/** Adds the adversary's validators, which share a percentage of its budget, and shuffles all. */
function infiltrate(others: readonly Seat[], count: number, percent: number, random: RandomSource): Seat[] {
  const stake = max(MINIMUM_STAKE, (stakeBudget(others) * BigInt(percent)) / BigInt(100 * count));
  return random.sample([...others, ...seats(count, 'hostile', stake)], Infinity);
}

/** Open staking, with a random size and random features. */
export function openNetwork(random: RandomSource): Network {
  const steady = random.between(3, 9);
  const others = [
    ...steadySeats(steady, random),
    ...seats(1, 'mortal', LARGE_STAKE / 5n),
    ...seats(2, 'spare', 0n),
    ...seats(3, 'hostile', 0n),
  ];
  const feature = random.pick<Partial<Network>>([{}, { hasIbc: true }, { isScarce: true }, { setLimit: 2 * steady }]);
  return { seats: infiltrate(others, random.between(1, 10), random.pick([40, 90, 100]), random), ...feature };
}

/** The adversary has most of its budget left to delegate. Stake unbonds about as fast as the age of evidence permits. */
export function delegatedNetwork(random: RandomSource): Network {
  const others = [...steadySeats(random.between(3, 6), random), ...seats(1, 'spare', 0n)];
  const params = {
    validator_epoch_blocks: random.pick(['4', '13']),
    validator_unstaking_blocks: random.pick(['8', '15']),
  };
  return { seats: infiltrate(others, 3, 30, random), params, isScarce: random.happens(0.2) };
}

/** The adversary has 33 %, in ten validators. */
export function contestedNetwork(random: RandomSource): Network {
  return { seats: infiltrate(steadySeats(random.between(4, 9), random), 10, 100, random) };
}

/** An allow list. The adversary has less than a third of the listed keys, so each may have one vote. */
export function listedNetwork(random: RandomSource): Network {
  const others = [...steadySeats(7, random), ...seats(3, 'spare', 0n), ...seats(1, 'hostile', 0n)];
  return { seats: infiltrate(others, 2, 80, random), isListed: true };
}

/** 13.1 %: a small validator between each two of 50 honest ones, and 40 at each end with which to turn the ring. */
export function interleavedNetwork(random: RandomSource): Network {
  const steady = steadySeats(50, random);
  const stake = (stakeOf(steady, 'steady') * 131n) / 869n / 129n;
  const middle = steady.flatMap((seat) => [...seats(1, 'hostile', stake), seat]).slice(1);
  return { seats: [...seats(40, 'hostile', stake), ...middle, ...seats(40, 'hostile', stake)] };
}

/**
 * Gives the adversary the first rounds of one height under version 4. Even rounds from 4 on go by index, so it takes
 * the first indexes. All others are known points on the ring of stakes, so it puts a validator on each.
 */
export function ambushNetwork(random: RandomSource): Network {
  const steady = steadySeats(60, random);
  const rounds = Array.from({ length: TOO_MANY_ROUNDS }, (_, round) => round);
  const onRing = rounds.filter((round) => round < 4 || round % 2 === 1);
  const placed = seats(rounds.length - onRing.length, 'hostile', MINIMUM_STAKE);
  const total = stakeOf(steady, 'steady') + stakeBudget(steady);
  // Round 4 of this height has index 0. The last validator takes what is left of the budget.
  const height = steady.length + rounds.length + 1 - 2;
  const points = onRing.map((round) => (BigInt.asUintN(64, BigInt(height + round) * GOLDEN_STEP) * total) >> 64n);
  const filled = (): bigint => sum(placed.map(({ stake }) => stake));
  for (const point of points.sort((a, b) => Number(a - b))) {
    while (steady.length > 0 && filled() + steady[0]!.stake <= point) placed.push(steady.shift()!);
    placed.push({ role: 'hostile', stake: max(MINIMUM_STAKE, point + 1n - filled()) });
  }
  placed.push(...steady);
  return { seats: [...placed, { role: 'hostile', stake: total - filled() }] };
}

/** Four equal honest validators. */
export function quartet(last: Role): Network {
  return { seats: [...seats(3, 'steady', LARGE_STAKE), ...seats(1, last, LARGE_STAKE)] };
}

/** One small validator, and three keys that may join it. */
export function founderNetwork(): Network {
  return { seats: [...seats(1, 'mortal', MINIMUM_STAKE), ...seats(3, 'spare', 0n)] };
}

/** The smallest network with two offenders. */
export function tinyNetwork(): Network {
  return { seats: [...seats(1, 'steady', LARGE_STAKE), ...seats(2, 'hostile', LARGE_STAKE / 10n)] };
}

/** Honest validators with a real node. A small one can pause. */
export function servedNetwork(steady: number, random: RandomSource): Network {
  return { seats: [...steadySeats(steady, random), ...seats(1, 'spare', MINIMUM_STAKE)], hasNode: true };
}

/** Four to six founders with the minimum stake, who rely on an allow list. */
export function launchNetwork(random: RandomSource): Network {
  const founders = [...seats(random.between(3, 6), 'steady', MINIMUM_STAKE), ...seats(1, 'mortal', MINIMUM_STAKE)];
  return {
    seats: founders,
    isListed: true,
    hasNode: true,
    params: { validator_epoch_blocks: random.pick(['4', '13']) },
  };
}
