import { sleep } from '#runtime/clock.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import { gatewayError } from '../errors.ts';
import { type Block, fetchBlock } from '../events/blocks.ts';
import { catchUp, isTooDeep, isUnserved, startHistory, type Topic } from '../events/catch-up.ts';
import type { EventHistory } from '../events/core/event-history.ts';
import type { Seat } from '../route-picker.ts';
import type { Connect } from '../rpc-client.ts';
import { NEVER } from '../tracker/core/backend-view.ts';
import { exceeds } from '../tracker/core/height.ts';
import type { BackendDialer } from './backend-dialer.ts';
import { type LiveEvent, LiveSource, parseLiveEvent } from './core/live-source.ts';
import { RecentTransactions } from './core/recent-transactions.ts';
import { SilenceWatch } from './core/silence-watch.ts';
import type { Subscription } from './core/subscription.ts';
import type { SocketOptions } from './options.ts';
import type { RpcAnswer, RpcSocket, SocketEvent } from './rpc-socket.ts';

/** Live events that wait while missed ones are fetched. */
export const MAX_HELD_BYTES = 4 * 2 ** 20;
/** A gap may have about 1,000 headers, or 32,000 blocks of logs. */
const MAX_STEPS = 32;
/** A subscription to headers is checked early once clients have seen this many later blocks. */
const MAX_LAG = 3n;
/** A node may report a block a moment before its calls return it. */
const BLOCK_WAIT_MS = 300;

export interface FeedListener {
  /** @param event source text */
  onEvent(event: string): void;
  /** No servicer could continue the feed, so the client must learn that it is missing events. */
  onLost(error: unknown): void;
}

/** The state of a feed of headers or logs, which are the events that can be fetched again. */
interface Chain {
  readonly topic: Topic;
  readonly history: EventHistory;
  readonly watch: SilenceWatch;
}

/** The events of one `eth_subscribe`, for all clients that share it. It outlives the backend sockets that supply it. */
export class Feed {
  readonly listeners = new Set<FeedListener>();
  readonly subscription: Subscription;
  readonly #options: SocketOptions;
  readonly #dialer: BackendDialer;
  readonly #maxKeptBytes: () => number;
  #chain: Chain | undefined;
  readonly #transactions: RecentTransactions | undefined;
  /** The backend's id for this subscription on each socket. */
  readonly #backendIds = new WeakMap<RpcSocket, unknown>();
  readonly #sources = new WeakMap<RpcSocket, LiveSource>();
  #inbox: { readonly socket: RpcSocket; readonly event: SocketEvent }[] = [];
  #inboxBytes = 0;
  /** Catch-ups and live events change the history, so they take turns. */
  readonly #turns = new SerialQueue();
  /** The turn that waits for clients that join. */
  #joining: Promise<void> | undefined;
  #isChecking = false;
  #reorganizations = 0;

  constructor(options: SocketOptions, dialer: BackendDialer, subscription: Subscription, maxKeptBytes: () => number) {
    this.#options = options;
    this.#dialer = dialer;
    this.subscription = subscription;
    this.#maxKeptBytes = maxKeptBytes;
    this.#transactions = subscription.kind === 'newPendingTransactions' ? new RecentTransactions() : undefined;
  }

