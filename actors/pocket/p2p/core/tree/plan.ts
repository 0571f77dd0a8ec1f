import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { concatBytes } from '#wasm/slices.ts';

/** Each distance gives two neighbours. With a third of the nodes silent, more than eight do not repair faster. */
const NEIGHBOUR_DISTANCES = 4;

/** One node's place in a tree. Addresses are hex. */
export interface PlannedNode {
  readonly address: string;
  /** Null for the author. */
  readonly parent: string | null;
  /** In sending order: the largest subtree first. */
  readonly children: readonly string[];
  /** The nodes that it may ask for the message, and that may ask it. */
  readonly neighbours: readonly string[];
  /** Distance from the author. */
  readonly hops: number;
}

export interface TreePlan {
  readonly levels: number;
  /** The author, then the members in the shuffled order of this message. */
  readonly nodes: readonly PlannedNode[];
}

/**
 * Plans the broadcast of one message.
 * @param id SHA-256 of the message. It shuffles the members, so no address is always an inner node
 * @param members distinct addresses other than the author's, in any order
 */
export function planTree(id: Uint8Array, author: string, members: readonly string[]): TreePlan {
  const order = [author, ...shuffle(id, members)];
  const size = order.length;
  const distances = drawDistances(id, size);
  const nodes = order.map((address, index) => ({
    address,
    parent: null as string | null,
    children: [] as string[],
    neighbours: index === 0 ? [] : neighboursOf(index, distances, size).map((other) => order[other]!),
    hops: 0,
  }));
  for (const [from, to] of treeEdges(size)) {
    const [parent, child] = [nodes[from]!, nodes[to]!];
    parent.children.push(child.address);
    child.parent = parent.address;
    child.hops = parent.hops + 1;
  }
  return { levels: levelTargets(size).length, nodes };
}

/** The published RainTree rule: the two offsets that a node sends to at each level, from the top level down. */
export function levelTargets(size: number): [number, number][] {
  const targets: [number, number][] = [];
  for (let twos = 1, threes = 1; threes < size; twos *= 2, threes *= 3) {
    const span = Math.floor((size * twos) / threes);
    targets.push([Math.floor(span / 3), Math.floor((2 * span) / 3)]);
  }
  return targets;
}

/** The edges [parent, child] of the tree over the indexes below `size`. A node is a child before it is a parent. */
export function treeEdges(size: number): [number, number][] {
  const levels = levelTargets(size);
  const edges: [number, number][] = [];
  const reached = new Map([[0, { hops: 0, children: 0 }]]);
  const attach = (parent: number, child: number): void => {
    if (reached.has(child)) return;
    const above = reached.get(parent)!;
    above.children++;
    reached.set(child, { hops: above.hops + 1, children: 0 });
    edges.push([parent, child]);
  };
  for (const offsets of levels) {
    for (const parent of [...reached.keys()]) for (const offset of offsets) attach(parent, (parent + offset) % size);
  }
  // The published rule misses some nodes. The nearest node before each adopts it, within the tree's limits.
  const canAdopt = (index: number): boolean => {
    const node = reached.get(index);
    return node !== undefined && node.hops <= levels.length && node.children < 2 * levels.length;
  };
  for (let child = 1; child < size; child++) {
    for (let parent = child - 1; !reached.has(child); parent = (parent + size - 1) % size) {
      if (canAdopt(parent)) attach(parent, child);
    }
  }
  return edges;
}

function shuffle(id: Uint8Array, members: readonly string[]): string[] {
  return members
    .map((address) => ({ address, rank: toHex(sha256(concatBytes([id, fromHex(address)]))) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .map(({ address }) => address);
}

/** Distinct distances from 1 to (size - 1) / 2. A small tree has fewer than four. */
function drawDistances(id: Uint8Array, size: number): number[] {
  const longest = Math.floor((size - 1) / 2);
  const distances = new Set<number>();
  const count = Math.min(NEIGHBOUR_DISTANCES, longest);
  for (let draw = sha256(concatBytes([id, id])); distances.size < count; draw = sha256(draw)) {
    distances.add(1 + (new DataView(draw.buffer).getUint32(0) % longest));
  }
  return [...distances];
}

function neighboursOf(index: number, distances: readonly number[], size: number): number[] {
  return distances
    .flatMap((distance) => [(index + distance) % size, (index + size - distance) % size])
    .filter((other) => other !== 0);
}
