import { toHex } from '../encoding/hex.ts';
import { GOLDEN_STEP, ownerOfTurn } from './sortition.ts';
import { leaderOf, type Validator, type ValidatorSet } from './validators.ts';

/**
 * The leader schedule of protocol version 4. It has no state of its own: the validator set and the counts of missed
 * blocks determine it.
 */

/** A validator that has missed this many consecutive blocks is absent, and does not lead until it signs again. */
export const ABSENT_AFTER_BLOCKS = 10;

/** From this round on, absent validators get turns too, in case only they can produce a block. */
export const FIRST_OPEN_ROUND = 4;

/**
 * 2^64 times the fractional part of the square root of 2. Substitutes are chosen with another irrational step than
 * turns, or the turns of an absent validator would all go to its neighbours on the ring.
 */
const SUBSTITUTE_STEP = 0x6a09_e667_f3bc_c908n;

/**
 * The leader of a view. Validators take turns in proportion to their power, and in strict rotation if all have the
 * same. The turns of absent validators are shared among the others, who keep their own. Proposers that leave out votes
 * therefore cannot postpone the next turn of an honest validator that they had to include.
 * @param absent hex addresses
 */
export function scheduledLeader(
  set: ValidatorSet,
  absent: ReadonlySet<string>,
  height: bigint,
  round: number,
): Validator {
  const isUniform = set.list.every(({ power }) => power === set.list[0]!.power);
  if (round >= FIRST_OPEN_ROUND) {
    if (isUniform) return leaderOf(set, height, round);
    // Only every other round, so that many small validators cannot keep the large ones waiting.
    if (round % 2 === 0) return leaderOf(set, height, round / 2);
  }
  const turn = height + BigInt(round);
  const owner = isUniform ? leaderOf(set, height, round) : ownerOfTurn(set.list, powerOf, turn, GOLDEN_STEP)!;
  if (!absent.has(toHex(owner.address))) return owner;
  const present = set.list.filter(({ address }) => !absent.has(toHex(address)));
  return ownerOfTurn(present, powerOf, turn, SUBSTITUTE_STEP) ?? owner;
}

function powerOf({ power }: Validator): bigint {
  return power;
}
