import { ORIGIN, type Point } from '#actors/byron/storage/protocol.ts';
import { isSamePoint } from './protocols/point.ts';

/** More than the maximum rollback of any Byron network. */
const REMEMBERED = 2_200;

/** A follower's recent points, used to find an intersection after a reconnect or a fork. */
export class RecentPoints {
  #points: Point[];

  constructor(start: Point) {
    this.#points = [start];
  }

  get last(): Point {
    return this.#points.at(-1) as Point;
  }

  add(point: Point): void {
    this.#points.push(point);
    if (this.#points.length > 2 * REMEMBERED) this.#points = this.#points.slice(-REMEMBERED);
  }

  /** Rolls back to a point. An unknown point precedes all stored ones. */
  rollBack(point: Point): void {
    const kept = this.#points.findLastIndex((one) => isSamePoint(one, point));
    this.#points = kept < 0 ? [point] : this.#points.slice(0, kept + 1);
  }

  /** Intersection candidates: dense near the tip, then increasingly sparse. */
  checkpoints(): Point[] {
    const points: Point[] = [];
    for (let [back, next] = [1, 2]; back <= this.#points.length; [back, next] = [next, back + next]) {
      points.push(this.#points.at(-back) as Point);
    }
    return [...points, ORIGIN];
  }
}
