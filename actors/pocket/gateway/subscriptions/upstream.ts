import { setMaxListeners } from 'node:events';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import { BACKEND_ERRORS, classifyError, isBackendError } from '../core/rpc/error-kind.ts';
import type { Seat } from '../route-picker.ts';
import type { BackendDialer, DialOptions } from './backend-dialer.ts';
import type { Feed } from './feed.ts';
import type { SocketOptions } from './options.ts';
import { type RpcAnswer, RpcSocket } from './rpc-socket.ts';

/** A backend that drops every socket would otherwise be paid in a tight loop. */
const MIN_MOVE_INTERVAL_MS = 500;
/** A backend that is behind may be the only one with WebSockets, so leaving it is tried only this often. */
const BEHIND_MOVE_INTERVAL_MS = 60_000;

/** Feeds that share a backend socket, and move together. It ends with its last feed, not with its first client. */
export class Upstream {
  readonly dialer: BackendDialer;
  readonly #options: SocketOptions;
  readonly #ending = new AbortController();
  /** Each with whether it has started. */
  readonly #feeds = new Map<Feed, boolean>();
  #socket: RpcSocket | undefined;
  /** Changes run one at a time, in the order in which they were requested. */
  readonly #changes = new SerialQueue();
  #isChecking = false;
  #movedMs = Number.NEGATIVE_INFINITY;
  #leftBehindMs = Number.NEGATIVE_INFINITY;

  constructor(options: SocketOptions, dialer: BackendDialer) {
    this.#options = options;
    setMaxListeners(0, this.#ending.signal);
    this.dialer = dialer.withSignal(this.#ending.signal);
  }

  /** True if it can take another feed. If the backend refuses that one, all feeds move. */
  get hasRoom(): boolean {
    if (this.#ending.signal.aborted || this.#started.some(({ canMove }) => !canMove)) return false;
    return this.#feeds.size < this.#options.settings.config.max_subscriptions;
  }

  get servicer(): string | undefined {
    return this.#socket?.seat.address;
  }

  /** Returns the backend's answer. Call `remove` afterwards, whatever the outcome. @throws the errors of `dial` */
  add(feed: Feed): Promise<RpcAnswer> {
    this.#feeds.set(feed, false);
    return this.#changes.run(async () => {
      const answer = await this.#start(feed);
      if ('result' in answer && this.#feeds.has(feed)) this.#feeds.set(feed, true);
      return answer;
    });
  }

  /** Prepares a feed that has started for another client. @throws as `Feed.join` does */
  async share(feed: Feed): Promise<void> {
    if (this.#socket !== undefined) await feed.join(this.#socket);
  }

  remove(feed: Feed): void {
    this.#feeds.delete(feed);
    if (this.#feeds.size > 0) void this.#changes.run(async () => this.#socket && feed.stop(this.#socket));
    else this.#ending.abort();
  }

  /** Call this about once a second. */
  check(): void {
    const socket = this.#socket;
    if (socket === undefined || this.#isChecking) return;
    this.#isChecking = true;
    void this.#changes
      .run(async () => {
        if (socket !== this.#socket) return;
        const { seat } = socket;
        if (this.dialer.isForeign(seat)) this.#lose('The backend is on another chain.');
        else if (!(await this.dialer.isSeated(seat))) await this.#recover('session');
        else if (this.#started.some(({ isSilent }) => isSilent)) await this.#recover('silence', seat);
        else if (this.dialer.isBehind(seat) && this.#mayLeaveBehind()) await this.#recover('failure', seat);
        else for (const feed of this.#started) feed.check(socket);
      })
      .finally(() => {
        this.#isChecking = false;
      });
  }

  get #started(): Feed[] {
    return [...this.#feeds].flatMap(([feed, hasStarted]) => (hasStarted ? [feed] : []));
  }

  /** An error about the backend, such as a spent quota, is the answer only if no other servicer does better. */
  async #start(feed: Feed): Promise<RpcAnswer> {
    let refusal: RpcAnswer | undefined;
    const start = async (socket: RpcSocket): Promise<RpcAnswer> => {
      const answer = await feed.start(socket);
      const kind = 'error' in answer ? classifyError('eth_subscribe', answer.error) : 'call';
      if (!isBackendError(kind)) return answer;
      refusal = answer;
      throw new CodedError(BACKEND_ERRORS[kind], 'The backend refused the subscription.');
    };
    try {
      return (this.#socket && (await start(this.#socket).catch(() => undefined))) ?? (await this.#move(start));
    } catch (error) {
      if (refusal === undefined) throw error;
      return refusal;
    }
  }

  /** Opens a socket, resumes every feed on it and runs `then`. Only after that is the previous socket closed. */
  #move<T>(then: (socket: RpcSocket) => Promise<T>, options?: DialOptions): Promise<T> {
    return this.dialer.dial(async (backend) => {
      const socket = new RpcSocket(backend, this.#options.clock, this.dialer.callTimeoutMs);
      await Promise.all(this.#started.map((feed) => feed.resume(socket)));
      const result = await then(socket);
      this.#socket?.close();
      this.#socket = socket;
      void socket.closed.then((reason) => this.#changes.run(() => this.#replace(socket, reason)));
      return result;
    }, options);
  }

  async #replace(socket: RpcSocket, reason: string): Promise<void> {
    if (socket !== this.#socket || this.#ending.signal.aborted) return;
    await this.dialer.reportFailure(socket.seat, reason);
    await this.#recover('failure');
  }

  async #recover(cause: 'session' | 'failure' | 'silence', avoided?: Seat): Promise<void> {
    const { clock, metrics } = this.#options;
    const waitMs = this.#movedMs + MIN_MOVE_INTERVAL_MS - clock.monotonicMs();
    if (waitMs > 0) await new Promise<void>((resolve) => clock.after(waitMs, resolve));
    try {
      await this.#move(async () => undefined, { keepsTrying: true, avoided });
      this.#movedMs = clock.monotonicMs();
      metrics.subscriptionMoves.inc({ cause });
    } catch (error) {
      this.#lose(toErrorRecord(error).message);
    }
  }

  #lose(message: string): void {
    for (const feed of this.#started) feed.lose(new CodedError('GATEWAY_EVENTS_LOST', message));
  }

  #mayLeaveBehind(): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs < this.#leftBehindMs + BEHIND_MOVE_INTERVAL_MS) return false;
    this.#leftBehindMs = nowMs;
    return true;
  }
}
