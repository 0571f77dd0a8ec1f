import type { Readable } from 'node:stream';
import type { Session, SessionServicer } from '#actors/pocket/relay/chain/session-api.ts';
import type { SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import type { HttpHeader, HttpRequest, HttpResponse } from '#chain/relays/relay.ts';

/** The servicer that receives a relay, the session that pays for it, and the key that signs it. */
export interface Route {
  readonly session: Session;
  readonly service: string;
  readonly servicer: SessionServicer;
  readonly signer: { readonly publicKey: Uint8Array; readonly seed: Uint8Array };
}

/** `unconfirmed`: the relay was sent and got no valid answer. The servicer may have recorded it, and may claim it. */
export type Payment = 'paid' | 'unconfirmed' | 'unpaid';

/** The account that relays are charged to. */
export interface Payer {
  /** Call this in the same turn as the relay is created. @throws GATEWAY_BUDGET_SPENT, GATEWAY_KEY_UNKNOWN */
  requireUnits(units: bigint): void;
  /** Each relay calls this when it is created, and `settle` once with its outcome. */
  reserve(units: bigint): void;
  settle(service: string, units: bigint, payment: Payment): void;
}

export interface SendOptions {
  /** Also pays for the intervals and messages of a stream or a socket that the relay opens. */
  readonly payer?: Payer | undefined;
  /** Lasts until the whole response, or the head of a stream, has arrived. The relay then fails with HTTP_TIMEOUT. */
  readonly timeoutMs: number;
  /** Fails the relay with RELAY_CANCELLED, and cancels the backend call. It has no effect once there is an outcome. */
  readonly signal?: AbortSignal | undefined;
  readonly wantsRecord?: boolean | undefined;
  /** If true, the relay fails with RELAY_STREAMS_UNSUPPORTED instead of using POST, which cannot stream. */
  readonly needsStream?: boolean | undefined;
}

export interface RelaySuccess {
  readonly response: HttpResponse;
  /** The encoded CountedRelay, if it was requested. */
  readonly record?: Uint8Array;
  /** The body of a streamed response, whose `response.body` is empty. The receiver must read it or destroy it. */
  readonly stream?: Readable;
  /** The `content-length` of a response without a body. For HEAD, it is the length of the resource. */
  readonly resourceLength?: string;
}

export interface RelayFailure {
  /** The servicer's error code, or the gateway's own. */
  readonly reason: string;
  /** True if the backend may have executed the request. */
  readonly mayBeDone: boolean;
  /** The underlying error, such as an expired certificate. It is for the log only. */
  readonly cause?: string | undefined;
  /** The encoded HttpResponse with which the backend has refused a WebSocket. */
  readonly refusal?: Uint8Array;
}

export type RelayOutcome = RelaySuccess | RelayFailure;

export interface SocketMessage {
  readonly data: Uint8Array;
  readonly isBinary: boolean;
}

export interface SocketEnd {
  /** An error code, such as RELAY_BACKEND_CLOSED. It is RELAY_CANCELLED after `close`. */
  readonly reason: string;
  /** The WebSocket close code of the backend, if it closed the socket. */
  readonly closeCode?: number;
  readonly closeReason?: string;
}

/** A WebSocket to a backend. */
export interface BackendSocket {
  /** Of the backend's response to the handshake. */
  readonly headers: readonly HttpHeader[];
  /** Resolves after the last message. Never rejects. */
  readonly closed: Promise<SocketEnd>;
  /**
   * Sends a message at the price of a relay. Resolves to null once it is written to the backend. A failure closes the
   * socket, so the backend receives the messages in order and without gaps.
   */
  send(message: SocketMessage): Promise<RelayFailure | null>;
  /** Sets the only listener. Messages wait until it is set. */
  onMessage(listener: (message: SocketMessage) => void): void;
  /** Stops the delivery of messages, and with it the reading from the backend. */
  pause(): void;
  resume(): void;
  close(): void;
  /** Closes the backend's socket as the client has closed its own. */
  forwardClose(close: SocketClose): void;
}

/** Reaches the backends, through servicers or directly. No method rejects: failures are outcomes. */
export interface Sender {
  /** The bytes that are on their way to or from the backends. */
  readonly bufferedBytes: number;
  send(route: Route, request: HttpRequest, units: bigint, options: SendOptions): Promise<RelayOutcome>;
  /** Opening is a relay at the service's default price. */
  openSocket(
    route: Route,
    head: Pick<HttpRequest, 'path' | 'headers'>,
    options: SendOptions,
  ): Promise<{ socket: BackendSocket } | RelayFailure>;
}
