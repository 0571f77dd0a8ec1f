import type { Socket } from 'node:net';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import { answerConnectRequest, CONNECT_REQUEST, readConnectReply } from '../core/handshake.ts';
import { type Codec, decode } from '../core/messages.ts';
import { type ConversationState, Multiplexer, type MultiplexerOptions } from '../core/multiplexer.ts';
import type { ConversationKind } from '../core/peer-data.ts';

/** cardano-sl's time limits for a connection attempt and for a response. */
const HANDSHAKE_MS = 15_000;
const RESPONSE_MS = 30_000;
/** Time for the peer to read a response of a few megabytes. */
const DRAIN_MS = 60_000;
/** The socket is paused while more than this is received and not read. */
const QUEUED_BYTES_MAX = 2_000_000;
/** Output that the operating system has not taken. Only a peer that keeps asking and never reads causes this much. */
const UNSENT_WRITES_MAX = 1_024;
const UNSENT_BYTES_MAX = 8_000_000;

export interface ConnectionOptions extends MultiplexerOptions {
  readonly isOutbound: boolean;
  readonly clock: Clock;
  /** The connection is closed after one to two such periods in which nothing was received or delivered. */
  readonly idleMs: number;
  onEstablished(): void;
  /** The peer opened a conversation, which the callee must close. */
  onConversation(conversation: Conversation, kind: ConversationKind): void;
  onBytes(direction: 'in' | 'out', count: number): void;
}

/** An exchange of messages with the peer. After the connection has closed, waiting methods throw the reason. */
export interface Conversation {
  /** True if `receive` has a message without waiting. */
  readonly hasMessage: boolean;
  /** True once the peer has closed its side. Its earlier messages can still be received. */
  readonly isEnded: boolean;
  send<T>(codec: Pick<Codec<T>, 'encode'>, message: T): void;
  /** The next message, or `undefined` at the end of the conversation. @throws PEER_TIMEOUT, PEER_PROTOCOL */
  receive<T>(codec: Omit<Codec<T>, 'encode'>, timeoutMs?: number): Promise<T | undefined>;
  close(): void;
}

/** A socket with the legacy transport: the handshake, then conversations, with time limits and backpressure. */
export class Connection {
  readonly #closure = Promise.withResolvers<Error>();
  /** Resolves with the reason. */
  readonly closed = this.#closure.promise;
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  readonly #multiplexer: Multiplexer;
  /** Each checks whether its wait is over. */
  readonly #waiters = new Set<() => void>();
  /** The bytes received so far, until the handshake is complete. */
  #handshake: Uint8Array | undefined = new Uint8Array();
  #reason: Error | undefined;
  #cancelTimer: () => void;
  #isActive = true;
  #isFlushDue = false;
  #unsentWrites = 0;
  readonly #largeResponses = new SerialQueue();
  readonly #requests = new SerialQueue();

