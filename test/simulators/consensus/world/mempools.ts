import type { Timeline } from '../../kit/timeline.ts';
import type { SimulatedNode } from '../node/node.ts';

/** Peers gossip their pending transactions again this long after a node has connected. */
const REGOSSIP_MS = 2_000;

/** Models transactions that gossip brings to every node. Without a call of `fill`, it tells the nodes nothing. */
export class Mempools {
  readonly #timeline: Timeline;
  readonly #nodes: readonly SimulatedNode[];
  #untilHeight = 0;

  constructor(timeline: Timeline, nodes: readonly SimulatedNode[]) {
    this.#timeline = timeline;
    this.#nodes = nodes;
  }

  /** Transactions wait at each node until it has this many blocks, by default for ever. */
  fill(untilHeight = Number.POSITIVE_INFINITY) {
    this.#untilHeight = untilHeight;
    for (const node of this.#nodes) this.#announce(node);
  }

  onStarted(node: SimulatedNode) {
    if (this.#untilHeight > 0) this.#timeline.after(REGOSSIP_MS, () => this.#announce(node));
  }

  onCommitted(node: SimulatedNode, height: number) {
    if (height === this.#untilHeight) this.#timeline.after(0, () => this.#announce(node));
  }

  #announce(node: SimulatedNode) {
    node.setMempool(Number(node.height < this.#untilHeight));
  }
}
