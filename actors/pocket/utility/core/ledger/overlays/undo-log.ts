/**
 * The writes of the message that is being applied. Every overlay reports its writes here, so any message can be
 * measured and undone, whatever it changes. Writes outside `atomically` are not recorded.
 */
export class UndoLog {
  readonly #undos: (() => void)[] = [];
  #depth = 0;
  #growth = 0;

  /** What the writes so far add to `state_bytes`, apart from the exempt ones. */
  get growth(): number {
    return this.#growth;
  }

  /** @param measure returns the size of the entry after the write, less its size before */
  record(undo: () => void, measure?: () => number): void {
    if (this.#depth === 0) return;
    this.#undos.push(undo);
    this.#growth += measure?.() ?? 0;
  }

  /** Undoes the writes of `apply` if it throws. Calls may be nested. */
  atomically<T>(apply: () => T): T {
    return this.#run(apply, true);
  }

  /** Undoes the writes of `apply` in any case. */
  tentatively<T>(apply: () => T): T {
    return this.#run(apply, false);
  }

  #run<T>(apply: () => T, keepsSuccess: boolean): T {
    const [mark, growth] = [this.#undos.length, this.#growth];
    let isKept = false;
    this.#depth++;
    try {
      const result = apply();
      isKept = keepsSuccess;
      return result;
    } finally {
      if (!isKept) {
        for (const undo of this.#undos.splice(mark).reverse()) undo();
        this.#growth = growth;
      }
      if (--this.#depth === 0) [this.#undos.length, this.#growth] = [0, 0];
    }
  }

  /**
   * The writes of `apply` do not count as growth. The caller must bound them by other means. If they shrink the state,
   * the rest of the transaction may use that room.
   */
  exempt<T>(apply: () => T): T {
    const growth = this.#growth;
    const result = apply();
    this.#growth = Math.min(growth, this.#growth);
    return result;
  }

  /** Counts growth that the message causes later, when it can no longer be refused. */
  prepay(bytes: number): void {
    this.record(
      () => undefined,
      () => bytes,
    );
  }
}

/** Sets or deletes a value, marks its key as written, and records both in the log. */
export function writeEntry<V>(
  undoLog: UndoLog | undefined,
  { values, written }: { values: Map<string, V>; written: Set<string> },
  [key, value]: [string, V | undefined],
  bytesOf: (value: V | undefined) => number,
): void {
  const put = (next: V | undefined): unknown => (next === undefined ? values.delete(key) : values.set(key, next));
  const [before, wasWritten] = [values.get(key), written.has(key)];
  put(value);
  written.add(key);
  const undo = (): void => {
    put(before);
    if (!wasWritten) written.delete(key);
  };
  undoLog?.record(undo, () => bytesOf(value) - bytesOf(before));
}
