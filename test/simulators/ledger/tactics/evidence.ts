import { actorMessageOf, editOf, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { COVER_BLOCKS } from '#actors/pocket/utility/testing/model/holders/delegation.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { HOLDER, MINIMUM_STAKE } from '../world/cast.ts';
import { accusationOf, doubleSignOf } from '../world/transactions.ts';
import type { World } from '../world/world.ts';
import type { Tactic } from './tactic.ts';

function raiseOf(world: World, key: TestKey): Message {
  return editOf(key, world.stakeOf(key.hex) + 1n, HOLDER);
}

/** Evidence has no fee and goes first, so it reports itself in every block, whatever its validator's status is. */
export function doubleSign(world: World, random: RandomSource): Tactic {
  const offenders = random.sample(world.keys.hostile, 4);
  return {
    submit: () =>
      random.sample(offenders, 1).flatMap((key) => {
        const escapes = [
          actorMessageOf(random.pick(['Unpause', 'Unpause', 'Pause', 'Unstake']), key, HOLDER),
          raiseOf(world, key),
          stakeOf(key, MINIMUM_STAKE, { output: HOLDER, signer: HOLDER }),
        ];
        const messages = [doubleSignOf(key, world.chain.height), ...random.sample(escapes, random.between(0, 2))];
        return random.sample(messages, Infinity).map((message) => world.sign(message));
      }),
  };
}

/** All honest validators have signed a longer branch. It reports one checkpoint after another, and they unpause. */
export function abandonedBranch(world: World, random: RandomSource): Tactic {
  const { chain, keys } = world;
  for (const { hex } of keys.steady) world.guilty.add(hex);
  return {
    submit() {
      const key = random.pick(keys.steady);
      const accusation = accusationOf(key, chain.height + random.pick([0n, 1_000n, 2n * COVER_BLOCKS]), 'abandoned');
      return [world.sign(random.happens(0.1) ? actorMessageOf('Unpause', key) : accusation)];
    },
  };
}

/** Two validators are slashed, and one of them unpauses. Both raise and offend again around the end of their cover. */
export function outlastCover(world: World): Tactic {
  const { chain, keys } = world;
  const offenders = keys.hostile.slice(0, 2);
  const slashHeight = world.upgradeHeight ?? 1n;
  const messagesOf = (key: TestKey): Message[] => {
    const age = chain.height - slashHeight;
    if (age === 10n && key === offenders[0]) return [actorMessageOf('Unpause', key, HOLDER)];
    const isDue = age === 0n || (age > COVER_BLOCKS - 3n && age < COVER_BLOCKS + 5n);
    return isDue ? [raiseOf(world, key), doubleSignOf(key, chain.height)] : [];
  };
  return {
    idleUntil: () => (chain.height > slashHeight + 20n ? slashHeight + COVER_BLOCKS - 10n : chain.height),
    submit: () => offenders.flatMap(messagesOf).map((message) => world.sign(message)),
  };
}
