import { outlineJson } from '#actors/pocket/relay/wire/json-outline.ts';
import { decodeText, isObject } from '#actors/pocket/relay/wire/json-text.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { isShallow } from '../core/rpc/json-depth.ts';
import { memberText } from '../core/rpc/rpc-exchange.ts';
import type { Seat } from '../route-picker.ts';
import type { PaidSocket } from './backend-dialer.ts';

/** An event is forwarded as text, so it may be deeper than an answer. Traces of nested calls are. */
const MAX_EVENT_DEPTH = 1_024;

export type RpcAnswer = { readonly result: unknown } | { readonly error: unknown };
export interface SocketEvent {
  readonly json: unknown;
  readonly text: string;
}
type EventListener = (event: SocketEvent) => void;

/** A JSON-RPC client on a backend's WebSocket. The backend is not trusted. */
export class RpcSocket {
  /** Resolves to the reason why the socket ended. */
  readonly closed: Promise<string>;
  readonly #backend: PaidSocket;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #calls = new Map<number, (outcome: RpcAnswer | CodedError) => void>();
  /** By the backend's subscription id. */
  readonly #listeners = new Map<unknown, EventListener>();
  #lastId = 0;

  constructor(backend: PaidSocket, clock: Clock, timeoutMs: number) {
    this.#backend = backend;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    backend.socket.onMessage(({ data }) => this.#receive(data));
    this.closed = backend.socket.closed.then(({ reason }) => {
      for (const settle of this.#calls.values()) settle(new CodedError(reason, 'The WebSocket has ended.'));
      return reason;
    });
  }

  get seat(): Seat {
    return this.#backend.seat;
  }

  /**
   * The result is the backend's subscription id.
   * @param params source text
   * @throws HTTP_TIMEOUT, or the reason why the socket ended
   */
  subscribe(params: string, listener: EventListener): Promise<RpcAnswer> {
    // The first event can follow the answer before a promise would resolve.
    return this.#call('eth_subscribe', params, (id) => this.#listeners.set(id, listener));
  }

  unsubscribe(id: unknown): void {
    if (this.#listeners.delete(id))
      this.#call('eth_unsubscribe', JSON.stringify([id]), () => undefined).catch(() => this.close());
  }

  close(): void {
    this.#listeners.clear();
    this.#backend.socket.close();
  }

  #call(method: string, params: string, onResult: (result: unknown) => void): Promise<RpcAnswer> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      const data = Buffer.from(`{"jsonrpc":"2.0","id":${id},"method":"${method}","params":${params}}`);
      const settle = (outcome: RpcAnswer | CodedError): void => {
        cancelTimer();
        this.#calls.delete(id);
        if ('result' in outcome) onResult(outcome.result);
        if (outcome instanceof CodedError) reject(outcome);
        else resolve(outcome);
      };
      const cancelTimer = this.#clock.after(this.#timeoutMs, () =>
        settle(new CodedError('HTTP_TIMEOUT', `The backend did not answer ${method} in time.`)),
      );
      this.#calls.set(id, settle);
      void this.#backend.socket.send({ data, isBinary: false }).then((failure) => {
        if (failure !== null) settle(new CodedError(failure.reason, 'The call could not be sent.'));
      });
    });
  }

  #receive(data: Uint8Array): void {
    const source = decodeText(data);
    const message = outlineJson(source);
    if (!isObject(message) || !isShallow(message, MAX_EVENT_DEPTH)) return;
    const { id, method, params, result = null, error = null } = message;
    if (method === 'eth_subscription' && isObject(params)) {
      const text = memberText(memberText(source, 'params') ?? '{}', 'result');
      if (text !== undefined) this.#listeners.get(params.subscription)?.({ json: params.result, text });
    } else if (typeof id === 'number' && isShallow(message)) {
      this.#calls.get(id)?.(error === null ? { result } : { error });
    }
  }
}
