import type { ConsensusState } from '#actors/pocket/consensus/protocol.ts';
import type { EventName, LiveEvent } from '#api/routes/events.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { ActorEvent } from '#runtime/supervision/main-protocol.ts';
import type { Serializable } from '../../core/json.ts';
import type { Subscription } from '../../core/live/subscription.ts';
import { RPC_ERRORS } from '../../errors.ts';
import type { ApiContext } from '../context.ts';
import type { NodeState } from '../node-state.ts';
import { Feed } from './feed.ts';
import { encodeEvent, type Transport } from './frames.ts';
import type { NodeStats } from './node-stats.ts';
import { type Connection, Subscriber } from './subscriber.ts';

/** Interval of liveness checks and `node` events. */
const TICK_MS = 1_000;
/** Proxies close connections that are silent for a minute or less. */
const TICKS_PER_BEAT = 15;
/** A client that gave up waiting for a large block reconnects within this time, and finds it loaded or loading. */
const KEEP_FEED_MS = 5_000;

/** All subscribers. Each event is loaded and encoded once, and only if someone has subscribed to it. */
export class Hub {
  readonly #context: ApiContext & { readonly state: NodeState; readonly stats: NodeStats };
  readonly #feed: Feed;
  #isClosed = false;
  readonly #subscribers = new Set<Subscriber>();
  #tip = -1n;
  #ticks = 0;
  #cancelTick = (): void => undefined;

  constructor(context: ApiContext, state: NodeState, stats: NodeStats) {
    this.#context = { ...context, state, stats };
    this.#feed = new Feed(context.clock, context.queries);
  }

  /** Serves a client until either side disconnects. @param next the first height to send */
  async subscribe(subscription: Subscription, connection: Connection, next: bigint): Promise<void> {
    // The client disconnected during the handshake.
    if (connection.socket.destroyed) return;
    const { clock, metrics, config } = this.#context;
    const subscriber: Subscriber = new Subscriber({
      subscription,
      connection,
      clock,
      maxWaitingBytes: config.max_subscriber_bytes,
      next,
      feed: this.#feed,
      onEnd: (code) => {
        metrics.subscribersLost.inc({ code });
        this.#remove(subscriber);
      },
    });
    this.#subscribers.add(subscriber);
    metrics.subscribers.set(this.#subscribers.size);
    // Shutdown started during the handshake.
    if (this.#isClosed) return this.close();
    if (this.#subscribers.size === 1) this.#tickSoon();
    subscriber.onCommit(this.#tip);
    await this.#sendState(subscriber);
  }

  /**
   * The latest committed height. While the database is unavailable, the last one that persistence reported.
   * @throws DATABASE_UNAVAILABLE if no height is known
   */
  async knownTip(): Promise<bigint> {
    try {
      this.onCommit(await this.#context.queries.tip());
    } catch (error) {
      if (this.#tip < 0n) throw error;
      this.#logSkipped(error);
    }
    return this.#tip;
  }

  /** The block of this height is committed. */
  onCommit(height: bigint): void {
    if (height <= this.#tip) return;
    this.#tip = height;
    this.#context.stats.onCommit(height);
    for (const subscriber of this.#subscribers) subscriber.onCommit(height);
  }

  onStep({ height, round, step, leader }: Pick<ConsensusState, 'height' | 'round' | 'step' | 'leader'>): void {
    this.#publish({ event: 'consensus', height, round, step, leader });
  }

  onActor({ name, group, phase, reason, restarts }: ActorEvent): void {
    this.#publish({ event: 'actor', name, group, phase, reason, restarts });
  }

  /** Ends all subscriptions for shutdown. */
  close(): void {
    this.#isClosed = true;
    this.#cancelTick();
    const reason = new CodedError('SERVER_STOPPING', RPC_ERRORS.SERVER_STOPPING);
    for (const subscriber of this.#subscribers) subscriber.end(reason, this.#context.config.drain_timeout_ms);
  }

  #remove(subscriber: Subscriber): void {
    this.#subscribers.delete(subscriber);
    this.#context.metrics.subscribers.set(this.#subscribers.size);
    if (this.#subscribers.size > 0) return;
    this.#context.metrics.subscriberBytes.set(0);
    this.#cancelTick();
    if (!this.#isClosed) this.#cancelTick = this.#context.clock.after(KEEP_FEED_MS, () => this.#feed.clear());
  }

  /** Sends the current state to a new subscriber. */
  async #sendState(subscriber: Subscriber): Promise<void> {
    const { consensus, stats, state } = this.#context;
    const send = (event: Serializable<LiveEvent>): void => subscriber.send(encodeEvent(subscriber.transport, event));
    const senders: Partial<Record<EventName, () => Promise<void>>> = {
      actor: async () => {
        for (const { name, group, phase, last_death, restarts } of await stats.actors()) {
          send({ event: 'actor', name, group, phase, reason: last_death?.code ?? '', restarts });
        }
      },
      consensus: async () => {
        consensus.tell('follow', {});
        const { height, round, step, leader } = await state.consensus();
        send({ event: 'consensus', height, round, step, leader });
      },
      node: async () => send(await stats.node()),
    };
    await Promise.all([...subscriber.subscription.events].map((event) => senders[event]?.().catch(this.#logSkipped)));
  }

  /** An actor or the database is restarting or busy. The next tick retries. */
  readonly #logSkipped = (error: unknown): void => {
    this.#context.log.debug({ error: toErrorRecord(error) }, 'skipped an update for subscribers');
  };

  #isWanted(event: EventName): boolean {
    for (const subscriber of this.#subscribers) if (subscriber.wants(event)) return true;
    return false;
  }

  #publish(event: Exclude<Serializable<LiveEvent>, { event: 'end' }>): void {
    const frames: Partial<Record<Transport, Buffer>> = {};
    for (const subscriber of this.#subscribers) {
      if (!subscriber.wants(event.event)) continue;
      const { transport } = subscriber;
      frames[transport] ??= encodeEvent(transport, event);
      subscriber.send(frames[transport]);
    }
  }

  #tickSoon(): void {
    this.#cancelTick();
    this.#cancelTick = this.#context.clock.after(TICK_MS, () => {
      this.#tickSoon();
      this.#tick();
    });
  }

  #tick(): void {
    const { consensus, stats, metrics } = this.#context;
    const isBeat = ++this.#ticks % TICKS_PER_BEAT === 0;
    let waitingBytes = 0;
    for (const subscriber of this.#subscribers) {
      waitingBytes += subscriber.waitingBytes;
      subscriber.checkLiveness(isBeat);
      // Retries heights that could not be loaded while the database was unavailable.
      subscriber.onCommit(this.#tip);
    }
    metrics.subscriberBytes.set(waitingBytes);
    // Persistence reports new heights. Polling covers lost reports.
    this.knownTip().catch(this.#logSkipped);
    if (this.#isWanted('consensus')) consensus.tell('follow', {});
    if (this.#isWanted('node')) stats.node().then((event) => this.#publish(event), this.#logSkipped);
  }
}
