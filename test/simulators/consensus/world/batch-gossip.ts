import { joinByteList } from '#chain/encoding/byte-list.ts';
import { viewOf } from '#wasm/slices.ts';
import { RandomSource } from '../../kit/random-source.ts';
import type { SimulatedNode } from '../node/node.ts';
import { CompactLinks, type GossipWorld, withLastByteChanged } from './compact-links.ts';

/**
 * What happens to a batch. Some nodes get it `late`, get a `wrong` one instead, or find it `missing`. A `withheld` one
 * reaches one other node. With `restart`, the p2p actor of its source restarts and forgets all batches.
 */
export const BATCH_FATES = ['delivered', 'late', 'wrong', 'missing', 'withheld', 'restart'] as const;
export type BatchFate = (typeof BATCH_FATES)[number];

/** Scaled down like the blocks, but longer than a reference. */
const TRANSACTION_BYTES = 48;
/** Keeps the first block after a long outage small. */
const MAX_PENDING = 32;

/** Gossips transactions in batches for the whole run, and gives each leader those that it has received. */
export class BatchGossip {
  readonly links: CompactLinks;
  readonly #world: GossipWorld;
  readonly #random: RandomSource;
  readonly #fates: readonly BatchFate[];
  #pending: { readonly bytes: Uint8Array; readonly holders: ReadonlySet<SimulatedNode> }[] = [];
  #serial = 0;

  /** @param fates each batch draws one of them */
  constructor(world: GossipWorld, seed: number, fates: readonly BatchFate[]) {
    this.#world = world;
    this.#random = RandomSource.of(seed, 'gossip');
    this.#fates = fates;
    this.links = new CompactLinks(world, RandomSource.of(seed, 'packets'));
    this.#schedule();
  }

  /** A leader skips some transactions, so that blocks have parts of batches. */
  takeFor(leader: SimulatedNode): Uint8Array[] {
    const taken = this.#pending.filter(({ holders }) => holders.has(leader) && this.#random.happens(0.9));
    this.#pending = this.#pending.filter((one) => !taken.includes(one));
    return taken.map(({ bytes }) => bytes);
  }

  #schedule() {
    this.#world.after(this.#random.between(100, 500), () => {
      const source = this.#random.pick(this.#world.nodes);
      if (source.up) this.#publish(source, this.#random.pick(this.#fates));
      this.#schedule();
    });
  }

  #publish(source: SimulatedNode, fate: BatchFate) {
    const { nodes, network } = this.#world;
    const random = this.#random;
    const transactions = Array.from({ length: random.between(1, 5) }, () => this.#nextTransaction());
    const batch = joinByteList(transactions);
    const holders = new Set([source]);
    this.#pending = [...this.#pending, ...transactions.map((bytes) => ({ bytes, holders }))].slice(-MAX_PENDING);
    this.links.onBatch(source, source, batch);
    const others = nodes.filter((node) => node !== source);
    for (const to of fate === 'withheld' ? random.sample(others, 1) : others) {
      const own = random.happens(0.5) ? fate : 'delivered';
      if (own === 'missing') continue;
      const flightMs = network.wideArea?.link(source.index, to.index).transmit(batch.length) ?? 1;
      this.#world.after(flightMs + (own === 'late' ? random.between(0, 1_000) : 0), () => {
        if (!to.up || !network.reaches(source, to)) return;
        if (own !== 'wrong') holders.add(to);
        this.links.onBatch(to, source, own === 'wrong' ? withLastByteChanged(batch) : batch);
      });
    }
    if (fate === 'restart') this.links.restart(source);
  }

  #nextTransaction(): Uint8Array {
    const bytes = new Uint8Array(TRANSACTION_BYTES);
    viewOf(bytes).setUint32(1, this.#serial++);
    return bytes;
  }
}
