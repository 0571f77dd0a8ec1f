import { integerParam } from '#chain/state/param-value.ts';
import { sum, weightOf } from '../oracle/facts.ts';
import { nextBeacon } from '../world/chain.ts';
import type { Election } from '../world/election.ts';
import type { World } from '../world/world.ts';
import type { Tactic } from './tactic.ts';

/** It plans this many blocks ahead. With a third of the turns, it leads more in a row at one epoch's end in 243. */
const DEPTH = 4n;

/** Sees only its own beacons before it chooses. */
export function grind(world: World): Tactic {
  return chooseSeed(world, false);
}

/**
 * Also sees the beacon of the first honest leader, at each height whose round 0 it leads. The validator that it has
 * locked rejects that leader's block, so its own votes decide between that block and one of its own. It also prefers a
 * seed with which it leads the next epoch's end, and so can choose again.
 *
 * This favours the adversary. The locked validator's NEWROUND is always late enough, and the adversary knows these beacons
 * while it plans. A real one learns each only after it has given up some of its choices.
 */
export function hideLock(world: World): Tactic {
  return chooseSeed(world, true);
}

/**
 * The next seed is the beacon of the epoch's last block but one. Each key with which the adversary can propose the
 * blocks up to there gives another seed that it knows, and yielding to an honest leader gives one that it does not.
 */
function chooseSeed(world: World, hidesLocks: boolean): Tactic {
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
    const turns = heights.filter((height) => world.hasTurn(election, height)).length;
    return turns + (hidesLocks ? nextChoiceWorth(election, heights.at(-1)!) : 0);
  };
  /** In turns. Leading the last n heights before a seed is worth about √n standard deviations of an epoch's turns. */
  const nextChoiceWorth = (election: Election, lastHeight: bigint): number => {
    let led = 0n;
    while (led < DEPTH && world.canHideLock(election, lastHeight - 1n - led)) led++;
    const variance = averageTurns() * (1 - averageTurns() / epochBlocks());
    return Math.sqrt(variance * Number(led));
  };
  /** The turns to expect in the next epoch, if this leader proposes at this height. */
  const worth = (leader: string, height: bigint, previous: Uint8Array): number => {
    const isKnown = world.hostile.has(leader) || (hidesLocks && world.canHideLock(chain.election, height));
    if (!isKnown) return averageTurns();
    const [next, beacon] = [height + 1n, nextBeacon(previous, leader)];
    if (next === world.state.epoch!.lastHeight) return turnsWith(beacon);
    return Math.max(...world.leadersAt(next, hidesLocks).map((one) => worth(one, next, beacon)));
  };
  return {
    hidesLocks,
    chooseProposer(leaders) {
      const left = (world.state.epoch?.lastHeight ?? 0n) - chain.height;
      if (left < 1n || left > DEPTH) return undefined;
      // Yielding costs it this block.
      const worths = leaders.map((one) => worth(one, chain.height, chain.beacon) + Number(world.hostile.has(one)));
      return leaders[worths.indexOf(Math.max(...worths))];
    },
  };
}
