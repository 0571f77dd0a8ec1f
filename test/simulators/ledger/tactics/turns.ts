import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { stakingRules } from '#actors/pocket/utility/core/ledger/rules.ts';
import { actorMessageOf } from '#actors/pocket/utility/testing/chain.ts';
import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { ACTOR_VALIDATOR, NO_HEIGHT } from '#chain/state/actor.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { powerOf } from '../oracle/facts.ts';
import { HOLDER } from '../world/cast.ts';
import { withSet } from '../world/election.ts';
import type { World } from '../world/world.ts';
import { appended, type Tactic } from './tactic.ts';

/** How many sets `steer` tries for one block. It halves the number after each failure, because trying takes time. */
const [FEWEST_TRIES, MOST_TRIES] = [4, 256];

/** Pauses and unpauses validators at both ends of the ring of stakes, until the next height's turn is its own. */
export function steer(world: World, random: RandomSource): Tactic {
  const { chain, keys } = world;
  const third = Math.ceil(keys.hostile.length / 3);
  const ends = [keys.hostile.slice(0, third), keys.hostile.slice(-third).reverse()];
  const isMember = ({ hex }: TestKey): boolean => world.state.set.has(hex);
  const canUnpause = ({ hex }: TestKey): boolean => {
    const actor = chain.actors.get(hex);
    if (actor === undefined || actor.pausedHeight === NO_HEIGHT || actor.unstakingHeight !== NO_HEIGHT) return false;
    return actor.pausedHeight + stakingRules(chain.rules, ACTOR_VALIDATOR).minimumPauseBlocks <= chain.height;
  };
  const wins = (toggled: readonly TestKey[]): boolean => {
    const set = new Map(world.state.set);
    for (const { hex } of toggled) if (!set.delete(hex)) set.set(hex, powerOf(world.state, hex));
    return world.hasTurn(withSet(chain.election, set), chain.height + 1n);
  };
  let tries = MOST_TRIES;
  return {
    propose(draft) {
      if (wins([])) return draft;
      const plans = ends
        .flatMap((end) => [end.filter(canUnpause), end.filter(isMember)])
        .flatMap((line) => line.map((_, last) => line.slice(0, last + 1)))
        .sort((a, b) => a.length - b.length);
      const found = plans.slice(0, tries).find(wins);
      tries = found ? MOST_TRIES : Math.max(FEWEST_TRIES, tries / 2);
      // Without a plan it still moves the ring, in case that pays later.
      const toggled = found ?? [...keys.hostile.filter(canUnpause), ...random.sample(keys.hostile.filter(isMember), 1)];
      return appended(
        draft,
        toggled.map((key) => world.sign(actorMessageOf(isMember(key) ? 'Pause' : 'Unpause', key, HOLDER))),
      );
    },
  };
}

export function withhold(_: World, random: RandomSource): Tactic {
  return { chooseProposer: (leaders) => random.pick(leaders) };
}

/**
 * Leaves the same victims out of its certificates, and hides its blocks from them. They then miss the votes for that
 * block and the next, so only three honest proposers in a row prove them present.
 */
export function omitVotes(world: World, random: RandomSource): Tactic {
  const victims = random.sample(world.keys.steady, Infinity);
  let honestRun = Infinity;
  return {
    limitVotes(signers, proposer) {
      honestRun = world.hostile.has(proposer) ? 0 : honestRun + 1;
      return honestRun < 3 ? world.withoutVotes(signers, victims) : signers;
    },
  };
}

/** Some of its validators stop voting, for about 60 blocks at a time, so that they become absent. */
export function abstain(world: World, random: RandomSource): Tactic {
  const { hostile } = world.keys;
  let silent: TestKey[] = [];
  return {
    limitVotes(signers) {
      if (random.happens(1 / 60)) silent = random.sample(hostile, random.pick([0, 1, 3, hostile.length]));
      return world.withoutVotes(signers, silent);
    },
  };
}

export function censor({ hostile }: World): Tactic {
  return {
    propose: (draft) => ({ ...draft, transactions: draft.transactions.filter(({ sender }) => hostile.has(sender)) }),
  };
}

/** Shuffles its blocks, and sometimes repeats a transaction of this one or an earlier one. */
export function reorder(_: World, random: RandomSource): Tactic {
  let earlier: readonly PreparedTransaction[] = [];
  return {
    propose(draft) {
      const repeated = random.sample([...earlier, ...draft.transactions], Number(random.happens(0.2)));
      earlier = draft.transactions;
      return { ...draft, transactions: random.sample([...draft.transactions, ...repeated], Infinity) };
    },
  };
}
