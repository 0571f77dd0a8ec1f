import { broadcastByGossipsub } from './gossipsub.ts';
import { broadcastByTree } from './tree.ts';
import { AUTHOR, type Conditions, type Outcome, World } from './world.ts';

/** The usual conditions: 2,000 transfers on 100 Mbit/s. */
export const DEFAULT_LINKS = { sizeBytes: 500_000, uplinkMbit: 100 };

const METHODS = {
  tree: (world: World) => broadcastByTree(world),
  tree_without_repair: (world: World) => broadcastByTree(world, false),
  gossipsub: (world: World) => broadcastByGossipsub(world, false),
  gossipsub_idontwant: (world: World) => broadcastByGossipsub(world, true),
  direct: broadcastDirectly,
};
export type Method = keyof typeof METHODS;

/** The outcomes of one method over all seeds. A key without a suffix is a mean. */
export interface Summary {
  readonly coverage_min: number;
  readonly copies_per_node: number;
  readonly copies_per_node_max: number;
  readonly leader_copies: number;
  readonly leader_copies_max: number;
  readonly leader_bytes: number;
  readonly bytes_per_node: number;
  readonly hops_max: number;
  readonly seconds_median: number;
  readonly seconds_max: number;
}

/** Runs one broadcast for each seed from the first to the last. */
export function simulate(
  method: Method,
  conditions: Conditions,
  [first, last]: readonly [number, number],
  onSeed: (seed: number) => void = () => undefined,
): Summary {
  const outcomes: Outcome[] = [];
  for (let seed = first; seed <= last; seed++) {
    outcomes.push(METHODS[method](new World(conditions, seed)));
    onSeed(seed);
  }
  const sorted = (key: keyof Outcome): number[] => outcomes.map((one) => one[key]).sort((a, b) => a - b);
  const mean = (key: keyof Outcome): number => outcomes.reduce((sum, one) => sum + one[key], 0) / outcomes.length;
  const max = (key: keyof Outcome): number => round(sorted(key).at(-1)!);
  return {
    coverage_min: sorted('coverage')[0]!,
    copies_per_node: round(mean('copiesPerNode')),
    copies_per_node_max: max('copiesPerNode'),
    leader_copies: round(mean('authorCopies')),
    leader_copies_max: max('authorCopies'),
    leader_bytes: Math.round(mean('authorBytes')),
    bytes_per_node: Math.round(mean('totalBytes') / conditions.nodes),
    hops_max: max('maxHops'),
    seconds_median: round(sorted('seconds')[outcomes.length >> 1]!),
    seconds_max: max('seconds'),
  };
}

function broadcastDirectly(world: World): Outcome {
  for (let node = 1; node < world.conditions.nodes; node++)
    world.sendBody(AUTHOR, node, () => world.reach(node, AUTHOR));
  return world.finish();
}

function round(value: number): number {
  return Math.round(value * 1_000) / 1_000;
}
