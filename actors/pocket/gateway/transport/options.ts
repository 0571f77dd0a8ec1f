import type { SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import type { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import type { AddressGuard } from '#runtime/io/http/connector.ts';
import type { GatewayConfig } from '../config.ts';
import type { PendingRelay } from './pending-relay.ts';
import type { RelaySigner } from './relay-signer.ts';
import type { Route, SendOptions } from './types.ts';

/** What the connections to all servicers share. */
export interface TransportOptions {
  readonly config: Pick<GatewayConfig, 'batch_wait_ms' | 'max_answer_bytes'>;
  readonly guard: AddressGuard;
  readonly signer: RelaySigner;
  /** Counts the bytes on their way to and from servicers. */
  readonly budget: ByteBudget;
  /** The route to the same servicer in the current session, or the given one if it has no seat there. Never rejects. */
  renew(route: Route): Promise<Route>;
  /** The compute units of a request body in the route's session. @throws GATEWAY_PRICE_TOO_HIGH */
  price(route: Route, body: Uint8Array): bigint;
}

/** What the receiver of a large answer or a stream can do on its connection. */
export interface BodyPort {
  /** The ID of the relay that is being answered. */
  readonly id: number;
  readonly options: TransportOptions;
  /** Sends a batch of relays over the same connection. */
  send(route: Route, relays: readonly Pick<PendingRelay, 'payload' | 'units'>[], options: SendOptions): PendingRelay[];
  credit(bytes: number): void;
  /** The last frame has arrived. */
  finish(): void;
  /** Tells the servicer to stop, unless the exchange has finished. */
  cancel(close?: SocketClose): void;
}
