import { CodedError } from '#runtime/errors.ts';

/** The platform's AbortSignal, looked up by name so that the types compile without those of the DOM and Node.js. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer Platform } } ? Platform : never;

export interface Abortable {
  /** Ends the call with ABORTED. */
  readonly signal?: Signal | undefined;
}

export function abortedError(signal: Signal): CodedError {
  return new CodedError('ABORTED', 'The call was aborted.', {}, { cause: signal.reason });
}

interface Watch {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

const watches = new WeakMap<Signal, Watch>();

/**
 * Calls back when the signal is aborted, unless the returned function was called before. All callbacks of a signal share
 * one listener, because Node.js walks the list of listeners for each new one.
 * @throws ABORTED if the signal is already aborted
 */
export function onAbort(signal: Signal | undefined, callback: (error: CodedError) => void): () => void {
  if (signal === undefined) return () => {};
  if (signal.aborted) throw abortedError(signal);
  const { callbacks, listener } = watches.get(signal) ?? addWatch(signal);
  const own = (): void => callback(abortedError(signal));
  callbacks.add(own);
  return () => {
    if (!callbacks.delete(own) || callbacks.size > 0) return;
    // Node.js keeps a signal of `AbortSignal.timeout` or `.any` alive while it has a listener.
    signal.removeEventListener('abort', listener);
    watches.delete(signal);
  };
}

function addWatch(signal: Signal): Watch {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    for (const callback of callbacks) callback();
  };
  signal.addEventListener('abort', listener);
  watches.set(signal, { callbacks, listener });
  return { callbacks, listener };
}

/** @throws ABORTED */
export function sleep(ms: number, signal: Signal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const stopWatching = onAbort(signal, (error) => {
      stopWatching();
      clearTimeout(timer);
      reject(error);
    });
    const timer = setTimeout(() => {
      stopWatching();
      resolve();
    }, ms);
  });
}

/** Waits for work that goes on if the signal is aborted. @throws ABORTED */
export function untilAborted<T>(work: Promise<T>, signal: Signal | undefined): Promise<T> {
  return new Promise((resolve, reject) => void work.finally(onAbort(signal, reject)).then(resolve, reject));
}

/**
 * Lets a generator's `return`, which `await using` calls, interrupt a `next` that is waiting. Otherwise it would queue
 * behind that call, perhaps forever. The interrupted `next` reports the end.
 */
export function interruptible<T>(
  outer: Signal | undefined,
  generate: (signal: Signal) => AsyncIterable<T>,
): AsyncGenerator<T, void> {
  const controller = new AbortController();
  let isReturning = false;
  const generator = (async function* () {
    const stopWatching = onAbort(outer, (error) => controller.abort(error.cause));
    try {
      yield* generate(controller.signal);
    } catch (error) {
      if (!isReturning) throw error;
    } finally {
      stopWatching();
    }
  })();
  const finish = generator.return.bind(generator);
  generator.return = (value) => {
    isReturning = true;
    controller.abort();
    return finish(value);
  };
  return generator;
}

/** Ends one HTTP exchange when its time is up, or when the caller's signal is aborted. */
export class Deadline {
  readonly #controller = new AbortController();
  readonly #stopWatching: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @throws ABORTED */
  constructor(outer: Signal | undefined) {
    this.#stopWatching = onAbort(outer, (error) => this.#controller.abort(error));
  }

  /** Its `reason` is the coded error to throw. */
  get signal(): Signal {
    return this.#controller.signal;
  }

  start(ms: number, timeoutError: () => CodedError): void {
    this.pause();
    this.#timer = setTimeout(() => this.#controller.abort(timeoutError()), ms);
  }

  pause(): void {
    clearTimeout(this.#timer);
  }

  /** Ends an exchange whose response is not wanted. */
  cancel(): void {
    this.release();
    this.#controller.abort();
  }

  release(): void {
    this.pause();
    this.#stopWatching();
  }
}
