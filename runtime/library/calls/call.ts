/** A message from its acceptance until its end. Its sender keeps it, because it may have to be sent again. */
import { systemClock } from '../../clock.ts';
import type { CodedError } from '../../errors.ts';
import type { Outgoing, PendingAsk } from '../../messaging/link.ts';
import type { Lane } from '../../messaging/protocol.ts';
import { estimateSize, MovedBody, OP, type Op, type Routing } from '../../messaging/wire.ts';
import { isTransferred, type Packed } from '../values/values.ts';

export type Body = Packed | MovedBody;

/** One of these is called once for a request. A one-way message calls only `reject`, and only if a pool loses it. */
export interface Caller {
  resolve(reply: unknown): void;
  reject(error: CodedError): void;
}

/** The copy of a smaller body costs less than a call does, so its sender always keeps one. */
const MAX_KEPT_BYTES = 32 << 10;

export class Call implements Outgoing, PendingAsk {
  readonly op: Op;
  /** Its position among the protocol's messages of that kind. */
  readonly type: number;
  readonly lane: Lane;
  readonly weight: number;
  /** When the program made it, however long it is kept before it is sent. */
  sentUs = Math.round(systemClock.monotonicMs() * 1_000);
  trace = '';
  routing: Routing | undefined = undefined;
  signal: AbortSignal | undefined = undefined;
  /** If true, the signal of a call to a pool has no effect once the call has begun. */
  isSignalOnlySkip = false;
  /** The instance of a pool that must get it, if it is not free to choose. */
  boundTo: string | undefined = undefined;
  /** The instance to which a pool has last offered it, and the ticket of that offer. */
  offeredTo = '';
  offerTicket = 0;
  /** Both are infinite for a one-way message, and for a request that may wait without a limit. */
  timeoutMs = Infinity;
  deadlineMs = Infinity;
  /** Its key while it waits in an outbox. */
  id = 0;
  /** Undefined once it has ended. */
  caller: Caller | undefined;
  /** Undefined once it has ended, or its buffers have been moved to a receiver. */
  #body: Body | undefined;

  constructor(op: Op, type: number, lane: Lane, body: Body, caller: Caller) {
    this.op = op;
    this.type = type;
    this.lane = lane;
    this.weight = estimateSize(body);
    this.caller = caller;
    this.#body = body;
  }

  get isRequest(): boolean {
    return this.op === OP.ask;
  }

  get canBeSent(): boolean {
    return this.#body !== undefined;
  }

  /** True if sending it as it is would leave the sender without its buffers. */
  get hasBuffers(): boolean {
    return this.#body instanceof MovedBody;
  }

  /** True if the program has given up its buffers with `transfer`. */
  get isTransferred(): boolean {
    return this.#body instanceof MovedBody && isTransferred(this.#body);
  }

  /**
   * Returns the body for one attempt. Large buffers are moved only to a receiver that will begin at once, or if the
   * program has asked for it. Otherwise a copy is sent, so that another call's crash does not take them along.
   */
  lendBody(isReceiverIdle: boolean): Body {
    const body = this.#body!;
    if (!(body instanceof MovedBody)) return body;
    if (!isTransferred(body) && !(isReceiverIdle && this.weight > MAX_KEPT_BYTES))
      return new MovedBody(
        body.content,
        body.buffers.map((bytes) => new Uint8Array(bytes)),
      );
    this.#body = undefined;
    return body;
  }

  resolve(reply: unknown): void {
    this.end()?.resolve(reply);
  }

  reject(error: CodedError): void {
    this.end()?.reject(error);
  }

  /** Returns the caller, unless the call has ended before. */
  end(): Caller | undefined {
    const { caller } = this;
    this.caller = this.#body = undefined;
    return caller;
  }
}