  /** True if a check has found events that the socket has not sent, or if pending transactions have stopped. */
  get isSilent(): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    return (
      this.#chain?.watch.isSilent(nowMs) ?? this.#transactions?.isSilent(nowMs, this.#dialer.checkIntervalMs) ?? false
    );
  }

  /** False for headers or logs that calls cannot fetch. Their client relies on getting each one. */
  get canMove(): boolean {
    const { kind } = this.subscription;
    return this.#chain !== undefined || (kind !== 'newHeads' && kind !== 'logs');
  }

  /** Subscribes for the first time. @throws the errors of the socket and of `RpcClient.call` */
  start(socket: RpcSocket): Promise<RpcAnswer> {
    return this.#subscribe(socket, async (answer) => {
      const { topic, mayReplay } = this.subscription;
      if ('error' in answer || topic === undefined) return;
      const history = await startHistory(this.#dialer.connect(socket.seat), topic, this.#maxKeptBytes).catch(
        (error: unknown) => {
          if (!isUnserved(error)) throw error;
        },
      );
      if (history === undefined) return;
      this.#sources.set(socket, new LiveSource(history, mayReplay));
      const watch = new SilenceWatch(this.#dialer.checkIntervalMs, this.#options.clock.monotonicMs());
      this.#chain = { topic, history, watch };
      this.#reorganizations = socket.seat.tracker.reorganizations;
    });
  }

  /**
   * Subscribes on another socket, and delivers what was missed before any live event. The previous socket may still
   * deliver.
   * @throws GATEWAY_EVENTS_LOST, ANSWER_FAULTY, and the errors of the socket and of `RpcClient.call`
   */
  async resume(socket: RpcSocket): Promise<void> {
    if (!this.canMove)
      return this.lose(gatewayError('GATEWAY_EVENTS_LOST', 'Missed events of this subscription cannot be fetched.'));
    if (this.#chain !== undefined) this.#sources.set(socket, new LiveSource(this.#chain.history));
    await this.#subscribe(socket, async (answer) => {
      if ('error' in answer) throw new CodedError('ANSWER_FAULTY', 'The backend refused the subscription.');
      await this.#catchUp(this.#dialer.connect(socket.seat)).catch((error: unknown) => {
        if (!hasCode(error, 'GATEWAY_BLOCK_UNAVAILABLE')) throw error;
        // Every backend is behind. The history has not moved, so the next check closes any gap.
        this.#chain?.watch.doubt();
      });
      const nowMs = this.#options.clock.monotonicMs();
      this.#chain?.watch.noteMove(nowMs);
      this.#transactions?.noteMove(nowMs);
    });
  }

  /**
   * A client that joins may have loaded the logs up to the announced height, and only known logs can be withdrawn. So a
   * feed that may be behind catches up first.
   * @throws GATEWAY_EVENTS_LOST, and the errors of `RpcClient.call`
   */
  async join({ seat }: RpcSocket): Promise<void> {
    if (typeof this.#chain?.topic !== 'object') return;
    const { history } = this.#chain;
    this.#joining ??= this.#turns.run(async () => {
      this.#joining = undefined;
      if (exceeds(seat.tracker.tags.latest.announced, history.highest)) await this.#catchUp(this.#dialer.connect(seat));
    });
    await this.#joining;
  }

  stop(socket: RpcSocket): void {
    socket.unsubscribe(this.#backendIds.get(socket));
  }

  /** Compares the delivered events with another servicer's chain, if that is due. Call this about once a second. */
  check({ seat }: RpcSocket): void {
    if (this.#chain === undefined || this.#isChecking) return;
    const { clock } = this.#options;
    const { topic, history, watch } = this.#chain;
    const { tags, reorganizations } = seat.tracker;
    const isLogs = typeof topic === 'object';
    if (
      isLogs ? reorganizations !== this.#reorganizations : (tags.latest.announced ?? 0n) > history.tip.number + MAX_LAG
    )
      watch.doubt();
    this.#reorganizations = reorganizations;
    if (watch.isDue(clock.monotonicMs())) void this.#compare(this.#chain, seat);
  }

  lose(error: unknown): void {
    for (const listener of [...this.listeners]) listener.onLost(error);
  }

  async #compare({ history, watch }: Chain, seat: Seat): Promise<void> {
    const { clock } = this.#options;
    const rpc = this.#dialer.connectElsewhere(seat)([]);
    const beganMs = clock.monotonicMs();
    let hasFoundEvents = false;
    this.#isChecking = true;
    watch.beginCheck();
    try {
      // Live events do not wait for this call, which may have to find a servicer that responds.
      const head = await fetchBlock(rpc, 'latest');
      const connect = this.#dialer.connectElsewhere(seat, rpc.servicer);
      const isKnown =
        head.number < history.closed ? history.hashAt(head.number) === head.hash : history.isCompleteAt(head);
      if (!isKnown) hasFoundEvents = await this.#turns.run(() => this.#catchUp(connect));
    } catch (error) {
      if (hasCode(error, 'GATEWAY_EVENTS_LOST')) this.lose(error);
      watch.doubt();
    }
    watch.endCheck(hasFoundEvents, beganMs, clock.monotonicMs());
    this.#isChecking = false;
  }

  /** Live events wait until `prepare` has ended, and are dropped if it fails. */
  #subscribe(socket: RpcSocket, prepare: (answer: RpcAnswer) => Promise<void>): Promise<RpcAnswer> {
    return this.#turns.run(async () => {
      try {
        const answer = await socket.subscribe(this.subscription.params, (event) => this.#receive(socket, event));
        if ('result' in answer) this.#backendIds.set(socket, answer.result);
        await prepare(answer);
        return answer;
      } catch (error) {
        this.stop(socket);
        this.#inbox = this.#inbox.filter((one) => one.socket !== socket);
        throw error;
      }
    });
  }

  #receive(socket: RpcSocket, event: SocketEvent): void {
    this.#chain?.watch.noteEvent(this.#options.clock.monotonicMs());
    // The catch-up on the next socket fetches what is dropped here.
    if (this.#inboxBytes > MAX_HELD_BYTES) {
      socket.close();
      return;
    }
    this.#inboxBytes += event.text.length;
    if (this.#inbox.push({ socket, event }) === 1) void this.#turns.run(() => this.#drain());
  }

  async #drain(): Promise<void> {
    const inbox = this.#inbox;
    [this.#inbox, this.#inboxBytes] = [[], 0];
    /** One catch-up covers all events that arrived before it. */
    const asked = new Set<RpcSocket>();
    const failed = new Set<RpcSocket>();
    for (const { socket, event } of inbox) {
      const live = failed.has(socket) ? undefined : this.#deliver(socket, event);
      if (live === undefined) continue;
      try {
        await this.#resolve(socket, live, asked);
      } catch {
        failed.add(socket);
        socket.close();
      }
    }
  }

  /** Returns the event if only calls can tell where it belongs. */
  #deliver(socket: RpcSocket, { json, text }: SocketEvent): LiveEvent | undefined {
    const live = this.#chain && parseLiveEvent(json, text, this.subscription.kind === 'logs');
    if (live !== undefined) return this.#accept(socket, live) ? undefined : live;
    if (this.#transactions?.isRepeat(json, this.#options.clock.monotonicMs())) return undefined;
    socket.seat.tracker.epoch++;
    this.#emit([text]);
    return undefined;
  }

  /** Makes the calls that place an event. @param asked the sockets that need no further catch-up */
  async #resolve(socket: RpcSocket, event: LiveEvent, asked: Set<RpcSocket>): Promise<void> {
    const { history, watch } = this.#chain!;
    const source = this.#sources.get(socket)!;
    const connect = this.#dialer.connect(socket.seat);
    if (source.hasSameHashes === undefined) {
      source.compare(event, await this.#awaitBlock(connect, event.number));
      if (this.#accept(socket, event)) return;
    }
    if (!asked.has(socket)) {
      asked.add(socket);
      await this.#catchUp(connect);
      const isEarly = !source.hasSameHashes && history.tip.number < event.number;
      if (isEarly) await sleep(this.#options.clock, BLOCK_WAIT_MS).then(() => this.#catchUp(connect));
    }
    if (this.#accept(socket, event)) return;
    const isFetched = !source.hasSameHashes && event.number === history.closed;
    if (!isFetched) watch.doubt();
  }

  /** Returns undefined if calls do not return the block yet. */
  #awaitBlock(connect: Connect, number: bigint): Promise<Block | undefined> {
    const ask = (): Promise<Block> => fetchBlock(connect([]), number);
    return ask()
      .catch(() => sleep(this.#options.clock, BLOCK_WAIT_MS).then(ask))
      .catch(() => undefined);
  }

  /** Returns false if only calls can tell where the event belongs. */
  #accept(socket: RpcSocket, event: LiveEvent): boolean {
    const events = this.#sources.get(socket)!.add(event);
    if (events === null) return false;
    const { seat } = socket;
    const { number, header, log } = event;
    const nowMs = this.#options.clock.monotonicMs();
    if (this.#dialer.isTracked) {
      // An event can be older than the backend's latest response.
      if (header !== undefined) seat.tracker.reportHead(seat.view, 'latest', header.number, NEVER, nowMs, header);
      if (!log?.isRemoved) this.#options.heads.show(seat, number);
    }
    if (events.length > 0) seat.tracker.epoch++;
    this.#emit(events);
    return true;
  }

  /** Returns true if there were events. @throws GATEWAY_EVENTS_LOST, and the errors of `RpcClient.call` */
  async #catchUp(connect: Connect): Promise<boolean> {
    if (this.#chain === undefined) return false;
    let hasEvents = false;
    const { topic, history, watch } = this.#chain;
    for (let steps = 0; steps < MAX_STEPS; steps++) {
      const { events, head } = await catchUp(connect, history, topic).catch((error: unknown) => {
        // Moving to other sockets would only keep the clients waiting.
        if (isTooDeep(error)) this.lose(error);
        throw error;
      });
      this.#emit(events);
      if (head < history.highest) watch.doubt();
      hasEvents ||= events.length > 0;
      if (head <= history.tip.number) return hasEvents;
    }
    throw gatewayError('GATEWAY_EVENTS_LOST', 'The gap is too long.');
  }

  #emit(events: readonly string[]): void {
    for (const event of events) for (const listener of this.listeners) listener.onEvent(event);
  }
}
