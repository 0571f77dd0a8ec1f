import type { Message } from '#chain/transactions/messages.ts';
import { hex, partsOf, sum, weightOf } from './facts.ts';
import type { Observation, Truth } from './observation.ts';
import { expect } from './violation.ts';

const MOVES_VOTES = /^utility\.Message(EditStake|Pause|Unstake|StakeUndelegate|StakeRedelegate)$/;

/** True if it could lower the running validators' share of the votes. A node may refuse it, or never propose it. */
export function canEndangerQuorum(message: Message, { dead }: Truth): boolean {
  const lowersShare = (one: Message): boolean =>
    one.type === 'utility.MessageStakeDelegate' ? dead.has(hex(one.validator)) : MOVES_VOTES.test(one.type);
  return dead.size > 0 && partsOf(message).some(lowersShare);
}

/** Counts all bonds, so it names the block that does the harm. `halt` would notice it only at the epoch's end. */
export function checkFutureQuorum({ after: { set, validators, records } }: Observation, { dead }: Truth): void {
  const powers = new Map(
    [...set.keys()].map((one) => [one, validators.get(one)!.stake + (records.bond.get(one)?.tokens ?? 0n)]),
  );
  const [running, total] = [weightOf(powers, (one) => !dead.has(one)), sum(powers.values())];
  // Changes of less than a thousandth of the stake do not reach the set.
  const isKept = 3n * (running + total / 1_000n) > 2n * total;
  expect(isKept, 'quorum', () => `at the epoch's end, the running validators will have ${running} of ${total} votes`);
}
