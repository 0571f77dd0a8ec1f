import type { State } from '#actors/pocket/consensus/core/state.ts';
import { firstLeader } from '#actors/pocket/consensus/core/voting/schedule.ts';
import type { World } from './world.ts';

/** The timeouts of a height's rounds from `first` on, until `count` of them have had a running leader. */
export function sumTimeoutsMs(world: World, state: State, first: number, count: number): number {
  const { timeoutMs, timeoutCapMs } = world.settings;
  let sumMs = 0;
  for (let round = first, led = 0; led < count; round++) {
    const leader = world.nodesOf(firstLeader(state, state.height, round).address)[0]!;
    if (leader.up && !leader.isPaused) led++;
    sumMs += Math.min(timeoutCapMs, timeoutMs * 1.5 ** round);
  }
  return Math.ceil(sumMs);
}
