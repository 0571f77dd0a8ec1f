import { actorMessageOf, editOf } from '#actors/pocket/utility/testing/chain.ts';
import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { propose } from '#actors/pocket/utility/testing/groups.ts';
import { batchMessageOf, delegateOf, redelegateOf, undelegateOf } from '#actors/pocket/utility/testing/holders.ts';
import { max } from '#chain/encoding/bigint.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { param, sum } from '../oracle/facts.ts';
import { FLOODERS, HOLDER, HOSTILE_GROUPS, KEYS } from '../world/cast.ts';
import type { World } from '../world/world.ts';
import type { Tactic } from './tactic.ts';
import { LIFE_BLOCKS } from './user.ts';

/** Messages that would take the quorum from the running validators while one is offline. */

/** Nothing can protect the quorum before the chain shows the outage. */
const VISIBLE_AFTER_BLOCKS = 3;

/** @param plans gets the offline validator, and uPOKT that would just give it a third of the votes */
function duringOutage(
  world: World,
  random: RandomSource,
  fraction: number,
  plans: (offline: TestKey, margin: bigint) => Message[][],
): Tactic {
  return {
    submit() {
      const { set, validators, records, epoch } = world.state;
      const offline = world.keys.mortal.find(
        ({ hex }) => (validators.get(hex)?.missedBlocks ?? 0) >= VISIBLE_AFTER_BLOCKS,
      );
      if (epoch === null || offline === undefined || !random.happens(fraction)) return [];
      const powerOf = (hex: string): bigint => world.stakeOf(hex) + (records.bond.get(hex)?.tokens ?? 0n);
      const margin = max(
        2n * param(world.state, 'minimum_delegation'),
        (sum([...set.keys()].map(powerOf)) - 3n * powerOf(offline.hex) + 1n) / 2n,
      );
      return random.pick(plans(offline, margin)).map((one) => world.sign(one, world.chain.height + LIFE_BLOCKS));
    },
  };
}

/** Delegates up to the edge and beyond: at once, in parts, through a group, and by taking back what it lent to others. */
export function buyVotes(world: World, random: RandomSource): Tactic {
  return duringOutage(world, random, 0.5, (offline, margin) => {
    const buyers = random.sample(FLOODERS, 2);
    const [buyer, running, half] = [buyers[0]!, random.pick(world.keys.steady), margin / 2n + 1n];
    const lent = world.holdings.filter(
      (one) => FLOODERS.some(({ hex }) => hex === one.delegator.hex) && one.worth > 0n,
    );
    return [
      [delegateOf(buyer, offline, random.pick([half, margin - 1n, margin, 3n * margin]))],
      buyers.map((one) => delegateOf(one, offline, half)),
      [batchMessageOf(buyer, Array(2).fill(delegateOf(buyer, offline, half)))],
      [batchMessageOf(buyer, [delegateOf(buyer, running, margin), redelegateOf(buyer, running, offline)])],
      [propose(HOLDER, delegateOf(HOSTILE_GROUPS[0]!, offline, margin))],
      [delegateOf(buyer, running, world.stakeOf(offline.hex) / 2n)],
      ...random
        .sample(lent, 2)
        .map(({ delegator, validator }) => [
          validator === offline || random.happens(0.5)
            ? undelegateOf(delegator, validator)
            : redelegateOf(delegator, validator, offline),
        ]),
    ];
  });
}

/** Running validators pause or unstake, and the offline one raises its stake. The first one stays, for `errands`. */
export function ignoreOutage(world: World, random: RandomSource): Tactic {
  return duringOutage(world, random, 0.2, (offline, margin) => {
    const leavers = random.sample(world.keys.steady.slice(1), random.between(1, 3));
    const output = KEYS.get(world.state.validators.get(offline.hex)!.output)!;
    return [
      ...(['Pause', 'Unpause', 'Unstake'] as const).map((verb) => leavers.map((key) => actorMessageOf(verb, key))),
      [editOf(offline, world.stakeOf(offline.hex) + margin, output)],
    ];
  });
}
