import type { Clock } from '../../clock.ts';
import { claimTicket, isCancelled } from './tickets.ts';

/** The interval at which a signal that a handler holds looks for a cancellation. */
const POLL_MS = 10;

/** The receiver's side of a ticket. Work that spans several requests, such as a stream, claims one ticket after another. */
export class Claim {
  readonly #clock: Clock;
  #ticket = 0;
  /** Undefined except between `begin` and `end`. */
  #cells: Int32Array | undefined;
  #isCancelled = false;
  #controller: AbortController | undefined;
  #cancelPoll: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns false if the request must be skipped. @param cells the sender's tickets, unless it has been removed */
  begin(cells: Int32Array | undefined, ticket: number): boolean {
    if (cells === undefined || !claimTicket(cells, ticket)) return false;
    this.#cells = cells;
    this.#ticket = ticket;
    if (this.#controller !== undefined) this.#poll();
    return true;
  }

  /** Call this when the handler has ended, because its ticket is then released. */
  end(): void {
    this.#cancelPoll?.();
    this.#cells = undefined;
  }

  cancel(): void {
    this.#isCancelled = true;
    this.#controller?.abort();
  }

  get isCancelled(): boolean {
    if (!this.#isCancelled && this.#cells !== undefined && isCancelled(this.#cells, this.#ticket)) this.cancel();
    return this.#isCancelled;
  }

  /** It is created on demand, because that takes longer than a small call. */
  get signal(): AbortSignal {
    return (this.#controller ?? this.#watch()).signal;
  }

  /** The signal reads the ticket whenever it is asked, so a handler that never awaits sees a cancellation too. */
  #watch(): AbortController {
    const controller = new AbortController();
    const { signal } = controller;
    this.#controller = controller;
    if (this.#cells === undefined) return controller;
    const throwIfAborted = (): void => {
      if (this.isCancelled) throw signal.reason;
    };
    Object.defineProperties(signal, {
      aborted: { get: () => this.isCancelled },
      throwIfAborted: { value: throwIfAborted },
    });
    this.#poll();
    return controller;
  }

  #poll(): void {
    if (!this.isCancelled) this.#cancelPoll = this.#clock.after(POLL_MS, () => this.#poll());
  }
}
