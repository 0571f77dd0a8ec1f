/** Time zero of every run, in ms of the virtual clock. */
export const GENESIS_MS = 1_000_000;

interface Task {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
}

/** Virtual time: a binary heap of events, ordered by time and then by insertion. */
export class Timeline {
  nowMs = GENESIS_MS;
  readonly #tasks: Task[] = [];
  #order = 0;

  after(delayMs: number, run: () => void) {
    const task = { atMs: this.nowMs + Math.max(0, delayMs), order: this.#order++, run };
    this.#tasks.push(task);
    for (let at = this.#tasks.length - 1; at > 0;) {
      const parent = (at - 1) >> 1;
      if (!isBefore(task, this.#tasks[parent]!)) break;
      this.#tasks[at] = this.#tasks[parent]!;
      this.#tasks[parent] = task;
      at = parent;
    }
  }

  /** Runs until the time is over or `done`; false if the time was over first. */
  run(durationMs: number, done: () => boolean = () => false): boolean {
    const endMs = this.nowMs + durationMs;
    while (!done()) {
      const next = this.#tasks[0];
      if (!next || next.atMs > endMs) {
        this.nowMs = endMs;
        return false;
      }
      this.#pop();
      this.nowMs = next.atMs;
      next.run();
    }
    return true;
  }

  #pop() {
    const last = this.#tasks.pop()!;
    const size = this.#tasks.length;
    if (size === 0) return;
    for (let at = 0; ;) {
      let child = 2 * at + 1;
      if (child + 1 < size && isBefore(this.#tasks[child + 1]!, this.#tasks[child]!)) child++;
      this.#tasks[at] = last;
      if (child >= size || !isBefore(this.#tasks[child]!, last)) return;
      this.#tasks[at] = this.#tasks[child]!;
      at = child;
    }
  }
}

function isBefore(a: Task, b: Task): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}
