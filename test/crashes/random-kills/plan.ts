import { type Random, seededRandom } from '#runtime/random.ts';

interface At {
  /** Starts at 1. */
  readonly node: number;
  /** The delay after the node has acknowledged transfers. */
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

export const NODES = 4;
/** The first nodes keep all blocks, so that one of them can serve the other after a rollback. */
export const ARCHIVE_NODES = 2;
/** More than the deepest rollback. */
export const KEPT_BLOCKS = 30;
/** Long enough to hit any phase of a commit, and short enough for faults to overlap. */
const LONGEST_PAUSE_MS = 400;
const DEEPEST_ROLLBACK_BLOCKS = 20;
/** From the first progress line of `db prune`. */
const LONGEST_PRUNE_MS = 300;
/** Every ten faults are these, in a random order. */
const KINDS = ['node', 'node', 'node', 'server', 'server', 'server', 'rollback', 'rollback', 'prune', 'prune'] as const;

/** The short size. `all-servers` kills both kinds of server, and `quorum` rolls back on the shared one. */
export const EVERY_KIND: readonly PlannedFault[] = [
  { kind: 'node', node: 2, afterMs: 60 },
  { kind: 'server', node: 2, afterMs: 120 },
  { kind: 'rollback', node: 1, afterMs: 1, blocks: 12 },
  { kind: 'prune', node: 3, afterMs: 1, victim: 'server', killAfterMs: 100 },
  { kind: 'prune', node: 4, afterMs: 1, victim: 'command', killAfterMs: 200 },
  { kind: 'prune', node: 3, afterMs: 1, victim: 'node', killAfterMs: 50 },
];

/** Random faults. The same seed gives the same faults. */
export function planFaults(seed: number, count: number): PlannedFault[] {
  const random = seededRandom(BigInt(seed));
  const left: PlannedFault['kind'][] = [];
  return Array.from({ length: count }, () => {
    if (left.length === 0) left.push(...KINDS);
    return planFault(random, left.splice(Math.floor(random.fraction() * left.length), 1)[0]!);
  });
}

function planFault(random: Random, kind: PlannedFault['kind']): PlannedFault {
  const whole = (limit: number): number => 1 + Math.floor(random.fraction() * limit);
  const at = { node: whole(NODES), afterMs: whole(LONGEST_PAUSE_MS) };
  if (kind === 'rollback') return { kind, ...at, blocks: whole(DEEPEST_ROLLBACK_BLOCKS) };
  if (kind !== 'prune') return { kind, ...at };
  const victim = (['node', 'server', 'command'] as const)[whole(3) - 1]!;
  return {
    kind,
    ...at,
    node: ARCHIVE_NODES + whole(NODES - ARCHIVE_NODES),
    victim,
    killAfterMs: whole(LONGEST_PRUNE_MS),
  };
}
