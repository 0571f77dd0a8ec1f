import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { gatewayError } from '../errors.ts';
import { SERVICE_ERROR } from '../rpc-client.ts';
import type { BackendDialer } from './backend-dialer.ts';
import { parseSubscription } from './core/subscription.ts';
import { MAX_HELD_BYTES } from './feed.ts';
import type { FeedRegistry, Membership } from './feed-registry.ts';
import type { SocketOptions } from './options.ts';
import type { RpcAnswer } from './rpc-socket.ts';
import { Upstream } from './upstream.ts';

const ID_BYTES = 16;

export interface SubscriptionListener {
  /** @param event source text */
  onEvent(id: string, event: string): void;
  /** No servicer could continue a subscription, so the client must learn that it is missing events. */
  onLost(error: unknown): void;
}

/** The subscriptions of one client. Those that no other client has share a backend socket. */
export class SubscriptionSet {
  readonly #options: SocketOptions;
  readonly #feeds: FeedRegistry;
  readonly #dialer: BackendDialer;
  readonly #listener: SubscriptionListener;
  /** By the id that the client knows. */
  readonly #memberships = new Map<string, Membership>();
  #upstream: Upstream | undefined;
  #isClosed = false;

  constructor(options: SocketOptions, feeds: FeedRegistry, dialer: BackendDialer, listener: SubscriptionListener) {
    this.#options = options;
    this.#feeds = feeds;
    this.#dialer = dialer;
    this.#listener = listener;
  }

  get size(): number {
    return this.#memberships.size;
  }

  /** The servicer that carries the oldest subscription. */
  get servicer(): string | undefined {
    return this.#memberships.values().next().value?.upstream.servicer;
  }

  /**
   * Returns the new id, or the backend's error.
   * @param announced resolves once the answer has been sent to the client. Events wait until then.
   * @throws GATEWAY_TOO_MANY_SUBSCRIPTIONS, SERVER_FULL, and the errors of `dial`
   */
  async subscribe(call: RpcCall, announced: Promise<void>): Promise<RpcAnswer> {
    const limit = this.#options.settings.config.max_subscriptions;
    if (this.#isClosed) throw gatewayError('GATEWAY_CANCELLED');
    if (this.size >= limit) throw gatewayError('GATEWAY_TOO_MANY_SUBSCRIPTIONS', `The limit is ${limit}.`);
    const id = `0x${toHex(this.#options.random.bytes(ID_BYTES))}`;
    if (!this.#upstream?.hasRoom) this.#upstream = new Upstream(this.#options, this.#dialer);
    const membership = this.#feeds.join(parseSubscription(call), this.#upstream, {
      onEvent: this.#holdUntil(announced, id),
      onLost: (error) => this.#lose(error),
    });
    this.#memberships.set(id, membership);
    try {
      const answer = await membership.answer;
      if ('result' in answer) return { result: id };
      this.unsubscribe(id);
      return answer;
    } catch (error) {
      this.unsubscribe(id);
      const { code, data } = toErrorRecord(error);
      if (code === SERVICE_ERROR) return { error: data.error };
      throw error;
    }
  }

  /** Returns false if the id is unknown. */
  unsubscribe(id: string): boolean {
    const key = id.toLowerCase();
    this.#memberships.get(key)?.leave();
    return this.#memberships.delete(key);
  }

  close(): void {
    this.#isClosed = true;
    for (const id of this.#memberships.keys()) this.unsubscribe(id);
  }

  #holdUntil(announced: Promise<void>, id: string): (event: string) => void {
    let held: string[] | undefined = [];
    let heldBytes = 0;
    void announced.then(() => {
      if (this.#memberships.has(id)) for (const event of held!) this.#listener.onEvent(id, event);
      held = undefined;
    });
    return (event) => {
      if (held === undefined) return this.#listener.onEvent(id, event);
      if (heldBytes > MAX_HELD_BYTES) return this.#lose(gatewayError('GATEWAY_EVENTS_LOST', 'Too many events waited.'));
      held.push(event);
      heldBytes += event.length;
    };
  }

  #lose(error: unknown): void {
    this.close();
    this.#listener.onLost(error);
  }
}
