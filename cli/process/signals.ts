import { EXIT_FAILED } from '../terminal/terminal.ts';

/** With npm in between, one Ctrl-C arrives twice: from the terminal and from npm. Repeats this close are one. */
const REPEAT_MS = 1_000;

/**
 * Turns signals into decisions: the first asks for a graceful stop, repeats within a second are the same
 * wish, and a later one means at once.
 */
export class StopSignals {
  readonly #onStop: () => void;
  readonly #onForce: () => void;
  readonly #now: () => number;
  #firstMs: number | null = null;

  constructor(handlers: { stop: () => void; force: () => void; now?: () => number }) {
    this.#onStop = handlers.stop;
    this.#onForce = handlers.force;
    this.#now = handlers.now ?? Date.now;
  }

  receive(): void {
    const now = this.#now();
    if (this.#firstMs === null) {
      this.#firstMs = now;
      this.#onStop();
    } else if (now - this.#firstMs > REPEAT_MS) {
      this.#onForce();
    }
  }

  /** Listens to the process's signals; returns how to stop listening. */
  attach(signals: readonly NodeJS.Signals[]): () => void {
    const handler = (): void => this.receive();
    for (const signal of signals) process.on(signal, handler);
    return () => {
      for (const signal of signals) process.off(signal, handler);
    };
  }
}

/** The wish of a person that a run ends. */
export interface InterruptSignal {
  readonly interrupted: Promise<'interrupted'>;
  readonly detach: () => void;
}

/** Looks out for signals that ask this process to end; it ends at once where they are repeated. */
export function watchInterrupt(): InterruptSignal {
  let stop!: (how: 'interrupted') => void;
  const interrupted = new Promise<'interrupted'>((resolve) => {
    stop = resolve;
  });
  const signals = new StopSignals({ stop: () => stop('interrupted'), force: () => process.exit(EXIT_FAILED) });
  return { interrupted, detach: signals.attach(['SIGINT', 'SIGTERM', 'SIGHUP']) };
}
