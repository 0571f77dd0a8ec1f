import {
  AFTER,
  BEFORE,
  cycle,
  LOST_AFTER,
  LOST_BEFORE,
  LOST_TORN,
  type Place,
  place,
  SCATTERED,
  TORN,
} from '../plan.ts';
import type { Point } from '../point.ts';
import { numbersFrom } from '../random.ts';

/** The points go through these groups in turn, so that a short sweep has some of each. */
const GROUPS: readonly (readonly Place[])[] = [
  [
    place('voting', 'mempool', 'writeSync', [BEFORE, TORN, AFTER, LOST_TORN, SCATTERED], 8),
    place('voting', 'mempool', 'fdatasync', [LOST_BEFORE, LOST_AFTER], 8),
  ],
  [place('voting', 'commit', 'socketWrite', [LOST_BEFORE, TORN, AFTER, LOST_AFTER], 4)],
  // The first write after a start replaces the file.
  [
    place('start', 'mempool.new', 'writeSync', [TORN, LOST_AFTER], 4),
    place('start', 'mempool.new', 'fdatasync', [LOST_BEFORE, AFTER]),
    place('start', 'mempool.new', 'renameSync', [BEFORE, AFTER, LOST_AFTER]),
    place('start', 'mempool.directory', 'fdatasync', [LOST_BEFORE, LOST_AFTER], 2),
  ],
  [place('voting', 'index', 'socketWrite', [BEFORE, TORN, AFTER], 3)],
  [
    place('voting', 'stage', 'socketWrite', [BEFORE, TORN, LOST_AFTER], 4),
    place('start', 'import', 'socketWrite', [BEFORE, LOST_BEFORE, LOST_AFTER]),
  ],
  [
    place('voting', 'prune', 'socketWrite', [BEFORE, TORN, AFTER], 10),
    place('voting', 'checkpoint', 'socketWrite', [BEFORE, AFTER], 3),
  ],
];

/** The same seed and count give the same points. */
export function planStoragePoints(points: number, seed: number): Point[] {
  const random = numbersFrom(seed);
  const groups = GROUPS.map((places) => cycle(places, random));
  return Array.from({ length: points }, (_, index) => ({ id: index + 1, ...groups[index % groups.length]!() }));
}
