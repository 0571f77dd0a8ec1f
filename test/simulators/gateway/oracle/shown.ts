import { type Block, forkOf } from './block-tree.ts';
import type { Facts, Tag } from './history.ts';

/** A gateway may give up a block that no backend has served for this long. */
const BINDING_MS = 60_000;

/** What a gateway had shown when a request began. */
export interface Moment {
  readonly shown: Shown;
  readonly atMs: number;
  readonly order: number;
  /** The highest block among them that is still canonical now, or 0. */
  floor(tag: Tag): number;
}

/** What one gateway has shown to its clients since it started. */
export class Shown {
  /** The order of the latest write or opaque read whose result it has delivered. */
  order = 0;
  /** When each read of the chain began. */
  readonly readsMs: number[] = [];
  /** Its `cache_tip_ms`, for which a cached head stands if no other call shows the next. */
  readonly cacheTipMs: number;
  readonly #facts: Facts;
  readonly #entries: { readonly block: Block; readonly tag: Tag; readonly atMs: number }[] = [];

  constructor(facts: Facts, cacheTipMs: number) {
    this.cacheTipMs = cacheTipMs;
    this.#facts = facts;
  }

  add(block: Block, tag: Tag = 'latest'): void {
    if (!this.#looksLikeLie(block, tag)) this.#entries.push({ block, tag, atMs: this.#facts.nowMs() });
  }

  now(): Moment {
    const count = this.#entries.length;
    return { shown: this, atMs: this.#facts.nowMs(), order: this.order, floor: (tag) => this.#floor(count, tag) };
  }

  /** True if only one of three or more owners is near the block, and another one contradicts it. */
  #looksLikeLie(block: Block, tag: Tag): boolean {
    const { mustProgress, listBackends, syncAllowance, tree } = this.#facts;
    if (mustProgress) return false;
    const needed = block.number + (tag === 'latest' ? 0 : tree.head.number - tree.head[tag]);
    const backends = listBackends();
    // An older block of the same lone backend falls with its head.
    const holders = backends.filter(({ height }) => height >= needed);
    const head = holders.length > 0 ? Math.min(...holders.map(({ height }) => height)) : needed;
    const near = backends.filter(({ height }) => height >= head - syncAllowance);
    const countOwners = (some: typeof backends): number => new Set(some.map(({ owner }) => owner)).size;
    const witnesses = countOwners(near.filter(({ mayFail }) => !mayFail));
    return countOwners(backends) >= 3 && witnesses <= 1 && near.length < backends.length;
  }

  #floor(count: number, wanted: Tag): number {
    const sinceMs = this.#facts.nowMs() - BINDING_MS;
    let floor = 0;
    for (let i = count - 1; i >= 0; i--) {
      const { block, tag, atMs } = this.#entries[i]!;
      if (atMs <= sinceMs) break;
      if (block.number > floor && (wanted === 'latest' || wanted === tag))
        floor = Math.max(floor, forkOf(block, this.#facts.tree.head));
    }
    return floor;
  }
}
