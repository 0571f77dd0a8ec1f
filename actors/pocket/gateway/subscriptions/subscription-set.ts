import { CodedError, toErrorRecord } from '../../../../runtime/errors.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { gatewayError } from '../errors.ts';
import type { BackendDialer } from './backend-dialer.ts';
import { fetchHead } from './backfill.ts';
import type { SocketParts } from './parts.ts';
import { type RpcAnswer, RpcSocket } from './rpc-socket.ts';
import { Subscription } from './subscription.ts';

const ID_BYTES = 16;
/** How often a socket with log subscriptions is asked for its head. It is the only cost of an idle subscription. */
const CHECKPOINT_MS = 600_000;
/** A backend that drops every socket would otherwise be paid in a tight loop. */
const MIN_MOVE_INTERVAL_MS = 500;
/** A backend that is behind may be the only one with WebSockets, so leaving it is tried only this often. */
const BEHIND_MOVE_INTERVAL_MS = 60_000;

export interface SubscriptionListener {
  onEvent(id: string, event: unknown): void;
  /** No servicer could continue the subscriptions, so the client must learn that it is missing events. */
  onLost(error: unknown): void;
}

/** The subscriptions of one client. They share a backend socket, and move together when it ends or its servicer loses its seat. */
export class SubscriptionSet {
  readonly #parts: SocketParts;
  readonly #dialer: BackendDialer;
  readonly #listener: SubscriptionListener;
  /** By the id that the client knows. */
  readonly #subscriptions = new Map<string, Subscription>();
  #socket: RpcSocket | undefined;
  /** Changes run one at a time, in the order in which they were requested. */
  #changes: Promise<unknown> = Promise.resolve();
  #isChecking = false;
  #movedMs = Number.NEGATIVE_INFINITY;
  #leftBehindMs = Number.NEGATIVE_INFINITY;
  #checkpointMs: number;

  constructor(parts: SocketParts, dialer: BackendDialer, listener: SubscriptionListener) {
    this.#parts = parts;
    this.#dialer = dialer;
    this.#listener = listener;
    this.#checkpointMs = parts.clock.monotonicMs();
  }

  get size(): number {
    return this.#subscriptions.size;
  }

  /**
   * Returns the new id, or the backend's error.
   * @param announced resolves once the answer has been sent to the client
   * @throws GATEWAY_TOO_MANY_SUBSCRIPTIONS, and the errors of `dial`
   */
  subscribe(params: unknown, announced: Promise<void>): Promise<RpcAnswer> {
    return this.#change(async () => {
      const limit = this.#parts.settings.config.max_subscriptions;
      if (this.size >= limit) throw gatewayError('GATEWAY_TOO_MANY_SUBSCRIPTIONS', `The limit is ${limit}.`);
      const id = `0x${toHex(this.#parts.random.bytes(ID_BYTES))}`;
      const subscription = new Subscription(params, (event) => this.#listener.onEvent(id, event));
      const start = (socket: RpcSocket): Promise<RpcAnswer> => subscription.start(socket, announced);
      const answer = (this.#socket && (await start(this.#socket).catch(() => undefined))) ?? (await this.#move(start));
      if ('error' in answer) return answer;
      this.#subscriptions.set(id, subscription);
      return { result: id };
    });
  }

  /** Returns false if the id is unknown. */
  unsubscribe(id: string): Promise<boolean> {
    return this.#change(async () => {
      const key = id.toLowerCase();
      const subscription = this.#subscriptions.get(key);
      if (subscription === undefined) return false;
      this.#subscriptions.delete(key);
      if (this.#socket !== undefined && this.size > 0) subscription.stop(this.#socket);
      return true;
    });
  }

  /** Call this about once a second. */
  check(): void {
    const socket = this.#socket;
    if (socket === undefined || this.#isChecking) return;
    this.#isChecking = true;
    void this.#change(async () => {
      if (socket !== this.#socket) return;
      if (!(await this.#dialer.isSeated(socket.seat))) await this.#recover('session');
      else if (this.#dialer.isBehind(socket.seat)) await this.#leaveBehind();
      else await this.#checkpoint(socket);
    }).finally(() => {
      this.#isChecking = false;
    });
  }

  #change<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#changes.then(work).finally(() => {
      if (this.size > 0) return;
      this.#socket?.close();
      this.#socket = undefined;
    });
    this.#changes = result.catch(() => undefined);
    return result;
  }

  /** Opens a socket, resumes every subscription on it and runs `then`. Only after that is the previous socket closed. */
  #move<T>(then: (socket: RpcSocket) => Promise<T>): Promise<T> {
    const { clock } = this.#parts;
    return this.#dialer.dial(async (backend) => {
      const socket = new RpcSocket(backend, clock, this.#dialer.callTimeoutMs);
      await Promise.all([...this.#subscriptions.values()].map((subscription) => subscription.resume(socket)));
      const result = await then(socket);
      this.#socket?.close();
      this.#socket = socket;
      this.#checkpointMs = clock.monotonicMs();
      void socket.closed.then((reason) => this.#change(() => this.#replace(socket, reason)));
      return result;
    }, this.size > 0);
  }

  async #replace(socket: RpcSocket, reason: string): Promise<void> {
    if (socket !== this.#socket) return;
    await this.#dialer.reportFailure(socket.seat, reason);
    await this.#recover('failure');
  }

  async #recover(cause: 'session' | 'failure'): Promise<void> {
    const { clock, metrics } = this.#parts;
    const waitMs = this.#movedMs + MIN_MOVE_INTERVAL_MS - clock.monotonicMs();
    if (waitMs > 0) await new Promise<void>((resolve) => clock.after(waitMs, resolve));
    try {
      await this.#move(async () => undefined);
      this.#movedMs = clock.monotonicMs();
      metrics.subscriptionMoves.inc({ cause });
    } catch (error) {
      this.#subscriptions.clear();
      this.#listener.onLost(new CodedError('GATEWAY_EVENTS_LOST', toErrorRecord(error).message));
    }
  }

  /** A backend that has stopped following its chain keeps its socket open, and sends nothing. */
  async #leaveBehind(): Promise<void> {
    const nowMs = this.#parts.clock.monotonicMs();
    if (nowMs < this.#leftBehindMs + BEHIND_MOVE_INTERVAL_MS) return;
    this.#leftBehindMs = nowMs;
    await this.#recover('failure');
  }

  async #checkpoint(socket: RpcSocket): Promise<void> {
    const nowMs = this.#parts.clock.monotonicMs();
    if (nowMs < this.#checkpointMs + CHECKPOINT_MS) return;
    this.#checkpointMs = nowMs;
    const forLogs = [...this.#subscriptions.values()].filter(({ isForLogs }) => isForLogs);
    if (forLogs.length === 0) return;
    try {
      const head = await fetchHead(socket);
      for (const subscription of forLogs) subscription.checkpoint(head);
    } catch {
      socket.close();
    }
  }
}
