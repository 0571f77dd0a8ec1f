/** What became of each job, in shared memory, which survives crashes. */
const FIELDS = ['starts', 'order', 'instance', 'life', 'running', 'finishes', 'faults'] as const;
const COUNTER = 0;

/**
 * `order` is when it began, `life` identifies that incarnation of its instance, and `running` counts the handlers that
 * ran there then, with its own.
 */
export type Entry = Record<(typeof FIELDS)[number], number>;

export class Ledger {
  readonly cells: Int32Array;

  constructor(cells: Int32Array) {
    this.cells = cells;
  }

  static forJobs(count: number): Ledger {
    return new Ledger(new Int32Array(new SharedArrayBuffer(4 * (1 + count * FIELDS.length))));
  }

  /** A number that is higher than all earlier ones, on any thread. */
  tick(): number {
    return Atomics.add(this.cells, COUNTER, 1) + 1;
  }

  add(id: number, amounts: Partial<Entry>): void {
    for (const [at, field] of FIELDS.entries())
      Atomics.add(this.cells, 1 + id * FIELDS.length + at, amounts[field] ?? 0);
  }

  read(id: number): Entry {
    const values = FIELDS.map((field, at) => [field, Atomics.load(this.cells, 1 + id * FIELDS.length + at)]);
    return Object.fromEntries(values);
  }
}
