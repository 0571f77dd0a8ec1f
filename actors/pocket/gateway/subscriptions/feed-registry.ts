import { keptBytesFor } from '../events/core/event-history.ts';
import { Feed, type FeedListener } from './feed.ts';
import type { SocketOptions } from './options.ts';
import type { RpcAnswer } from './rpc-socket.ts';
import type { Upstream } from './upstream.ts';

/** Other kinds may begin with a snapshot, which a client that joins later would miss. */
const SHARED_KINDS: ReadonlySet<unknown> = new Set(['newHeads', 'logs', 'newPendingTransactions']);

export interface Membership {
  readonly upstream: Upstream;
  /** The backend's answer to the feed's first `eth_subscribe`. It rejects with the errors of `dial`. */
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
  join(params: readonly unknown[], upstream: Upstream, listener: FeedListener): Membership {
    const scope = SHARED_KINDS.has(params[0]) ? upstream.dialer.sharingScope : undefined;
    const key = scope === undefined ? Symbol() : scope + JSON.stringify(params);
    const entry = this.#entries.get(key) ?? this.#create(params, upstream);
    const { feed } = entry;
    this.#entries.set(key, entry);
    feed.listeners.add(listener);
    const leave = (): void => {
      if (!feed.listeners.delete(listener) || feed.listeners.size > 0) return;
      this.#entries.delete(key);
      entry.upstream.remove(feed);
    };
    return { upstream: entry.upstream, answer: entry.answer, leave };
  }

  /** Call this about once a second. */
  check(): void {
    for (const { upstream } of this.#entries.values()) upstream.check();
  }

  #create(params: readonly unknown[], upstream: Upstream): Entry {
    const feed = new Feed(this.#options, upstream.dialer, params, () => keptBytesFor(this.#entries.size));
    return { feed, upstream, answer: upstream.add(feed) };
  }
}
