import { keptBytesFor } from '../events/core/event-history.ts';
import type { Subscription } from './core/subscription.ts';
import { Feed, type FeedListener } from './feed.ts';
import type { SocketOptions } from './options.ts';
import type { RpcAnswer } from './rpc-socket.ts';
import type { Upstream } from './upstream.ts';

export interface Membership {
  readonly upstream: Upstream;
  /** The backend's answer to the feed's first `eth_subscribe`. It rejects with the errors of `dial` and `Feed.join`. */
  readonly answer: Promise<RpcAnswer>;
  /** Each membership needs this, also if the answer is an error. */
  leave(): void;
}

type Entry = Omit<Membership, 'leave'> & { readonly feed: Feed };

/** The feeds of all clients. Equal subscriptions share one. */
export class FeedRegistry {
  readonly #options: SocketOptions;
  readonly #entries = new Map<string | symbol, Entry>();

  constructor(options: SocketOptions) {
    this.#options = options;
  }

  /** @param upstream carries the feed if it is new */
  join(subscription: Subscription, upstream: Upstream, listener: FeedListener): Membership {
    const [scope, { sharingKey }] = [upstream.dialer.sharingScope, subscription];
    const key = scope === undefined || sharingKey === undefined ? Symbol() : scope + sharingKey;
    const entry = this.#entries.get(key) ?? this.#create(subscription, upstream);
    const { feed } = entry;
    const answer = feed.listeners.size === 0 ? entry.answer : share(entry);
    this.#entries.set(key, entry);
    feed.listeners.add(listener);
    const leave = (): void => {
      if (!feed.listeners.delete(listener) || feed.listeners.size > 0) return;
      this.#entries.delete(key);
      entry.upstream.remove(feed);
    };
    return { upstream: entry.upstream, answer, leave };
  }

  /** Call this about once a second. */
  check(): void {
    for (const { upstream } of this.#entries.values()) upstream.check();
  }

  #create(subscription: Subscription, upstream: Upstream): Entry {
    const feed = new Feed(this.#options, upstream.dialer, subscription, () => keptBytesFor(this.#entries.size));
    return { feed, upstream, answer: upstream.add(feed) };
  }
}

async function share({ feed, upstream, answer }: Entry): Promise<RpcAnswer> {
  if ('result' in (await answer)) await upstream.share(feed);
  return answer;
}
