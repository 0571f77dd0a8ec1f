import { integerParam } from '../../../actors/pocket/chain/state/param-value.ts';
import { sum, weightOf } from '../oracle/facts.ts';
import { nextBeacon } from '../world/chain.ts';
import type { World } from '../world/world.ts';
import type { Tactic } from './tactic.ts';

/** It plans this many blocks ahead. With a third of the turns, it leads more in a row at one epoch's end in 243. */
const DEPTH = 4n;

/**
 * The next seed is the beacon of the epoch's last block but one. Each key with which the adversary can propose the
 * blocks up to there gives another seed that it knows, and yielding to an honest leader gives one that it does not.
 */
export function grind(world: World): Tactic {
  const { chain } = world;
  const epochBlocks = (): number => Number(integerParam(chain.params, 'validator_epoch_blocks'));
  const averageTurns = (): number => {
    const { nextLeaders } = world.state.epoch!;
    const weight = weightOf(nextLeaders, (address) => world.hostile.has(address));
    return (epochBlocks() * Number(weight)) / Number(sum(nextLeaders.values()));
  };
  const turnsWith = (seed: Uint8Array): number => {
    const { nextLeaders, lastHeight } = chain.validators.epoch!;
    const election = { ...chain.election, epoch: { seed, leaders: nextLeaders } };
    const heights = Array.from({ length: epochBlocks() }, (_, index) => lastHeight + BigInt(index + 1));
    return heights.filter((height) => world.hasTurn(election, height)).length;
  };
  /** The turns to expect in the next epoch, if this leader proposes at this height. */
  const worth = (leader: string, height: bigint, previous: Uint8Array): number => {
    if (!world.hostile.has(leader)) return averageTurns();
    const [next, beacon] = [height + 1n, nextBeacon(previous, leader)];
    if (next === world.state.epoch!.lastHeight) return turnsWith(beacon);
    return Math.max(...world.leadersAt(next).map((one) => worth(one, next, beacon)));
  };
  return {
    chooseProposer(leaders) {
      const left = (world.state.epoch?.lastHeight ?? 0n) - chain.height;
      if (left < 1n || left > DEPTH) return undefined;
      // Yielding costs it this block.
      const worths = leaders.map((one) => worth(one, chain.height, chain.beacon) + Number(world.hostile.has(one)));
      return leaders[worths.indexOf(Math.max(...worths))];
    },
  };
}
