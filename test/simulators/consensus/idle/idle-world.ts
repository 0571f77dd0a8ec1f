import { RandomSource } from '../../kit/random-source.ts';
import { modelKeys } from '../node/keys.ts';
import { MemoryJournal } from '../node/memory-journal.ts';
import { drawStakes } from '../world/stakes.ts';
import { World } from '../world/world.ts';
import { LONG_INTERVALS_MS } from './empty-interval.ts';

/** In small networks, single validators often have more than a third of the stake. */
const SIZES = [2, 3, 3, 4, 4, 5, 7];
/** A block that takes longer than the interval changes who sends NEWROUND (rule V13). */
const BLOCK_INTERVALS_MS = [5, 5, 500, 3_000];

/** Creates honest validators with the product's timeouts. @param version the latest protocol version to draw */
export function createIdleWorld(seed: number, version: number): World {
  const random = RandomSource.of(seed, 'idle world');
  const stakes = drawStakes(random, random.pick(SIZES));
  const world = new World(
    modelKeys(stakes.length, { powerOf: (index) => stakes[index]! }),
    seed,
    {
      blockIntervalMs: random.pick(BLOCK_INTERVALS_MS),
      emptyBlockIntervalMs: random.pick(LONG_INTERVALS_MS),
      election: random.happens(0.25) ? 'sortition' : 'round_robin',
    },
    { version: random.happens(0.3) ? random.between(1, version + 1) : version },
  );
  if (random.happens(0.3)) world.network.spread(seed, { rttMs: [20, 300], kbitPerSecond: null });
  const hasJournals = random.happens(0.5);
  return world.addValidators(() => {
    const journal = new MemoryJournal();
    return hasJournals ? { journal: () => journal } : {};
  });
}
