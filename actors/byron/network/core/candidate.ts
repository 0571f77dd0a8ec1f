import type { Point } from '#actors/byron/storage/protocol.ts';
import type { OfferedHeader } from './header.ts';
import { isSamePoint } from './protocols/point.ts';

/** A peer's candidate chain: its headers after the last block that this node has. */
export class Candidate {
  #after: Point;
  #headers: OfferedHeader[] = [];

  constructor(intersection: Point) {
    this.#after = intersection;
  }

  /** The stored block that the headers extend. */
  get after(): Point {
    return this.#after;
  }

  get headers(): readonly OfferedHeader[] {
    return this.#headers;
  }

  extend(header: OfferedHeader): void {
    this.#headers.push(header);
  }

  /** The peer rolled back to this point. */
  rollBack(point: Point): void {
    const kept = this.#headers.findIndex((header) => isSamePoint(header.point, point));
    this.#headers = this.#headers.slice(0, kept + 1);
    // The point precedes all missing blocks: either everything up to it is stored, or the peer's initial intersection
    // was on another chain.
    if (kept < 0) this.#after = point;
  }

  /** This block and its ancestors are now stored. */
  stored({ point }: OfferedHeader): void {
    const at = this.#headers.findIndex((header) => isSamePoint(header.point, point));
    if (at < 0) return;
    this.#headers = this.#headers.slice(at + 1);
    this.#after = point;
  }
}
