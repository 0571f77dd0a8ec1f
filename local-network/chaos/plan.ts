import { type Random, seededRandom } from '#runtime/random.ts';
import type { Fault } from '#runtime/supervision/child-spec.ts';
import { shuffled } from '#runtime/util/shuffle.ts';

/** The actors that chaos can kill. */
export const CHAOS_ACTORS = ['signer', 'persistence', 'p2p', 'utility', 'consensus', 'rpc', 'telemetry'] as const;
/** Faults that crash an actor as a bug or a limit of the machine would. */
export const ACTOR_FAULTS = ['throw', 'loop', 'memory', 'heap', 'exit', 'start'] as const satisfies readonly Fault[];
/** Signals that kill a node, suspend it for a few seconds, or shut it down gracefully. */
export const NODE_FAULTS = ['SIGKILL', 'SIGSTOP', 'SIGTERM'] as const;
export const CHAOS_MODES = ['actors', 'nodes', 'all'] as const;
export type ChaosMode = (typeof CHAOS_MODES)[number];

export type ChaosAction =
  | { readonly kind: 'actor'; readonly node: number; readonly actor: string; readonly by: Fault }
  | { readonly kind: 'node'; readonly node: number; readonly by: 'SIGKILL' | 'SIGTERM' }
  | { readonly kind: 'node'; readonly node: number; readonly by: 'SIGSTOP'; readonly forMs: number };

export interface ChaosPlan {
  /** The number of initial actions that cover every case. The run may end after them. */
  readonly coverage: number;
  /** An infinite sequence. */
  readonly acts: Generator<ChaosAction, never>;
}

/** The minimum number of actor kills in the coverage phase. */
const MIN_ACTOR_KILLS = 10;
/** A suspension is long enough for peers to notice, but too short for them to give up on the node. */
const MIN_STOP_MS = 3_000;
const MAX_STOP_MS = 6_000;
/** The fraction of actions that target nodes after the coverage phase. A node recovers more slowly than an actor. */
const NODE_SHARE = 0.2;

/**
 * Plans the sequence of chaos actions. The coverage phase comes first, in random order: it kills every kind of actor,
 * at least ten actors in total, and uses every fault of the mode. All later actions are random.
 * @param seed a non-negative integer: the same seed, mode and number of nodes give the same plan
 */
export function createChaosPlan(mode: ChaosMode, nodes: number, seed: number): ChaosPlan {
  const random = seededRandom(BigInt(seed));
  const covering = shuffled(
    [
      ...(mode === 'nodes' ? [] : coveringActors(random, nodes)),
      ...(mode === 'actors' ? [] : NODE_FAULTS.map((by) => onNode(random, nodes, by))),
    ],
    random.fraction,
  );
  return { coverage: covering.length, acts: actsOf(mode, nodes, random, covering) };
}

function* actsOf(
  mode: ChaosMode,
  nodes: number,
  random: Random,
  covering: readonly ChaosAction[],
): Generator<ChaosAction, never> {
  yield* covering;
  for (;;) {
    const isNode = mode === 'nodes' || (mode === 'all' && random.fraction() < NODE_SHARE);
    if (isNode) yield onNode(random, nodes, pick(random, NODE_FAULTS));
    else yield onActor(random, nodes, pick(random, CHAOS_ACTORS), pick(random, ACTOR_FAULTS));
  }
}

function coveringActors(random: Random, nodes: number): ChaosAction[] {
  const actors = filledUp(random, CHAOS_ACTORS);
  const faults = shuffled(filledUp<Fault>(random, ACTOR_FAULTS), random.fraction);
  return actors.map((actor, index) => onActor(random, nodes, actor, faults[index]!));
}

/** Returns every item once, then random items up to the number of kills. */
function filledUp<T>(random: Random, all: readonly T[]): T[] {
  const more = Math.max(0, MIN_ACTOR_KILLS - all.length);
  return [...all, ...Array.from({ length: more }, () => pick(random, all))];
}

function onActor(random: Random, nodes: number, actor: string, by: Fault): ChaosAction {
  return { kind: 'actor', node: anyNode(random, nodes), actor, by };
}

function onNode(random: Random, nodes: number, by: (typeof NODE_FAULTS)[number]): ChaosAction {
  const node = anyNode(random, nodes);
  if (by !== 'SIGSTOP') return { kind: 'node', node, by };
  const forMs = Math.round(MIN_STOP_MS + random.fraction() * (MAX_STOP_MS - MIN_STOP_MS));
  return { kind: 'node', node, by, forMs };
}

/** Node numbers start at 1. */
function anyNode(random: Random, nodes: number): number {
  return 1 + Math.floor(random.fraction() * nodes);
}

function pick<T>(random: Random, all: readonly T[]): T {
  return all[Math.floor(random.fraction() * all.length)]!;
}

/** Describes an action and its target for display. */
export function formatChaosAction(act: ChaosAction): string {
  if (act.kind === 'actor') return `node ${act.node} ${act.actor} by ${act.by}`;
  return `node ${act.node} by ${act.by}${act.by === 'SIGSTOP' ? ` for ${(act.forMs / 1_000).toFixed(1)} s` : ''}`;
}
