/**
 * Which modules wait for which. Unlike the wait graph, it errs towards waiting: any call that a module makes may be one that
 * its methods need, for example through a timer or a shared promise.
 */
export class ModuleGraph<Module> {
  /** The numbers of unsettled calls, by caller and callee. */
  readonly #calls = new Map<Module, Map<Module, number>>();

  /** Returns true for the only such call. */
  add(from: Module, to: Module): boolean {
    const counts = this.#calls.getOrInsertComputed(from, () => new Map());
    const count = counts.get(to) ?? 0;
    counts.set(to, count + 1);
    return count === 0;
  }

  remove(from: Module, to: Module): void {
    const counts = this.#calls.get(from)!;
    const count = counts.get(to)!;
    if (count > 1) counts.set(to, count - 1);
    else if (counts.size > 1) counts.delete(to);
    else this.#calls.delete(from);
  }

  /** Directly, or through other modules. */
  isWaitingFor(from: Module, to: Module): boolean {
    if (!this.#calls.has(from)) return false;
    const reached = new Set(this.#calls.get(from)!.keys());
    for (const module of reached) for (const next of this.#calls.get(module)?.keys() ?? []) reached.add(next);
    return reached.has(to);
  }
}