  constructor(socket: Socket, options: ConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.#multiplexer = new Multiplexer(options);
    this.#cancelTimer = options.clock.after(HANDSHAKE_MS, () => this.close(timeout('complete the handshake')));
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('drain', () => this.#wake());
    socket.on('error', (error) =>
      this.close(new CodedError('PEER_CLOSED', error.message || toErrorRecord(error).code)),
    );
    socket.on('close', () => this.close(new CodedError('PEER_CLOSED', 'the peer closed the connection')));
    if (options.isOutbound) this.#write(CONNECT_REQUEST);
  }

  /**
   * Opens a conversation, runs it and closes it. Returns `undefined` if the peer does not support this kind.
   * @throws PEER_TIMEOUT, or the reason why the connection closed
   */
  async converse<T>(kind: ConversationKind, run: (conversation: Conversation) => Promise<T>): Promise<T | undefined> {
    const isSupported = (): boolean => this.#multiplexer.answered?.has(kind) ?? true;
    if (this.#reason !== undefined) throw this.#reason;
    if (!isSupported()) return undefined;
    const state = this.#multiplexer.open(kind);
    const conversation = this.#conversation(state);
    this.#scheduleFlush();
    try {
      if (!(await this.#until(() => state.remote !== 'awaited', RESPONSE_MS))) throw timeout('accept a conversation');
      if (!isSupported()) return undefined;
      this.#multiplexer.begin(state, kind);
      this.#scheduleFlush();
      return await run(conversation);
    } finally {
      conversation.close();
    }
  }

  /**
   * Runs a task that loads and sends a large response, after the peer has read the previous one. However many
   * conversations a peer opens, only one such response is in memory.
   * @throws PEER_TIMEOUT, or the reason why the connection closed
   */
  whenWritable<T>(respond: () => Promise<T>): Promise<T> {
    return this.#largeResponses.run(async () => {
      this.#flush();
      if (!(await this.#until(() => !this.#socket.writableNeedDrain, DRAIN_MS))) this.close(timeout('read a response'));
      if (this.#reason !== undefined) throw this.#reason;
      return respond();
    });
  }

  /**
   * Runs a request to another actor after this connection's earlier ones, so that a peer with many conversations delays
   * other peers no more than a peer with one.
   * @throws the reason why the connection closed
   */
  inTurn<T>(request: () => Promise<T>): Promise<T> {
    return this.#requests.run(() => (this.#reason === undefined ? request() : Promise.reject(this.#reason)));
  }

  /** @throws the reason why the connection closed */
  async sleep(delayMs: number): Promise<void> {
    await this.#until(() => false, delayMs);
  }

  close(reason: Error): void {
    if (this.#reason !== undefined) return;
    this.#reason = reason;
    this.#cancelTimer();
    this.#socket.destroy();
    this.#wake();
    this.#closure.resolve(reason);
  }

  #conversation(state: ConversationState): Conversation {
    const multiplexer = this.#multiplexer;
    return {
      get hasMessage() {
        return state.messages.length > 0;
      },
      get isEnded() {
        return state.remote === 'closed';
      },
      send: (codec, message) => {
        multiplexer.send(state, codec.encode(message));
        this.#scheduleFlush();
      },
      receive: async (codec, timeoutMs = RESPONSE_MS) => {
        if (!(await this.#until(() => state.messages.length > 0 || state.remote === 'closed', timeoutMs)))
          throw timeout(`send a ${codec.name} message`);
        const bytes = multiplexer.next(state);
        this.#throttle();
        return bytes && decode(codec, bytes);
      },
      close: () => {
        multiplexer.close(state);
        this.#throttle();
        this.#scheduleFlush();
      },
    };
  }

  #receive(chunk: Uint8Array): void {
    this.#isActive = true;
    this.#options.onBytes('in', chunk.length);
    try {
      const frames = this.#handshake === undefined ? chunk : this.#shakeHands(Buffer.concat([this.#handshake, chunk]));
      if (frames === undefined) return;
      for (const state of this.#multiplexer.push(frames))
        this.#options.onConversation(this.#conversation(state), state.kind as ConversationKind);
      this.#flush();
      if (this.#multiplexer.isFinished) throw new CodedError('PEER_CLOSED', 'the peer ended the connection');
      this.#throttle();
      this.#wake();
    } catch (error) {
      this.close(error as Error);
    }
  }

  /** Returns the bytes after the handshake, once it is complete. @throws PEER_REFUSED */
  #shakeHands(received: Uint8Array): Uint8Array | undefined {
    this.#handshake = received;
    const source = this.#socket.remoteAddress ?? '';
    const result = this.#options.isOutbound ? readConnectReply(received) : answerConnectRequest(received, source);
    if (result === undefined) return undefined;
    this.#write(result.reply);
    if ('refusal' in result) throw result.refusal;
    this.#handshake = undefined;
    this.#cancelTimer();
    this.#closeIfIdle();
    this.#options.onEstablished();
    return result.rest;
  }

  #closeIfIdle(): void {
    if (this.#isActive) this.#cancelTimer = this.#options.clock.after(this.#options.idleMs, () => this.#closeIfIdle());
    else this.close(timeout('send anything'));
    this.#isActive = false;
  }

  #throttle(): void {
    if (this.#multiplexer.queuedBytes > QUEUED_BYTES_MAX) this.#socket.pause();
    else this.#socket.resume();
  }

  /** The messages of one task go out in one write. */
  #scheduleFlush(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    queueMicrotask(() => this.#flush());
  }

  #flush(): void {
    this.#isFlushDue = false;
    this.#write(this.#multiplexer.takeOutput());
  }

  #write(bytes: Uint8Array): void {
    if (bytes.length === 0 || this.#reason !== undefined) return;
    this.#options.onBytes('out', bytes.length);
    this.#socket.write(bytes, () => {
      this.#unsentWrites--;
      // A peer that reads a long response has no reason to send.
      if (bytes.length > this.#socket.writableHighWaterMark) this.#isActive = true;
    });
    if (++this.#unsentWrites > UNSENT_WRITES_MAX || this.#socket.writableLength > UNSENT_BYTES_MAX)
      this.close(timeout('read its responses'));
  }

  /** Waits until a condition holds (true) or the time is up (false). @throws the reason why the connection closed */
  async #until(isDone: () => boolean, timeoutMs: number): Promise<boolean> {
    const isOver = (): boolean => this.#reason !== undefined || isDone();
    if (!isOver())
      await new Promise<void>((resolve) => {
        const finish = (): void => {
          cancel?.();
          this.#waiters.delete(check);
          resolve();
        };
        const check = (): void => (isOver() ? finish() : undefined);
        const cancel = Number.isFinite(timeoutMs) ? this.#options.clock.after(timeoutMs, finish) : undefined;
        this.#waiters.add(check);
      });
    if (this.#reason !== undefined) throw this.#reason;
    return isDone();
  }

  #wake(): void {
    for (const check of this.#waiters) check();
  }
}

function timeout(action: string): CodedError {
  return new CodedError('PEER_TIMEOUT', `the peer did not ${action} in time`);
}

/** A peer that leaves one conversation unanswered loses only that conversation, unless this node needs its blocks. */
export function ignoreTimeout(error: unknown): void {
  if (!hasCode(error, 'PEER_TIMEOUT')) throw error;
}
