import type { Readable } from 'node:stream';
import type { Session, SessionServicer } from '#actors/pocket/relay/chain/session-api.ts';
import type { HttpResponse } from '#chain/relays/relay.ts';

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
