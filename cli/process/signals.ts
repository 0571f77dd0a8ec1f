import { EXIT_FAILED } from '../terminal/terminal.ts';

/** Under npm, one Ctrl-C arrives twice: from the terminal and from npm. Repeats within this time count as one. */
const REPEAT_MS = 1_000;
const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Interprets stop signals. The first requests a graceful shutdown, repeats within a second are ignored, and a later one
 * forces an immediate exit.
 */
export class StopSignals {
  readonly #onStop: (signal: NodeJS.Signals) => void;
  readonly #onForce: () => void;
  readonly #now: () => number;
  #firstMs: number | null = null;

  constructor(handlers: { stop: (signal: NodeJS.Signals) => void; force: () => void; now?: () => number }) {
    this.#onStop = handlers.stop;
    this.#onForce = handlers.force;
    this.#now = handlers.now ?? (() => performance.now());
  }

  receive(signal: NodeJS.Signals = 'SIGTERM'): void {
    const now = this.#now();
    if (this.#firstMs === null) {
      this.#firstMs = now;
      this.#onStop(signal);
    } else if (now - this.#firstMs > REPEAT_MS) {
      this.#onForce();
    }
  }

  /** Listens for the given signals. Returns a function that removes the listeners. */
  attach(signals: readonly NodeJS.Signals[]): () => void {
    const handler = (signal: NodeJS.Signals): void => this.receive(signal);
    for (const signal of signals) process.on(signal, handler);
    return () => {
      for (const signal of signals) process.off(signal, handler);
    };
  }
}

/** A user's request to end a run. Disposing of it restores the signals' usual effect. */
export interface InterruptSignal extends Disposable {
  readonly interrupted: Promise<'interrupted'>;
}

/** Watches for signals that ask this process to stop. A repeated signal makes it exit immediately. */
export function watchInterrupt(names: readonly NodeJS.Signals[] = STOP_SIGNALS): InterruptSignal {
  const { promise: interrupted, resolve: stop } = Promise.withResolvers<'interrupted'>();
  const signals = new StopSignals({ stop: () => stop('interrupted'), force: () => process.exit(EXIT_FAILED) });
  return { interrupted, [Symbol.dispose]: signals.attach(names) };
}

/** Runs `work`. A stop signal runs `cleanUp`, and then ends the process as that signal would have. */
export async function withCleanUp<T>(work: () => Promise<T>, cleanUp: () => Promise<void>): Promise<T> {
  let ending: Promise<void> | undefined;
  const stop = (signal: NodeJS.Signals): void => {
    ending = cleanUp().finally(() => {
      detach();
      process.kill(process.pid, signal);
      // The first process of a container cannot kill itself.
      process.exit(EXIT_FAILED);
    });
  };
  const detach = new StopSignals({ stop, force: () => process.exit(EXIT_FAILED) }).attach(STOP_SIGNALS);
  try {
    return await work();
  } finally {
    await ending;
    detach();
  }
}
