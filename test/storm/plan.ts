import { type Random, seededRandom } from '../../runtime/random.ts';

interface At {
  /** Starts at 1. */
  readonly node: number;
  /** Delay after the previous fault. */
  readonly afterMs: number;
}

/** A fault: the node or its database server is killed, or its latest blocks are rolled back. */
export type PlannedFault =
  | ({ readonly kind: 'node' } & At)
  | ({ readonly kind: 'server' } & At)
  | ({ readonly kind: 'rollback'; readonly blocks: number } & At);

/** Long enough to hit any phase of a commit, and short enough for faults to overlap. */
const LONGEST_PAUSE_MS = 1_500;
const DEEPEST_ROLLBACK_BLOCKS = 20;
/** Rollbacks are rarer because they take longest. */
const ROLLBACK_SHARE = 0.2;

/** The faults of one run. The same seed gives the same faults. */
export function planFaults(seed: number, blows: number, nodes: number): PlannedFault[] {
  const random = seededRandom(BigInt(seed));
  return Array.from({ length: blows }, () => blow(random, nodes));
}

function blow(random: Random, nodes: number): PlannedFault {
  const whole = (limit: number): number => 1 + Math.floor(random.fraction() * limit);
  const at = { node: whole(nodes), afterMs: whole(LONGEST_PAUSE_MS) };
  if (random.fraction() < ROLLBACK_SHARE) return { kind: 'rollback', ...at, blocks: whole(DEEPEST_ROLLBACK_BLOCKS) };
  return { kind: random.fraction() < 0.5 ? 'node' : 'server', ...at };
}
