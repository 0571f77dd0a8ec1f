import type { Socket } from 'node:net';
import type { EventName } from '#api/routes/events.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { hasChainEvents, type Subscription } from '../../core/live/subscription.ts';
import { RPC_ERRORS } from '../../errors.ts';
import type { Feed } from './feed.ts';
import { encodeEvent, type Transport } from './frames.ts';

/** A client with unread data for this long is disconnected. */
const READ_TIMEOUT_MS = 10_000;
/** Time for a disconnected client to read the `end` event. */
const CLOSE_TIMEOUT_MS = 10_000;

/** The connection to one client. */
export interface Connection {
  readonly transport: Transport;
  readonly socket: Socket;
  write(bytes: Buffer): void;
  /** Sends a heartbeat, which also keeps proxies from timing out. False if the previous one was not acknowledged. */
  beat(): boolean;
  /** Closes gracefully after the pending data. */
  close(code: string): void;
}

interface SubscriberOptions {
  readonly subscription: Subscription;
  readonly connection: Connection;
  readonly feed: Feed;
  readonly clock: Clock;
  /** Maximum unsent bytes. */
  readonly maxWaitingBytes: number;
  /** The first height to send. */
  readonly next: bigint;
  /** Called once, with the code of the reason why the subscription ended. */
  readonly onEnd: (code: string) => void;
}

/**
 * One client. A height is loaded only after the previous one is flushed, so a slow client uses no extra memory.
 * Transient events are sent immediately, and a client that does not read them in time is disconnected.
 */
export class Subscriber {
  readonly subscription: Subscription;
  readonly transport: Transport;
  readonly #options: SubscriberOptions;
  readonly #isOfChain: boolean;
  #next: bigint;
  #tip = -1n;
  /** True while the client is catching up on past heights. */
  #isBehind = true;
  #isSending = false;
  #isEnded = false;
  /** When the client last had no unread data. */
  #readMs: number;

  constructor(options: SubscriberOptions) {
    this.subscription = options.subscription;
    this.transport = options.connection.transport;
    this.#options = options;
    this.#isOfChain = hasChainEvents(options.subscription);
    this.#next = options.next;
    this.#readMs = options.clock.monotonicMs();
    options.connection.socket.once('close', () => this.#markEnded('CLIENT_GONE'));
  }

  get waitingBytes(): number {
    return this.#options.connection.socket.writableLength;
  }

  wants(event: EventName): boolean {
    return this.subscription.events.has(event);
  }

  /** Sends every height up to this one that the client has not received. */
  onCommit(tip: bigint): void {
    this.#tip = tip;
    if (this.#isOfChain && !this.#isSending) void this.#catchUp();
  }

  /** Sends a transient event. */
  send(bytes: Buffer): void {
    if (this.#isEnded) return;
    const waiting = this.waitingBytes;
    if (waiting > 0 && waiting + bytes.length > this.#options.maxWaitingBytes) this.#endAsTooSlow();
    else this.#options.connection.write(bytes);
  }

  /** Disconnects the client if it has stopped reading. @param isBeat true if a heartbeat is due */
  checkLiveness(isBeat: boolean): void {
    const { clock, connection } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.waitingBytes === 0) this.#readMs = nowMs;
    if (nowMs - this.#readMs > READ_TIMEOUT_MS || (isBeat && !connection.beat())) this.#endAsTooSlow();
  }

  /** Sends the `end` event and closes. @param timeoutMs time for the client to read it */
  end({ code, message }: CodedError, timeoutMs = CLOSE_TIMEOUT_MS): void {
    if (this.#isEnded) return;
    const { clock, connection } = this.#options;
    const from = this.#isOfChain ? this.#next : null;
    connection.write(encodeEvent(connection.transport, { event: 'end', code, message, from }));
    connection.close(code);
    const cancel = clock.after(timeoutMs, () => connection.socket.destroy());
    connection.socket.once('close', cancel);
    this.#markEnded(code);
  }

  #markEnded(code: string): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#options.onEnd(code);
  }

  #endAsTooSlow(): void {
    this.end(new CodedError('SUBSCRIBER_TOO_SLOW', RPC_ERRORS.SUBSCRIBER_TOO_SLOW));
  }

  async #catchUp(): Promise<void> {
    this.#isSending = true;
    try {
      for (; !this.#isEnded && this.#next <= this.#tip; this.#next++) await this.#sendHeight();
      this.#isBehind = false;
    } catch (error) {
      if (hasCode(error, 'BLOCK_NOT_FOUND') || hasCode(error, 'HEIGHT_PRUNED')) this.end(error as CodedError);
      // Other errors are transient. The next block or tick retries.
    } finally {
      this.#isSending = false;
    }
  }

  /** Loads everything before the first write, so a retry never sends an event twice. */
  async #sendHeight(): Promise<void> {
    const { clock, feed, connection } = this.#options;
    const events = await feed.at(this.#next, this.#tip);
    for (const piece of await events.pieces(this.subscription, connection.transport)) {
      if (this.#isEnded) return;
      connection.write(piece);
      if (connection.socket.writableNeedDrain) await drained(connection.socket);
      // A client that is catching up always has unread data. It only has to make progress.
      if (this.#isBehind) this.#readMs = clock.monotonicMs();
    }
  }
}

/** Resolves when the socket has drained or closed. */
function drained(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      socket.off('drain', done);
      socket.off('close', done);
      resolve();
    };
    socket.on('drain', done);
    socket.on('close', done);
  });
}
