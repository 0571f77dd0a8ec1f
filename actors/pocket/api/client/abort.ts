import { CodedError } from '../../../../runtime/errors.ts';

/** The platform's AbortSignal, looked up by name so that the types compile without those of the DOM and Node.js. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer Platform } } ? Platform : never;

export interface Abortable {
  /** Ends the call with ABORTED. */
  readonly signal?: Signal | undefined;
}

export function abortedError(signal: Signal): CodedError {
  return new CodedError('ABORTED', 'The call was aborted.', {}, { cause: signal.reason });
}

/** @throws ABORTED */
export function sleep(ms: number, signal: Signal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) throw abortedError(signal);
    const onAbort = (): void => {
      clearTimeout(timer);
      reject(abortedError(signal!));
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    }, ms);
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

/** Waits for work that goes on if the signal is aborted. @throws ABORTED */
export function untilAborted<T>(work: Promise<T>, signal: Signal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) throw abortedError(signal);
    const onAbort = (): void => reject(abortedError(signal!));
    signal?.addEventListener('abort', onAbort);
    work.finally(() => signal?.removeEventListener('abort', onAbort)).then(resolve, reject);
  });
}

/** Ends one HTTP exchange when its time is up, or when the caller's signal is aborted. */
export class Deadline {
  readonly #controller = new AbortController();
  readonly #outer: Signal | undefined;
  readonly #onAbort = (): void => this.#controller.abort(abortedError(this.#outer!));
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @throws ABORTED */
  constructor(outer: Signal | undefined) {
    if (outer?.aborted) throw abortedError(outer);
    this.#outer = outer;
    outer?.addEventListener('abort', this.#onAbort);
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
    this.#outer?.removeEventListener('abort', this.#onAbort);
  }
}
