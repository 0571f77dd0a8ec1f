import { type Random, seededRandom } from '../../runtime/random.ts';

interface At {
  /** Starts at 1. */
  readonly node: number;
  /** Delay after the previous fault. */
  readonly afterMs: number;
}

/**
 * A fault: the node or its database server is killed, its latest blocks are rolled back, or `db prune` runs beside it
 * while it, its server or the command is killed.
 */
export type PlannedFault =
  | ({ readonly kind: 'node' | 'server' } & At)
  | ({ readonly kind: 'rollback'; readonly blocks: number } & At)
  | ({ readonly kind: 'prune'; readonly victim: 'node' | 'server' | 'command'; readonly killAfterMs: number } & At);

/** The first nodes keep all blocks, so that one of them can serve the other after a rollback. */
export const ARCHIVE_NODES = 2;
/** More than the deepest rollback. */
export const KEPT_BLOCKS = 30;
/** Long enough to hit any phase of a commit, and short enough for faults to overlap. */
const LONGEST_PAUSE_MS = 1_500;
const DEEPEST_ROLLBACK_BLOCKS = 20;
/** From the first progress line of `db prune`. */
const LONGEST_PRUNE_MS = 300;
/** Every ten faults are these, in a random order. */
const KINDS = ['node', 'node', 'node', 'server', 'server', 'server', 'rollback', 'rollback', 'prune', 'prune'] as const;

/** The faults of one run. The same seed gives the same faults. */
export function planFaults(seed: number, count: number, nodes: number): PlannedFault[] {
  const random = seededRandom(BigInt(seed));
  const left: PlannedFault['kind'][] = [];
  return Array.from({ length: count }, () => {
    if (left.length === 0) left.push(...KINDS);
    return planFault(random, left.splice(Math.floor(random.fraction() * left.length), 1)[0]!, nodes);
  });
}

function planFault(random: Random, kind: PlannedFault['kind'], nodes: number): PlannedFault {
  const whole = (limit: number): number => 1 + Math.floor(random.fraction() * limit);
  const at = { node: whole(nodes), afterMs: whole(LONGEST_PAUSE_MS) };
  if (kind === 'rollback') return { kind, ...at, blocks: whole(DEEPEST_ROLLBACK_BLOCKS) };
  if (kind !== 'prune') return { kind, ...at };
  const victim = (['node', 'server', 'command'] as const)[whole(3) - 1]!;
  return {
    kind,
    ...at,
    node: ARCHIVE_NODES + whole(nodes - ARCHIVE_NODES),
    victim,
    killAfterMs: whole(LONGEST_PRUNE_MS),
  };
}
