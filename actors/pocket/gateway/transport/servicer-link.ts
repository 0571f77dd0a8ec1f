import type { SessionServicer } from '#actors/pocket/relay/chain/session-api.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { dialServicer } from './dial.ts';
import { describeCause } from './failures.ts';
import type { TransportOptions } from './options.ts';
import type { PendingRelay } from './pending-relay.ts';
import { PostTransport } from './post-transport.ts';
import { canShareBatch, ServicerConnection } from './servicer-connection.ts';

/** After a refused upgrade, relays use POST for this long before the next attempt. */
const UPGRADE_RETRY_MS = 10_000;

interface Batch {
  readonly relays: PendingRelay[];
  bytes: number;
}

/** The link to one service URL: batches relays, and sends them over a WebSocket if possible and with POST if not. */
export class ServicerLink {
  readonly #url: URL;
  readonly #options: TransportOptions;
  /** Each session has its own servicer objects. */
  readonly #batches = new Map<SessionServicer, Batch>();
  /** Connections that are open, including those that only finish their relays. */
  readonly #connections = new Set<ServicerConnection>();
  #current: ServicerConnection | undefined;
  #dialling: Promise<ServicerConnection | null> | undefined;
  /** Set while the servicer is known to refuse WebSockets: when to try again. */
  #upgradeAtMs: number | undefined;
  #post: PostTransport | undefined;
  /** Submitted relays that have no outcome yet. */
  #unsettled = 0;
  #isClosed = false;

  constructor(url: URL, options: TransportOptions) {
    this.#url = url;
    this.#options = options;
  }

  /**
   * Sends the relay together with those for the same servicer that follow within `batch_wait_ms`. An idle link waits
   * only for the end of the event loop's turn, because a client that sends one call at a time would gain nothing.
   */
  submit(relay: PendingRelay): void {
    const isIdle = this.#unsettled++ === 0;
    void relay.outcome.then(() => this.#unsettled--);
    const { servicer } = relay.route;
    const batch = this.#batches.get(servicer);
    if (batch !== undefined && canShareBatch(batch.relays.length + 1, batch.bytes + relay.payload.length)) {
      batch.relays.push(relay);
      batch.bytes += relay.payload.length;
      return;
    }
    const next = { relays: [relay], bytes: relay.payload.length };
    const flush = (): void => {
      if (this.#batches.get(servicer) === next) this.#batches.delete(servicer);
      void this.#dispatch(next.relays, true);
    };
    this.#batches.set(servicer, next);
    const waitMs = this.#options.config.batch_wait_ms;
    if (isIdle || waitMs === 0) setImmediate(flush);
    else setTimeout(flush, waitMs);
  }

  /** Sends a relay that only a WebSocket can carry. */
  submitToSocket(relay: PendingRelay): void {
    void this.#dispatch([relay], false);
  }

  /** Ends all relays and streams at once. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([this.#post?.close(), ...[...this.#connections].map((connection) => connection.close())]);
  }

  async #dispatch(batch: readonly PendingRelay[], canPost: boolean): Promise<void> {
    try {
      const connection = this.#current?.isUsable ? this.#current : await this.#connect(canPost);
      const relays = batch.filter(({ isSettled }) => !isSettled);
      if (relays.length === 0) return;
      if (connection !== null) {
        connection.send(relays);
      } else if (canPost && !this.#isClosed) {
        this.#post ??= new PostTransport(this.#url, this.#options);
        this.#post.send(relays);
      } else {
        for (const relay of relays) relay.abandon(this.#isClosed ? 'HTTP_UNREACHABLE' : 'RELAY_STREAMS_UNSUPPORTED');
      }
    } catch (error) {
      for (const relay of batch) relay.abandon(toErrorRecord(error).code, describeCause(error));
    }
  }

  /** Returns null if there is no WebSocket. Relays that can use POST do not wait for a repeated attempt. */
  #connect(canPost: boolean): Promise<ServicerConnection | null> | null {
    if (this.#isClosed || performance.now() < (this.#upgradeAtMs ?? 0)) return null;
    if (this.#dialling === undefined) {
      this.#dialling = this.#dial();
      this.#dialling.catch(() => undefined);
    }
    return canPost && this.#upgradeAtMs !== undefined ? null : this.#dialling;
  }

  async #dial(): Promise<ServicerConnection | null> {
    try {
      const connection = await dialServicer(
        this.#url,
        this.#options,
        (webSocket, socket) => new ServicerConnection(webSocket, socket, this.#options),
      );
      this.#upgradeAtMs = connection === 'refused' ? performance.now() + UPGRADE_RETRY_MS : undefined;
      if (typeof connection === 'string') return null;
      this.#current = connection;
      this.#connections.add(connection);
      void connection.closed.then(() => this.#connections.delete(connection));
      if (this.#isClosed) await connection.close();
      return connection;
    } catch (error) {
      // The servicer may come back as another version.
      this.#upgradeAtMs = undefined;
      throw error;
    } finally {
      this.#dialling = undefined;
    }
  }
}
