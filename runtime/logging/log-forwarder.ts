/** Lines on their way to the main thread, of all threads: more than a node says in many seconds. */
const MAX_LINES = 10_000;

/** Indices of the shared counts. */
const WAITING = 0;
const LOST = 1;

/**
 * The way of log lines to the main thread, which shows them to people: threads that vote format nothing for it, and do not wait
 * for a terminal. While the main thread does not keep up, lines are left out and counted.
 */
export class LogForwarder {
  readonly counts = new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT);
  readonly #lines = new Int32Array(this.counts);
  readonly #show: (line: string, lost: number) => void;

  /** @param show gets a line of JSON, and how many were left out before it */
  constructor(show: (line: string, lost: number) => void) {
    this.#show = show;
  }

  /** Takes a line that a thread has sent. */
  take(line: string): void {
    Atomics.sub(this.#lines, WAITING, 1);
    this.#show(line, Atomics.exchange(this.#lines, LOST, 0));
  }
}

/** The other end, on a thread: what its log writes to. */
export function forwardedLog(counts: SharedArrayBuffer, send: (line: string) => void): { write(line: string): void } {
  const lines = new Int32Array(counts);
  return {
    write(line) {
      if (Atomics.load(lines, WAITING) >= MAX_LINES) {
        Atomics.add(lines, LOST, 1);
        return;
      }
      Atomics.add(lines, WAITING, 1);
      send(line);
    },
  };
}
