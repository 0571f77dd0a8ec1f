import type { Loss } from '../../actor/layer.ts';
import type { Clock } from '../../clock.ts';
import type { CodedError } from '../../errors.ts';
import { Deadlines } from '../../messaging/deadlines.ts';
import { type Link, WINDOW } from '../../messaging/link.ts';
import type { Lane } from '../../messaging/protocol.ts';
import { countBacklog, isStopped, type Member } from '../registry.ts';
import { ring } from './bell.ts';
import type { Call } from './call.ts';
import { interrupted, type Refusal, refused, stoppedCode, timedOutWaiting } from './failures.ts';
import type { Route } from './route.ts';
import { KIND } from './tally.ts';

/** The limits of one sender's unfinished calls in a lane. Bytes are limited as a multiple of the lane's window. */
const MAX_CALLS = 65_536;
const MAX_WINDOWS = 5;
/** For the calls that a pool gets from its own thread, in all lanes. */
export const MAX_POOL_BYTES = 256 << 20;

interface OutboxOptions {
  readonly from: Member;
  readonly to: Member;
  readonly clock: Clock;
  /** Present if the receiver is a pool on this thread. */
  readonly maxPending: number | undefined;
  onLoss(loss: Loss): void;
  /** A call has left the backlog unsent. */
  onChange(): void;
}

/**
 * One sender's calls to one receiver, across that one's incarnations. While the receiver is down or stopping, they wait in
 * a backlog. Those that it had not begun return there when it ends. Invariant: no call begins twice.
 */
export class Outbox {
  readonly to: Member;
  route: Route | undefined;
  /** The receiver's last crash, or why it has ended. */
  cause: Error | undefined;
  /** True if the receiver cannot come back before this sender has stopped. */
  isBlocked = false;
  readonly #options: OutboxOptions;
  readonly #backlog: Deadlines<Call>;
  /** That of the latest incarnation, even if it has ended. */
  #link: Link | undefined;
  #backlogBytes = 0;
  #requests = 0;
  #lastId = 0;

  constructor(options: OutboxOptions) {
    this.to = options.to;
    this.#options = options;
    this.#backlog = new Deadlines(options.clock, (call) => {
      call.reject(timedOutWaiting(this.to.protocol.name, call.timeoutMs, this.cause));
      this.#count(call, -1);
      options.onChange();
    });
  }

  get isOpen(): boolean {
    return this.route?.connection.isOpen ?? false;
  }

  /** False while the receiver is down, or a sender should wait for room. */
  get isReady(): boolean {
    return this.isOpen && this.route!.isReady && !isStopped(this.to);
  }

  get backlog(): { messages: number; bytes: number } {
    return { messages: this.#backlog.size, bytes: this.#backlogBytes };
  }

  /** True if a request is in the backlog. */
  get isWaiting(): boolean {
    return this.#requests > 0;
  }

  /** Why no call can be sent or kept, if none can. */
  get closure(): Refusal | undefined {
    if (isStopped(this.to)) return stoppedCode(this.#options.from);
    return this.isBlocked && !this.isOpen ? 'ACTOR_RESTARTED' : undefined;
  }

  /** An actor that is restarting will handle the same events as before. */
  isSubscribed(event: number): boolean {
    return this.#link?.isSubscribed(event) ?? true;
  }

  hasRoom(lane: Lane): boolean {
    if (this.#isBelowLimit(lane)) return true;
    // A sender that never returns to its event loop has not read what the receiver has finished.
    this.route?.connection.link.receiveNow();
    return this.#isBelowLimit(lane);
  }

  /** Returns false if the receiver was stopped just now. */
  send(call: Call): boolean {
    if (this.route?.post(call, true)) return true;
    if (this.closure !== undefined) return false;
    this.#keep(call);
    return true;
  }

  /** Removes a call that has ended from the backlog, if it is there. */
  withdraw(call: Call): void {
    if (this.#backlog.take(call.id) === undefined) return;
    this.#count(call, -1);
    this.#options.onChange();
  }

  connect(route: Route): void {
    this.route = route;
    this.#link = route.connection.link;
    this.cause = undefined;
    this.isBlocked = false;
    // The supervisor must find each call in the tally before it leaves the backlog.
    for (const call of this.#backlog.takeAll()) {
      if (!route.post(call, false)) this.#keep(call);
      this.#count(call, -1);
    }
  }

  /** Takes back the calls that an incarnation had not begun, and returns them. @param crash absent if it was stopped */
  disconnect(crash: Error | undefined, code: string): Call[] {
    const { route } = this;
    if (route === undefined) return [];
    this.route = undefined;
    this.cause ??= crash;
    const recalled = route.recall();
    const later = this.#backlog.takeAll();
    const moved = recalled.filter(({ caller, canBeSent }) => caller !== undefined && !canBeSent);
    for (const call of [...recalled, ...later]) if (call.canBeSent) this.#keep(call);
    for (const call of later) this.#count(call, -1);
    this.#fail(moved, code, () => interrupted('ACTOR_RESTARTED', this.to.protocol.name, false, crash));
    return recalled;
  }

  /** For a sender that ends. Its requests never settle, because nothing would handle their errors. */
  abandon(): void {
    const calls = this.#backlog.takeAll();
    this.isBlocked = true;
    for (const call of calls) call.end();
    this.#fail(calls, 'ACTOR_RESTARTED', () => refused('ACTOR_RESTARTED', this.to.protocol.name));
    for (const call of calls) this.#count(call, -1);
  }

  /** Fails the backlog if it can no longer be sent. */
  review(): void {
    const code = this.closure;
    if (code === undefined || this.#backlog.size === 0) return;
    const calls = this.#backlog.takeAll();
    this.#fail(calls, code, () => refused(code, this.to.protocol.name, this.cause));
    for (const call of calls) this.#count(call, -1);
  }

  #isBelowLimit(lane: Lane): boolean {
    const { maxPending } = this.#options;
    const load = this.route?.loadOf(lane);
    const maxBytes = maxPending === undefined ? MAX_WINDOWS * WINDOW[lane].bytes : MAX_POOL_BYTES;
    const isBelowCalls = (load?.messages ?? 0) + this.#backlog.size < (maxPending ?? MAX_CALLS);
    return isBelowCalls && (load?.bytes ?? 0) + this.#backlogBytes < maxBytes;
  }

  #keep(call: Call): void {
    call.id = ++this.#lastId;
    this.#backlog.add(call.id, call);
    this.#count(call, 1);
  }

  #count(call: Call, change: 1 | -1): void {
    this.#backlogBytes += change * call.weight;
    const { isRequest } = call;
    if (isRequest) this.#requests += change;
    countBacklog(this.#options.from, this.to, isRequest ? KIND.request : KIND.oneWay, change);
    if (change < 0) ring(this.to.bell);
  }

  #fail(calls: readonly Call[], code: string, createError: () => CodedError): void {
    const requests = calls.filter(({ isRequest }) => isRequest);
    for (const call of requests) call.reject(createError());
    const count = calls.length - requests.length;
    const { from, onLoss } = this.#options;
    if (count > 0) onLoss({ from: from.protocol.name, to: this.to.protocol.name, count, code });
  }
}
