import type { SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import type { Payer, Payment, RelayFailure, Route, SendOptions, SocketEnd } from './types.ts';

export interface StreamSink {
  /** @param flags a set of PART_FLAG */
  onPart(data: Uint8Array, flags: number): void;
  /** Called once, after the last part. */
  onEnd(end: SocketEnd): void;
}

/** The reader's end of a streamed answer. */
export interface RelayStream {
  /** Sets the reader. The stream is paused until `resume`. The reader must consume it to its end or close it. */
  connect(sink: StreamSink): void;
  pause(): void;
  resume(): void;
  /** Ends the stream after the parts that have arrived. */
  abort(reason: string): void;
  /** Ends the stream at once. @param close how the servicer closes the backend's WebSocket */
  close(reason?: string, close?: SocketClose): void;
  /**
   * Sends relays that refer to this stream as one batch, in the latest session in which the servicer has a seat, at its
   * prices.
   * @throws GATEWAY_PRICE_TOO_HIGH, and the errors of the payer; none is sent then
   */
  sendRelays(requests: readonly { method: string; body: Uint8Array }[]): Promise<PendingRelay[]>;
}

/** A served relay whose signature has been verified. */
export interface ServedRelay {
  readonly payload: Uint8Array;
  readonly record: Uint8Array | undefined;
  readonly stream?: RelayStream | undefined;
}

/** A relay from its submission until its outcome. It has its own deadline, whatever travels with it. */
export class PendingRelay {
  readonly route: Route;
  /** An encoded HttpRequest. */
  readonly payload: Uint8Array;
  readonly units: bigint;
  readonly payer: Payer | undefined;
  readonly wantsRecord: boolean;
  /** Never rejects. */
  readonly outcome: Promise<ServedRelay | RelayFailure>;
  /** True once the servicer may have received the whole relay. */
  isSent = false;
  /** Set by the transport, to stop the work on a relay that has timed out or is cancelled. */
  onAbandon: (() => void) | undefined;
  readonly #signal: AbortSignal | undefined;
  readonly #timer: NodeJS.Timeout;
  #resolve: ((outcome: ServedRelay | RelayFailure) => void) | undefined;

  constructor(
    route: Route,
    payload: Uint8Array,
    units: bigint,
    { timeoutMs, signal, payer, wantsRecord = false }: SendOptions,
  ) {
    this.route = route;
    this.payload = payload;
    this.units = units;
    this.payer = payer;
    payer?.reserve(units);
    this.wantsRecord = wantsRecord;
    this.outcome = new Promise((resolve) => {
      this.#resolve = resolve;
    });
    this.#signal = signal;
    this.#timer = setTimeout(() => this.abandon('HTTP_TIMEOUT'), Math.ceil(timeoutMs));
    if (signal?.aborted) this.handleEvent();
    else signal?.addEventListener('abort', this);
  }

  get isSettled(): boolean {
    return this.#resolve === undefined;
  }

  /** Receives the abort event. */
  handleEvent(): void {
    this.abandon('RELAY_CANCELLED');
  }

  /** The servicer has answered that it did not serve the relay. */
  refuse(failure: RelayFailure): void {
    this.settle(failure, 'unpaid');
  }

  /** Only the first outcome counts. */
  settle(outcome: ServedRelay | RelayFailure, payment = paymentFor(outcome)): void {
    if (this.#resolve === undefined) return;
    this.payer?.settle(this.route.service, this.units, payment);
    this.#resolve(outcome);
    this.#resolve = undefined;
    clearTimeout(this.#timer);
    this.#signal?.removeEventListener('abort', this);
  }

  /** Fails the relay, and stops the work on it. */
  abandon(reason: string, cause?: string): void {
    if (this.isSettled) return;
    this.settle({ reason, mayBeDone: this.isSent, ...(cause && { cause }) });
    this.onAbandon?.();
  }
}

function paymentFor(outcome: ServedRelay | RelayFailure): Payment {
  if ('payload' in outcome) return 'paid';
  return outcome.mayBeDone ? 'unconfirmed' : 'unpaid';
}
