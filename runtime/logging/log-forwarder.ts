/** The limit of lines in transit from all threads to the main thread. A node takes many seconds to log this many. */
const MAX_LINES = 10_000;
/** The same limit for their text, which the last line may exceed. */
const MAX_CHARACTERS = 32_000_000;

/** Indices of the shared counters. */
const WAITING = 0;
const LOST = 1;
const CHARACTERS = 2;

/**
 * Forwards log lines to the main thread, which displays them. Actors therefore neither format lines nor wait
 * for a terminal. While the main thread cannot keep up, lines are dropped and counted.
 */
export class LogForwarder {
  readonly counts = new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT);
  readonly #lines = new Int32Array(this.counts);
  readonly #show: (line: string, lost: number) => void;

  /** @param show receives a JSON line and the number of lines dropped before it */
  constructor(show: (line: string, lost: number) => void) {
    this.#show = show;
  }

  /** Receives a line from a thread. */
  take(line: string): void {
    Atomics.sub(this.#lines, WAITING, 1);
    Atomics.sub(this.#lines, CHARACTERS, line.length);
    this.#show(line, Atomics.exchange(this.#lines, LOST, 0));
  }
}

/** The sending side: the destination of a thread's logger. */
export function forwardedLog(counts: SharedArrayBuffer, send: (line: string) => void): { write(line: string): void } {
  const lines = new Int32Array(counts);
  return {
    write(line) {
      if (Atomics.load(lines, WAITING) >= MAX_LINES || Atomics.load(lines, CHARACTERS) >= MAX_CHARACTERS) {
        Atomics.add(lines, LOST, 1);
        return;
      }
      Atomics.add(lines, WAITING, 1);
      Atomics.add(lines, CHARACTERS, line.length);
      send(line);
    },
  };
}
