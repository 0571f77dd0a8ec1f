import { toHex } from '#wasm/bytes.ts';
import type { OfferedHeader } from './header.ts';

/** A peer that sends nothing for this long loses its blocks to another peer. */
export const STALL_MS = 10_000;

/** Tracks which peer is fetching which block, so that a block is requested twice only after a stall. */
export class InFlightBlocks<P> {
  readonly #assignees = new Map<string, P>();
  /** When each peer last sent a block. */
  readonly #progressMs = new Map<P, number>();

  /** Assigns these blocks to the peer, up to the first one that another peer is fetching. */
  take(peer: P, blocks: readonly OfferedHeader[], nowMs: number): readonly OfferedHeader[] {
    const isFree = ({ point }: OfferedHeader): boolean => {
      const assignee = this.#assignees.get(toHex(point.hash));
      return assignee === undefined || assignee === peer || nowMs - (this.#progressMs.get(assignee) ?? 0) >= STALL_MS;
    };
    const end = blocks.findIndex((block) => !isFree(block));
    const taken = end < 0 ? blocks : blocks.slice(0, end);
    for (const { point } of taken) this.#assignees.set(toHex(point.hash), peer);
    if (taken.length > 0) this.#progressMs.set(peer, nowMs);
    return taken;
  }

  progressed(peer: P, nowMs: number): void {
    this.#progressMs.set(peer, nowMs);
  }

  /** Releases all blocks assigned to the peer. */
  release(peer: P): void {
    for (const [hash, assignee] of this.#assignees) if (assignee === peer) this.#assignees.delete(hash);
    this.#progressMs.delete(peer);
  }
}
