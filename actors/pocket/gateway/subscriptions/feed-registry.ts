import { countValues, VALUE_BYTES } from '#actors/pocket/relay/wire/json-text.ts';
import { MemoryPool, Reservation } from '#runtime/io/http/memory-pool.ts';
import { keptBytesFor } from '../events/core/event-history.ts';
import type { Subscription } from './core/subscription.ts';
import { Feed, type FeedListener } from './feed.ts';
import type { SocketOptions } from './options.ts';
import type { RpcAnswer } from './rpc-socket.ts';
import type { Upstream } from './upstream.ts';

/** All subscriptions together may take this share of `max_buffered_bytes`. */
const MEMORY_SHARE = 1 / 2;
/** The objects of one client's subscription, and those of a feed besides its params and events. */
const MEMBERSHIP_BYTES = 1_024;
const FEED_BYTES = 4_096;
/** A feed keeps its params as text, parsed and in two keys, at up to two bytes per character. */
const BYTES_PER_CHARACTER = 8;

export interface Membership {
  readonly upstream: Upstream;
  /** The backend's answer to the feed's first `eth_subscribe`. It rejects with the errors of `dial` and `Feed.join`. */
  readonly answer: Promise<RpcAnswer>;
  /** Each membership needs this, also if the answer is an error. */
  leave(): void;
}

type Entry = Omit<Membership, 'leave'> & { readonly feed: Feed; readonly memory: Reservation };

/** The feeds of all clients. Equal subscriptions share one. */
export class FeedRegistry {
  readonly #options: SocketOptions;
  readonly #entries = new Map<string | symbol, Entry>();
  readonly #memory: MemoryPool;

  constructor(options: SocketOptions) {
    this.#options = options;
    this.#memory = new MemoryPool(MEMORY_SHARE * options.settings.config.max_buffered_bytes);
  }

  /** @param upstream carries the feed if it is new. @throws SERVER_FULL */
  join(subscription: Subscription, upstream: Upstream, listener: FeedListener): Membership {
    const [scope, { sharingKey }] = [upstream.dialer.sharingScope, subscription];
    const key = scope === undefined || sharingKey === undefined ? Symbol() : scope + sharingKey;
    const own = this.#reserve(MEMBERSHIP_BYTES);
    let entry: Entry;
    try {
      entry = this.#entries.get(key) ?? this.#create(subscription, upstream);
    } catch (error) {
      own.release();
      throw error;
    }
    const { feed } = entry;
    const answer = feed.listeners.size === 0 ? entry.answer : share(entry);
    this.#entries.set(key, entry);
    feed.listeners.add(listener);
    const leave = (): void => {
      own.release();
      if (!feed.listeners.delete(listener) || feed.listeners.size > 0) return;
      this.#entries.delete(key);
      entry.memory.release();
      entry.upstream.remove(feed);
    };
    return { upstream: entry.upstream, answer, leave };
  }

  /** Call this about once a second. */
  check(): void {
    for (const { upstream } of this.#entries.values()) upstream.check();
  }

  #create(subscription: Subscription, upstream: Upstream): Entry {
    const { params } = subscription;
    const memory = this.#reserve(FEED_BYTES + BYTES_PER_CHARACTER * params.length + VALUE_BYTES * countValues(params));
    const feed = new Feed(this.#options, upstream.dialer, subscription, () => keptBytesFor(this.#entries.size));
    return { feed, memory, upstream, answer: upstream.add(feed) };
  }

  #reserve(bytes: number): Reservation {
    const reservation = new Reservation(this.#memory);
    reservation.reserve(bytes);
    return reservation;
  }
}

async function share({ feed, upstream, answer }: Entry): Promise<RpcAnswer> {
  if ('result' in (await answer)) await upstream.share(feed);
  return answer;
}
