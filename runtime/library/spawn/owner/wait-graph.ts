/**
 * Finds the deadlocks between methods that call each other's handles. A chain of callers would find only a cycle that one
 * call began, and miss two objects that call each other at the same time.
 */

/** A keyed object, or a whole module without keys. */
export interface Resource {
  readonly id: string;
  /** How many methods it runs at once. */
  readonly capacity: number;
}

/** A call that has not been answered. Its caller counts as waiting for it, whether it awaits it or not. */
export interface Wait {
  readonly from: Resource;
  /** Tells the running methods of `from` apart. */
  readonly method: string;
  readonly to: Resource;
  /** False once the calling method has ended. */
  isLive(): boolean;
}

export class WaitGraph {
  /** By the id of the resource that waits. */
  readonly #waits = new Map<string, Set<Wait>>();

  /** Returns false, and adds nothing, if the call could never begin. */
  add(wait: Wait): boolean {
    this.#waits.getOrInsertComputed(wait.from.id, () => new Set()).add(wait);
    if (!this.#isStuck(wait.to)) return true;
    this.remove(wait);
    return false;
  }

  remove(wait: Wait): void {
    const waits = this.#waits.get(wait.from.id);
    if (waits?.delete(wait) && waits.size === 0) this.#waits.delete(wait.from.id);
  }

  /** A resource is stuck if each method that it can run waits for a resource that is stuck. */
  #isStuck(start: Resource): boolean {
    if (!this.#waits.has(start.id)) return false;
    const reached = new Map([[start.id, start]]);
    const stuck = new Map<string, { capacity: number; waits: Wait[] }>();
    for (const { id, capacity } of reached.values()) {
      const waits = [...(this.#waits.get(id) ?? [])].filter((wait) => wait.isLive());
      if (countMethods(waits) < capacity) continue;
      stuck.set(id, { capacity, waits });
      for (const { to } of waits) reached.getOrInsert(to.id, to);
    }
    for (let before = Infinity; stuck.size < before;) {
      before = stuck.size;
      // In this order, one pass frees a whole chain.
      for (const [id, { capacity, waits }] of [...stuck].reverse())
        if (countMethods(waits.filter(({ to }) => stuck.has(to.id))) < capacity) stuck.delete(id);
    }
    return stuck.has(start.id);
  }
}

function countMethods(waits: readonly Wait[]): number {
  return new Set(waits.map(({ method }) => method)).size;
}
