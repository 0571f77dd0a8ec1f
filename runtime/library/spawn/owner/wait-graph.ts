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
  /** The id of the calling method. No other method or resource has it. */
  readonly method: string;
  readonly to: Resource;
  /** The id that the called method has once it runs, if that is known yet. */
  servedBy(): string | undefined;
  /** False once the calling method has ended. */
  isLive(): boolean;
}

type Edge = Pick<Wait, 'method' | 'to'>;

export class WaitGraph {
  /** By the id of the resource that waits, and also by that of the method. */
  readonly #waits = new Map<string, Set<Wait>>();

  /** Returns false, and adds nothing, if the call could never begin. */
  add(wait: Wait): boolean {
    for (const id of [wait.from.id, wait.method]) this.#waits.getOrInsertComputed(id, () => new Set()).add(wait);
    if (!this.#isStuck(this.#targetOf(wait))) return true;
    this.remove(wait);
    return false;
  }

  remove(wait: Wait): void {
    for (const id of [wait.from.id, wait.method]) {
      const waits = this.#waits.get(id);
      if (waits?.delete(wait) && waits.size === 0) this.#waits.delete(id);
    }
  }

  /** A call that has begun waits for its own method, however many others the resource could still run. */
  #targetOf(wait: Wait): Resource {
    const id = wait.servedBy();
    return id !== undefined && this.#waits.has(id) ? { id, capacity: 1 } : wait.to;
  }

  /** A resource is stuck if each method that it can run waits for a resource that is stuck. */
  #isStuck(start: Resource): boolean {
    if (!this.#waits.has(start.id)) return false;
    const reached = new Map([[start.id, start]]);
    const stuck = new Map<string, { capacity: number; waits: Edge[] }>();
    for (const { id, capacity } of reached.values()) {
      const all = this.#waits.get(id);
      if (all === undefined || all.size < capacity) continue;
      const live = all.values().filter((wait) => wait.isLive());
      const waits = live.map((wait) => ({ method: wait.method, to: this.#targetOf(wait) })).toArray();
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

function countMethods(waits: readonly Edge[]): number {
  return new Set(waits.map(({ method }) => method)).size;
}
