import { AFTER, BEFORE, cycle, LOST_AFTER, LOST_BEFORE, LOST_TORN, SCATTERED, type Site, site, TORN } from '../plan.ts';
import type { Point } from '../point.ts';
import { numbersFrom } from '../random.ts';

/** The points go through these groups in turn. */
const GROUPS: readonly (readonly Site[])[] = [
  [
    site('voting', 'mempool', 'writeSync', [BEFORE, TORN, AFTER, LOST_TORN, SCATTERED], 8),
    site('voting', 'mempool', 'fdatasync', [LOST_BEFORE, LOST_AFTER], 8),
  ],
  [site('voting', 'commit', 'socketWrite', [LOST_BEFORE, TORN, AFTER, LOST_AFTER], 4)],
  // The first write after a start replaces the file.
  [
    site('start', 'mempool.new', 'writeSync', [TORN, LOST_AFTER], 4),
    site('start', 'mempool.new', 'fdatasync', [LOST_BEFORE, AFTER]),
    site('start', 'mempool.new', 'renameSync', [BEFORE, AFTER, LOST_AFTER]),
    site('start', 'mempool.directory', 'fdatasync', [LOST_BEFORE, LOST_AFTER], 2),
  ],
  [site('voting', 'index', 'socketWrite', [BEFORE, TORN, AFTER], 3)],
  [
    site('voting', 'stage', 'socketWrite', [BEFORE, TORN, LOST_AFTER], 4),
    site('start', 'import', 'socketWrite', [BEFORE, LOST_BEFORE, LOST_AFTER]),
  ],
  [
    site('voting', 'prune', 'socketWrite', [BEFORE, TORN, AFTER], 10),
    site('voting', 'checkpoint', 'socketWrite', [BEFORE, AFTER], 3),
  ],
];

/** The same seed and count give the same points. */
export function planStoragePoints(points: number, seed: number): Point[] {
  const random = numbersFrom(seed);
  const groups = GROUPS.map((sites) => cycle(sites, random));
  return Array.from({ length: points }, (_, index) => ({ id: index + 1, ...groups[index % groups.length]!() }));
}
