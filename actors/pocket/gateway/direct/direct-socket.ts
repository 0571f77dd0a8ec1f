import type { WebSocket } from 'ws';
import type { Backend } from '#actors/pocket/relay/backend/backend.ts';
import { BackendSocket as Connection } from '#actors/pocket/relay/backend/backend-socket.ts';
import { partCost } from '#actors/pocket/relay/wire/frames.ts';
import type { SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import type { HttpHeader } from '#chain/relays/relay.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import { TICK_MS } from '#runtime/io/http/frame-channel.ts';
import type { BackendSocket, RelayFailure, SocketEnd, SocketMessage } from '../transport/types.ts';
import type { StreamCharges } from './charges.ts';

export interface DirectSocketOptions {
  readonly backend: Pick<Backend, 'canSend' | 'redact'>;
  readonly budget: ByteBudget;
  readonly charges: StreamCharges;
  /** @throws GATEWAY_PRICE_TOO_HIGH */
  price(message: Uint8Array): bigint;
}

/** A WebSocket to one of the operator's URLs. */
export class DirectSocket implements BackendSocket {
  readonly headers: readonly HttpHeader[];
  readonly #closure = Promise.withResolvers<SocketEnd>();
  readonly closed = this.#closure.promise;
  readonly #options: DirectSocketOptions;
  readonly #connection: Connection;
  readonly #ticks: NodeJS.Timeout;
  /** A paused WebSocket still emits the messages of its last read. */
  readonly #inbox: SocketMessage[] = [];
  #listener: ((message: SocketMessage) => void) | undefined;
  #isPaused = false;
  #end: SocketEnd | undefined;

  /** @param webSocket paused */
  constructor(webSocket: WebSocket, headers: readonly HttpHeader[], options: DirectSocketOptions) {
    this.headers = headers;
    this.#options = options;
    this.#connection = new Connection(webSocket, options.backend, {
      onMessage: (data, isBinary) => this.#receive({ data, isBinary }),
      onEnd: (end) => this.#finish(end),
    });
    this.#ticks = setInterval(() => this.#connection.tick(), TICK_MS).unref();
  }

  async send({ data, isBinary }: SocketMessage): Promise<RelayFailure | null> {
    const { budget } = this.#options;
    const bytes = partCost(data.length);
    const reason = this.#end?.reason ?? (budget.take(bytes) ? undefined : 'GATEWAY_FULL');
    if (reason !== undefined) return this.#refuse(reason);
    const refusal = this.#admit(data);
    const failure = refusal === undefined ? await this.#write(data, isBinary) : this.#refuse(refusal);
    budget.release(bytes);
    return failure;
  }

  onMessage(listener: (message: SocketMessage) => void): void {
    this.#listener = listener;
    this.#deliver();
  }

  pause(): void {
    this.#isPaused = true;
    if (this.#end === undefined) this.#connection.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#deliver();
  }

  close(): void {
    const end = { reason: 'RELAY_CANCELLED' };
    if (this.#end !== undefined && this.#inbox.length > 0) this.#end = end;
    for (const { data } of this.#inbox.splice(0)) this.#options.budget.release(data.length);
    this.#finish(end);
  }

  forwardClose(close: SocketClose): void {
    this.#connection.forwardClose(close);
    this.close();
  }

  /** Charges a client's message. Returns the reason if it must not be sent. */
  #admit(data: Uint8Array): string | undefined {
    const { backend, charges, price } = this.#options;
    if (!backend.canSend(data)) return 'RELAY_REFUSED';
    try {
      return charges.charge(price(data));
    } catch (error) {
      return toErrorRecord(error).code;
    }
  }

  /** A write fails only if the connection is closing, so its end is on its way. */
  async #write(data: Uint8Array, isBinary: boolean): Promise<RelayFailure | null> {
    return (await this.#connection.send(data, isBinary)) ? null : { reason: 'RELAY_BACKEND_TIMEOUT', mayBeDone: true };
  }

  #refuse(reason: string): RelayFailure {
    this.#finish({ reason });
    return { reason, mayBeDone: false };
  }

  #receive(message: SocketMessage): void {
    if (this.#end !== undefined) return;
    const { budget, charges } = this.#options;
    const { length } = message.data;
    if (!charges.receive(partCost(length), performance.now())) this.#finish({ reason: 'RELAY_STREAM_UNPAID' });
    else if (!budget.take(length)) this.#finish({ reason: 'GATEWAY_FULL' });
    else {
      this.#inbox.push(message);
      this.#deliver();
    }
  }

  /** Ends the socket after the messages that have arrived. */
  #finish(end: SocketEnd): void {
    if (this.#end === undefined) {
      this.#end = end;
      clearInterval(this.#ticks);
      this.#connection.destroy();
    }
    this.#deliver();
  }

  #deliver(): void {
    while (this.#listener !== undefined && !this.#isPaused && this.#inbox.length > 0) {
      const message = this.#inbox.shift()!;
      this.#options.budget.release(message.data.length);
      this.#listener(message);
    }
    if (this.#end !== undefined) {
      if (this.#inbox.length === 0) this.#closure.resolve(this.#end);
    } else if (this.#listener !== undefined && !this.#isPaused) this.#connection.resume();
  }
}
