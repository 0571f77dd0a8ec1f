import { createHash } from 'node:crypto';
import { isActive, isSameWeights, isVersion5, param, powerOf, sum, weightOf } from './facts.ts';
import type { EpochFacts, Observation, StateFacts, Truth, Weights } from './observation.ts';
import { expect } from './violation.ts';

/** A second implementation of the validator set, the epochs and the leader schedule. */

const DRAWS = 64;
const GUARDED_ROUNDS = 4;
const ABSENT_FROM = 30;
const DEFAULT_EPOCH_BLOCKS = 1_200n;

export function checkSet({ height, before, after }: Observation, { setLimit }: Truth): void {
  const inputs = ['validators', 'params', 'epoch'] as const;
  if (height > 1n && inputs.every((input) => before[input] === after[input])) return;
  const members = largestStakes(after, after.epoch?.delegated, setLimit);
  const expected = new Map(members.map(([address]) => [address, powerOf(after, address)]));
  expect(isSameWeights(expected, after.set), 'set', () => 'the next set is not that of the largest active stakes');
}

function largestStakes({ validators }: StateFacts, delegated: Weights | undefined, limit: number): [string, bigint][] {
  return [...validators]
    .filter(([, validator]) => isActive(validator))
    .map(([address, { stake }]): [string, bigint] => [address, stake + (delegated?.get(address) ?? 0n)])
    .sort(([a, x], [b, y]) => Number(y - x) || (a < b ? -1 : 1))
    .slice(0, limit);
}

export function checkEpoch(block: Observation, { setLimit }: Truth): void {
  const [expected, found] = [expectedEpoch(block, setLimit), block.after.epoch];
  if (expected === found) return;
  expect(expected !== null && found !== null, 'epoch', () => 'the record must exist exactly from version 5 on');
  for (const field of ['number', 'lastHeight', 'seed'] as const) {
    expect(found[field] === expected[field], 'epoch', () => `${field} is ${found[field]}, not ${expected[field]}`);
  }
  for (const list of ['leaders', 'nextLeaders', 'delegated'] as const) {
    expect(isSameWeights(found[list], expected[list]), 'epoch', () => `epoch ${found.number} has the wrong ${list}`);
  }
}

function expectedEpoch(block: Observation, setLimit: number): EpochFacts | null {
  const { height, before, after } = block;
  if (!isVersion5(block)) return null;
  const isFirst = before.epoch === null || height === 1n;
  const delegated = new Map([...(before.epoch?.delegated ?? [])].filter(([address]) => after.validators.has(address)));
  if (!isFirst && height !== before.epoch.lastHeight)
    return delegated.size === before.epoch.delegated.size ? before.epoch : { ...before.epoch, delegated };
  return {
    number: isFirst ? 1n : before.epoch.number + 1n,
    lastHeight: height + (before.epoch === null ? DEFAULT_EPOCH_BLOCKS : param(before, 'validator_epoch_blocks')),
    seed: before.beacon,
    leaders: isFirst ? withoutZeros(before.set) : before.epoch.nextLeaders,
    nextLeaders: withoutZeros(after.set),
    delegated: nextDelegated(after, delegated, setLimit),
  };
}

function nextDelegated(state: StateFacts, old: Weights, setLimit: number): Weights {
  const tokens = new Map(
    [...state.validators.keys()].map((address) => [address, state.records.bond.get(address)?.tokens ?? 0n]),
  );
  const changes = [...tokens].map(([address, amount]) => amount - (old.get(address) ?? 0n));
  const moved = sum(changes.map((change) => (change < 0n ? -change : change)));
  return 1_000n * moved < sum(largestStakes(state, old, setLimit).map(([, stake]) => stake))
    ? old
    : withoutZeros(tokens);
}

function withoutZeros(weights: Weights): Weights {
  return new Map([...weights].filter(([, weight]) => weight > 0n));
}

export function checkSchedule({ height, before, leaders }: Observation): void {
  const { epoch } = before;
  if (epoch === null || epoch.number === 0n) return;
  for (const [round, leader] of leaders.entries()) {
    const expected = nextLeader(before, epoch, height, leaders.slice(0, round));
    expect(leader === expected, 'schedule', () => `${leader} leads round ${round} in place of ${expected}`);
  }
}

/** @param earlier the leaders of all earlier rounds */
function nextLeader(state: StateFacts, { seed, leaders }: EpochFacts, height: bigint, earlier: string[]): string {
  const { set, validators } = state;
  const round = earlier.length;
  const isGuarded = round < GUARDED_ROUNDS;
  const isBarred = (address: string): boolean =>
    validators.get(address)!.missedBlocks >= ABSENT_FROM || earlier.includes(address);
  const isEligible = (address: string): boolean => set.has(address) && !(isGuarded && isBarred(address));
  const view = seed + digits(height, 16) + digits(round, 8);
  if (isGuarded || !isOutgrown(leaders, set)) {
    for (let attempt = 0; attempt < DRAWS; attempt++) {
      const drawn = draw(leaders, view, attempt);
      if (isEligible(drawn)) return drawn;
    }
  }
  const eligible = new Map([...set].filter(([address]) => isEligible(address)));
  return draw(sum(eligible.values()) > 0n ? eligible : set, view, DRAWS);
}

/** What the members' powers and weights have in common is less than half of either. */
function isOutgrown(leaders: Weights, set: Weights): boolean {
  const shortfalls = [...set].map(([address, power]) => power - (leaders.get(address) ?? 0n));
  const power = sum(set.values());
  const common = power - sum(shortfalls.filter((shortfall) => shortfall > 0n));
  return 2n * common < power || 2n * common < weightOf(leaders, (address) => set.has(address));
}

/** @param view the seed, height and round, in hex */
function draw(list: Weights, view: string, attempt: number): string {
  const hash = createHash('sha256').update('potoroo/leader/1');
  let rest = BigInt(`0x${hash.update(view + digits(attempt, 8), 'hex').digest('hex')}`) % sum(list.values());
  for (const [address, weight] of list) {
    if (rest < weight) return address;
    rest -= weight;
  }
  throw new Error('a draw is below the total weight');
}

function digits(value: bigint | number, count: number): string {
  return value.toString(16).padStart(count, '0');
}
