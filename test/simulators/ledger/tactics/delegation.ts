import { actorMessageOf, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { sendOf, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  batchMessageOf,
  delegateOf,
  profileOf,
  redelegateOf,
  undelegateOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { ACCOMPLICE, DELEGATORS, HOLDER, MEMBERS, MINIMUM_STAKE, POKT } from '../world/cast.ts';
import { doubleSignOf } from '../world/transactions.ts';
import type { World } from '../world/world.ts';
import { HolderMoves } from './holder-moves.ts';
import { fromVersion5, type Tactic } from './tactic.ts';

/** Honest validators publish profiles and change their commissions. Honest holders delegate to anyone, move and leave. */
export function delegate(world: World, random: RandomSource): Tactic {
  const delegators = DELEGATORS.map((key) => new HolderMoves(world, random, key));
  return fromVersion5(world, () => [
    ...world.honestValidators
      .filter(({ key }) => random.happens(world.state.records.profile.has(key.hex) ? 0.02 : 0.3))
      .map(({ key, output }) => new HolderMoves(world, random, output).profile(key)),
    ...delegators.flatMap((moves) => (random.happens(0.2) && moves.move()) || []),
  ]);
}

/** Enters and leaves bonds with odd amounts, to gain from rounding, and in batches that may fail at their end. */
export function skim(world: World, random: RandomSource): Tactic {
  const moves = new HolderMoves(world, random, ACCOMPLICE);
  return fromVersion5(world, () => {
    const validator = random.pick(world.keys.steady);
    const entry = delegateOf(ACCOMPLICE, validator, 3n * POKT + BigInt(random.between(0, 1_000)));
    const exit = undelegateOf(ACCOMPLICE, validator, random.pick([1n, POKT + 1n, 'all'] as const));
    const last = random.pick([moves.move() ?? entry, moves.vote(), sendOf(ACCOMPLICE, HOLDER.address, 2n ** 100n)]);
    return random.sample(
      [batchMessageOf(ACCOMPLICE, [entry, exit, last]), entry, exit, moves.withdraw()],
      random.between(0, 2),
    );
  });
}

/** Uses up the unbonding entries of a position, leaves it in full, and tries to enter it again. */
export function exhaustEntries(world: World, random: RandomSource): Tactic {
  return fromVersion5(world, () => {
    if (!random.happens(0.1)) return [];
    const [from, to] = random.sample(world.keys.steady, 2) as [TestKey, TestKey];
    const entry = delegateOf(HOLDER, from, 10n * POKT);
    const exit = random.pick([undelegateOf(HOLDER, from), redelegateOf(HOLDER, from, to)]);
    return [withdrawOf(HOLDER, from), entry, ...Array(8).fill(undelegateOf(HOLDER, from, 1n)), exit, entry];
  });
}

/**
 * Lends one validator after another its power, signs twice, and moves the tokens away before the evidence arrives.
 * Then it tries to buy the slash's cover, to withdraw early, and to clear the record by staking the key again.
 */
export function flee(world: World, random: RandomSource): Tactic {
  const { chain, keys } = world;
  const offenders: TestKey[] = [];
  const exitsOf = (member: TestKey, key: TestKey): Message[] => {
    const refuge = random.pick(keys.steady);
    const move = redelegateOf(member, key, refuge);
    return random.pick([
      [],
      [undelegateOf(member, key)],
      [move],
      [batchMessageOf(member, [move, undelegateOf(member, refuge)])],
    ]);
  };
  /** Yields the messages of each block. */
  function* plot(): Generator<Message[], undefined> {
    for (const key of keys.hostile.filter(({ hex }) => world.stakeOf(hex) > 0n)) {
      yield [profileOf(key, 0, HOLDER), ...MEMBERS.map((member) => delegateOf(member, key, world.headroom / 4n + 1n))];
      for (const { lastHeight } = world.state.epoch!; chain.height <= lastHeight;) yield [];
      yield MEMBERS.flatMap((member) => exitsOf(member, key));
      // The last block in which those tokens have power, and the last that takes its evidence.
      const offence = random.pick([chain.height, world.state.epoch!.lastHeight]);
      for (const due = offence + random.pick([0n, chain.rules.maxEvidenceAge]); chain.height < due;) yield [];
      offenders.push(key);
      yield [
        doubleSignOf(key, offence),
        ...random.sample([actorMessageOf('Unstake', key, HOLDER)], random.between(0, 2)),
      ];
    }
  }
  const aftermathOf = (key: TestKey): Message =>
    random.pick([
      delegateOf(HOLDER, key, POKT),
      withdrawOf(random.pick(MEMBERS), key),
      stakeOf(key, MINIMUM_STAKE, { output: HOLDER, signer: HOLDER }),
    ]);
  const blocks = plot();
  return fromVersion5(world, () => [
    ...random.sample(offenders, random.between(0, 2)).map(aftermathOf),
    ...(blocks.next().value ?? []),
  ]);
}
