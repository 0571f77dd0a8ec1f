import { changeOf, sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { ACCOMPLICE, coldAddress, HOLDER } from '../world/cast.ts';
import { REWARD_RATES } from '../world/genesis.ts';
import type { World } from '../world/world.ts';
import { ownerOf } from './honest.ts';
import { appended, fromVersion5, sometimes, type Tactic } from './tactic.ts';

const RATE = 'treasury_reward_ppm';
/** Validators vote for a timestamp that is this far ahead of their clocks. */
const MAX_SKEW_MS = 5_000n;
const STUFFED_TRANSFERS = 3;

/** The owner soon turns the treasury's rewards on, and sometimes changes their rate. */
export function subsidize(world: World, random: RandomSource): Tactic {
  return fromVersion5(world, () => {
    const rate = world.state.params.get(RATE);
    if (rate === undefined || !random.happens(rate === '0' ? 0.3 : 0.02)) return [];
    return [changeOf(RATE, random.pick(REWARD_RATES), ownerOf(world))];
  });
}

export function stampAhead(): Tactic {
  return { propose: (draft) => ({ ...draft, skewMs: MAX_SKEW_MS }) };
}

export function stampBehind(): Tactic {
  return { propose: (draft) => ({ ...draft, skewMs: -MAX_SKEW_MS }) };
}

/** Pays itself in its own blocks, and creates accounts in those of anyone. */
export function stuff(world: World, random: RandomSource): Tactic {
  const transfer = () => world.sign(sendOf(ACCOMPLICE, HOLDER.address, 1n));
  return {
    ...sometimes(world, random, 0.1, () => sendOf(ACCOMPLICE, coldAddress(`stuffing ${world.chain.height}`), 1n)),
    propose: (draft) => appended(draft, Array.from({ length: STUFFED_TRANSFERS }, transfer)),
  };
}
