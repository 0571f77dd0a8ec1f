import { MessageSplitter } from '#actors/byron/peering/message-splitter.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import {
  decodeMessage,
  FOREVER,
  type Message,
  type MiniProtocol,
  ProtocolStateMachine,
  type Role,
} from '../../core/mini-protocol.ts';

/** One mini-protocol instance on a connection. It enforces agency and the protocol's limits. */
export class Channel<M extends Message> {
  readonly #protocol: MiniProtocol<M>;
  readonly #role: Role;
  readonly #clock: Clock;
  readonly #write: (bytes: Uint8Array) => Promise<void>;
  readonly #conversation: ProtocolStateMachine<M>;
  readonly #splitter = new MessageSplitter();
  #ended: Error | undefined;
  /** Wakes the pending receive. */
  #wake: () => void = () => undefined;

  constructor(protocol: MiniProtocol<M>, role: Role, clock: Clock, write: (bytes: Uint8Array) => Promise<void>) {
    this.#protocol = protocol;
    this.#role = role;
    this.#clock = clock;
    this.#write = write;
    this.#conversation = new ProtocolStateMachine(protocol, role);
  }

  /** Number of outstanding requests. */
  get unanswered(): number {
    return this.#conversation.unanswered;
  }

  get isOpen(): boolean {
    return this.#ended === undefined;
  }

  /** Resolves once the egress queue has room. A client may pipeline requests. */
  async send(message: M): Promise<void> {
    if (this.#ended) throw this.#ended;
    this.#conversation.sent(message.type);
    await this.#write(this.#protocol.encode(message));
  }

  /**
   * Receives the next message.
   * @param mostMs a timeout for states in which the protocol sets none
   * @throws PEER_PROTOCOL, BYRON_MALFORMED, PEER_TIMEOUT, or the reason why the connection closed
   */
  async receive(mostMs = FOREVER): Promise<M> {
    const awaited = this.#conversation.awaited;
    if (!awaited) throw new TypeError(`${this.#protocol.name}: the peer does not have agency`);
    const limitMs = Math.min(mostMs, awaited.timeoutMs);
    const deadlineMs = this.#clock.monotonicMs() + limitMs;
    for (;;) {
      if (this.#ended) throw this.#ended;
      const bytes = this.#splitter.next(awaited.maxBytes);
      if (bytes) {
        const message = decodeMessage(this.#protocol, bytes);
        this.#conversation.received(message.type);
        return message;
      }
      if (!(await this.#arrival(deadlineMs))) throw this.#late(limitMs);
    }
  }

  /** Waits, without a timeout, for the peer's first bytes. */
  async begun(): Promise<void> {
    while (this.#splitter.waitingBytes === 0) {
      if (this.#ended) throw this.#ended;
      await this.#arrival(FOREVER);
    }
  }

  /** @throws PEER_PROTOCOL */
  push(payload: Uint8Array): void {
    const { name, queueBytes } = this.#protocol;
    if (this.#role === 'client' && !this.#conversation.awaited) throw protocolViolation(`unsolicited ${name} data`);
    if (this.#splitter.waitingBytes + payload.length > queueBytes) {
      throw protocolViolation(`more than ${queueBytes} bytes of unread ${name} data`);
    }
    this.#splitter.push(payload);
    this.#wake();
  }

  end(error: Error): void {
    this.#ended ??= error;
    this.#wake();
  }

  /** Resolves to false on timeout. */
  #arrival(deadlineMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const settle = (arrived: boolean): void => {
        cancel();
        this.#wake = () => undefined;
        resolve(arrived);
      };
      const leftMs = deadlineMs - this.#clock.monotonicMs();
      const cancel = deadlineMs === FOREVER ? () => undefined : this.#clock.after(leftMs, () => settle(false));
      this.#wake = () => settle(true);
    });
  }

  #late(limitMs: number): CodedError {
    const { name } = this.#protocol;
    return new CodedError('PEER_TIMEOUT', `no ${name} message within ${Math.round(limitMs / 1_000)} s`);
  }
}
