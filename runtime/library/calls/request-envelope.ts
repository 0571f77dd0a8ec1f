/** The receiver's side of a request that its sender can take back. */
import type { Envelope } from '../../actor/behaviour.ts';
import type { Clock } from '../../clock.ts';
import { claimTicket, isCancelled } from './tickets.ts';

/** The interval at which a signal that a handler holds looks for a cancellation. */
const POLL_MS = 10;

/** The second argument of a request's handler. */
export class RequestEnvelope implements Envelope {
  readonly from: string;
  readonly trace: string;
  readonly deadlineMs: number;
  readonly #clock: Clock;
  readonly #ticket: number;
  /** Undefined without a ticket, and once the handler has ended. */
  #cells: Int32Array | undefined;
  #signal: AbortSignal | undefined;
  #cancelPoll: (() => void) | undefined;

  constructor(from: string, { trace, deadlineMs }: Envelope, ticket: number, clock: Clock) {
    this.from = from;
    this.trace = trace;
    this.deadlineMs = deadlineMs;
    this.#clock = clock;
    this.#ticket = ticket;
  }

  /** Returns false if the request must be skipped. @param cells the sender's tickets, unless it has been removed */
  static begin(envelope: RequestEnvelope, cells: Int32Array | undefined): boolean {
    envelope.#cells = cells;
    return cells !== undefined && claimTicket(cells, envelope.#ticket);
  }

  /** Call this when the handler has ended. The signal does not change afterwards. */
  static end(envelope: RequestEnvelope): void {
    envelope.#cancelPoll?.();
    envelope.#cells = undefined;
  }

  /** It is created on demand, because that takes longer than a small call. */
  get signal(): AbortSignal {
    this.#signal ??= this.#cells === undefined ? new AbortController().signal : this.#watch();
    return this.#signal;
  }

  /** The signal reads the ticket whenever it is asked, so a handler that never awaits sees a cancellation too. */
  #watch(): AbortSignal {
    const controller = new AbortController();
    const { signal } = controller;
    let isAborted = false;
    const check = (): boolean => {
      if (isAborted || this.#cells === undefined || !isCancelled(this.#cells, this.#ticket)) return isAborted;
      isAborted = true;
      controller.abort();
      return true;
    };
    const poll = (): void => {
      if (!check()) this.#cancelPoll = this.#clock.after(POLL_MS, poll);
    };
    const throwIfAborted = (): void => {
      if (check()) throw signal.reason;
    };
    poll();
    return Object.defineProperties(signal, { aborted: { get: check }, throwIfAborted: { value: throwIfAborted } });
  }
}
