import type { SimulatedNode } from '../node/node.ts';
import type { World } from './world.ts';

/** Peers gossip their pending transactions again this long after a node has connected. */
const REGOSSIP_MS = 2_000;

/** Models transactions that gossip brings to every node. Without a call of `fill`, it tells the nodes nothing. */
export class Mempools {
  readonly #world: World;
  #untilHeight = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Transactions wait at each node until it has this many blocks, by default for ever. */
  fill(untilHeight = Number.POSITIVE_INFINITY) {
    this.#untilHeight = untilHeight;
    for (const node of this.#world.nodes) this.#announce(node);
  }

  onStarted(node: SimulatedNode) {
    if (this.#untilHeight > 0) this.#world.after(REGOSSIP_MS, () => this.#announce(node));
  }

  onCommitted(node: SimulatedNode, height: number) {
    if (height === this.#untilHeight) this.#world.after(0, () => this.#announce(node));
  }

  #announce(node: SimulatedNode) {
    node.input({ kind: 'mempool', transactions: Number(node.height < this.#untilHeight) });
  }
}
