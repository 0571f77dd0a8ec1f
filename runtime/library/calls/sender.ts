import { AsyncLocalStorage } from 'node:async_hooks';
import { afterIo, sleep } from '../../clock.ts';
import { CodedError } from '../../errors.ts';
import { numbered } from '../../messaging/numbering.ts';
import type { Lane, Protocol } from '../../messaging/protocol.ts';
import { NO_KEY, OP } from '../../messaging/wire.ts';
import { RateLimiter } from '../../util/rate-limiter.ts';
import type { ActorHandle, AskOptions, EmitOptions, TellOptions } from '../define-actor.ts';
import { isTracingCalls, traceOneWay, traceRequest } from '../monitoring/channels.ts';
import { findMember, isClosing, isStopped, listenersOf, MAIN, type Member } from '../registry.ts';
import { packBody, packValue } from '../values/values.ts';
import { aborted, NOT_BEGUN, onAbort } from './abort.ts';
import { Call, type Caller } from './call.ts';
import type { Endpoint } from './endpoint.ts';
import { type Refusal, refused } from './failures.ts';
import { isInHandler } from './handlers.ts';
import { checkedSignal, checkedTimeout, hashKey, traceOf } from './options.ts';
import type { Outbox } from './outbox.ts';
import { Request } from './request.ts';
import { Tickets } from './tickets.ts';

const ROOM_TIMEOUT_MS = 600_000;
/** A loop that always finds room must still return to the event loop, or it would count as a stall. */
const YIELD_INTERVAL_MS = 50;

interface SenderOptions {
  /** The actors that it may call. The list may change. */
  readonly uses: readonly Protocol[];
  /** The actor in whose name it emits: itself, or its pool. */
  readonly emitter: Member;
}

/** Sends a program's messages from one thread. It checks what no compiler checks in a JavaScript program. */
export class Sender {
  /** False while the actor's `start` runs. Its peers are connected only afterwards. */
  isStarted = false;
  readonly #endpoint: Endpoint;
  readonly #options: SenderOptions;
  readonly #main: Member;
  readonly #tickets: Tickets;
  readonly #handles = new WeakMap<Member, ActorHandle<Protocol>>();
  readonly #warnings = new RateLimiter({ perSecond: 1 / 60, burst: 1 }, 1_024);
  /** The last caller that waits for room at each receiver. The key of events is the emitter itself. */
  readonly #lastWaiter = new WeakMap<Member, Promise<void>>();
  #yieldMs = 0;

  constructor(endpoint: Endpoint, options: SenderOptions) {
    this.#endpoint = endpoint;
    this.#options = options;
    this.#main = findMember(endpoint.registry, MAIN)!;
    this.#tickets = new Tickets(endpoint.own.tickets);
  }

  /** @throws ACTOR_UNKNOWN */
  peer<P extends Protocol>(protocol: P): ActorHandle<P> {
    const { uses } = this.#options;
    const { registry, host } = this.#endpoint;
    const member = uses.some(({ name }) => name === protocol?.name) && findMember(registry, protocol.name);
    if (member) return this.#handles.getOrInsertComputed(member, () => this.#handleOf(member)) as never;
    const names = uses.map(({ name }) => name).join(', ') || 'none';
    const advice = `Pass peer() a protocol that it supervises or lists in \`uses\` (${names}).`;
    throw new CodedError('ACTOR_UNKNOWN', `${host.name} has no such peer. ${advice}`);
  }

  /** If one listener refuses the event, the others still get it. @throws MAILBOX_FULL */
  emit(type: string, body: unknown, options?: EmitOptions): boolean {
    const { protocol } = this.#options.emitter;
    const index = numberOf(protocol, 'emit', type, body);
    const { lane } = protocol.emit[type]!;
    const listeners = this.#listeners().filter((outbox) => outbox.isSubscribed(index));
    const takers = listeners.filter((outbox) => this.#refusalOf(outbox, lane) === undefined);
    const members = takers.map(({ to }) => to);
    const packed = members.length === 1 ? packBody(body, type, members[0]!) : packValue(body, type, ...members);
    const refusers = listeners.filter(
      (outbox) => !takers.includes(outbox) || !outbox.send(new Call(OP.event, index, lane, packed, NOBODY)),
    );
    // One that has been stopped meanwhile is no listener.
    return !refusers.map((outbox) => isStopped(outbox.to) || this.#refuse(outbox, type, options)).includes(false);
  }

  roomForEvents(timeoutMs?: number): Promise<void> {
    return this.#waitForRoom(this.#options.emitter, () => this.#listeners(), timeoutMs);
  }

  #listeners(): Outbox[] {
    return listenersOf(this.#endpoint.registry, this.#options.emitter).map((to) => this.#endpoint.outboxTo(to));
  }

  #handleOf(to: Member): ActorHandle<Protocol> {
    const { host } = this.#endpoint;
    const peer = to.protocol.name;
    const [outbox, order] = [this.#endpoint.outboxTo(to), this.#endpoint.orderOf(peer)];
    const isRouted = to.isPool && this.#endpoint.localPools === undefined;
    const reporter: Caller = {
      resolve: () => undefined,
      reject: ({ code }) => host.reportLoss({ from: host.name, to: peer, count: 1, code }),
    };
    const isReady = (): boolean => this.#isReady(outbox);
    const tell = (type: string, body: unknown, options: TellOptions | undefined): boolean =>
      this.#tell(outbox, type, body, options, reporter);
    const ask = (type: string, body: unknown, options: AskOptions | undefined): Promise<never> => {
      const request = new Request(order, isRouted);
      try {
        this.#ask(outbox, type, body, options, request);
        return request.promise as Promise<never>;
      } catch (error) {
        // A loop that repeats the call must not keep the event loop from removing the cause.
        return new Promise((_, reject) => afterIo(() => reject(error)));
      }
    };
    return {
      tell: (type, body, options) =>
        isTracingCalls() ? traceOneWay(peer, type, tell.bind(null, type, body, options)) : tell(type, body, options),
      ask: (type, body, options) =>
        isTracingCalls() ? traceRequest(peer, type, ask.bind(null, type, body, options)) : ask(type, body, options),
      room: (timeoutMs) => this.#waitForRoom(to, () => [outbox], timeoutMs),
      get ready() {
        return isReady();
      },
    };
  }

  #tell(outbox: Outbox, type: string, body: unknown, options: TellOptions | undefined, reporter: Caller): boolean {
    const { to } = outbox;
    const index = numberOf(to.protocol, 'tell', type, body);
    const { lane } = to.protocol.tell[type]!;
    const key = to.isPool ? hashKey(options?.key) : NO_KEY;
    // A buffer that is transferred must stay with the caller of a refused message.
    if (this.#refusalOf(outbox, lane) !== undefined) return this.#refuse(outbox, type, options);
    const call = new Call(OP.tell, index, lane, packBody(body, type, to), reporter);
    call.trace = traceOf(options?.trace);
    if (key !== NO_KEY) call.routing = { ticket: 0, key, origin: '' };
    return outbox.send(call) || this.#refuse(outbox, type, options);
  }

  #ask(outbox: Outbox, type: string, body: unknown, options: AskOptions | undefined, request: Request): void {
    const { to } = outbox;
    const index = numberOf(to.protocol, 'ask', type, body);
    const { lane, timeoutMs: defaultMs } = to.protocol.ask[type]!;
    const timeoutMs = checkedTimeout(options?.timeoutMs ?? defaultMs);
    const signal = checkedSignal(options?.signal);
    const key = to.isPool ? hashKey(options?.key) : NO_KEY;
    // A pool on this thread has tickets of its own.
    const needsTicket = signal !== undefined && !(to.isPool && this.#endpoint.localPools);
    if (signal?.aborted) throw aborted(to.protocol.name, signal, NOT_BEGUN);
    if (!this.isStarted) throw refused('ACTOR_RESTARTED', to.protocol.name);
    if (this.#refusalOf(outbox, lane) || (needsTicket && this.#tickets.isExhausted)) throw this.#errorOf(outbox);
    const call = new Call(OP.ask, index, lane, packBody(body, type, to), request);
    const ticket = needsTicket ? this.#tickets.issue() : 0;
    call.trace = traceOf(options?.trace);
    call.timeoutMs = timeoutMs;
    call.deadlineMs = this.#endpoint.host.clock.monotonicMs() + timeoutMs;
    if (ticket !== 0 || key !== NO_KEY) call.routing = { ticket, key, origin: '' };
    if (signal !== undefined) {
      call.signal = signal;
      const unlisten = onAbort(signal, () => {
        call.reject(aborted(to.protocol.name, signal));
        outbox.withdraw(call);
      });
      request.onEnd = () => {
        unlisten();
        if (ticket !== 0) this.#tickets.release(ticket);
      };
    }
    if (!outbox.send(call)) call.reject(this.#errorOf(outbox));
  }

  #isReady(outbox: Outbox): boolean {
    return outbox.isReady && this.#closureOf(outbox) === undefined;
  }

  /** After `system.stop()`, the main thread sends only from the handlers that the stop waits for. */
  #closureOf(outbox: Outbox): Refusal | undefined {
    const isClosed = isClosing(this.#endpoint.own) && !isInHandler();
    return isClosed ? 'SUPERVISOR_STOPPED' : outbox.closure;
  }

  #refusalOf(outbox: Outbox, lane: Lane): Refusal | undefined {
    return this.#closureOf(outbox) ?? (outbox.hasRoom(lane) ? undefined : 'MAILBOX_FULL');
  }

  #errorOf(outbox: Outbox): CodedError {
    return refused(this.#closureOf(outbox) ?? 'MAILBOX_FULL', outbox.to.protocol.name, outbox.cause);
  }

  /**
   * An actor that is about to stop cannot know that its peer has gone first, so its timers must not crash it for that.
   * The loss is reported instead.
   * @throws unless the caller allows the message to be dropped
   */
  #refuse(outbox: Outbox, type: string, options: EmitOptions | undefined): false {
    const { host } = this.#endpoint;
    const error = this.#errorOf(outbox);
    const [{ code }, to] = [error, outbox.to.protocol.name];
    const isSystemStopping = code === 'ACTOR_DOWN' && isClosing(this.#main);
    if (options?.mayDrop) {
      if (this.#warnings.take(`${to} ${code}`, 1, host.clock.monotonicMs()))
        host.log.warn({ to, type, code }, `messages are being dropped: ${error.message}`);
    } else if (isSystemStopping || code === 'ACTOR_RESTARTED') {
      host.reportLoss({ from: host.name, to, count: 1, code: isSystemStopping ? 'SUPERVISOR_STOPPED' : code });
    } else {
      throw error;
    }
    return false;
  }

  /** Callers are served in turn, and each sends before the next one looks. Otherwise all would take the same room. */
  #waitForRoom(queue: Member, receivers: () => Outbox[], timeoutMs = ROOM_TIMEOUT_MS): Promise<void> {
    const { clock } = this.#endpoint.host;
    const limitMs = checkedTimeout(timeoutMs);
    const endMs = clock.monotonicMs() + limitMs;
    // The conditions are checked in whatever context a change happens, and depend on that of the caller.
    const inCaller = AsyncLocalStorage.snapshot();
    const blocker = (): Outbox | undefined => inCaller(() => receivers().find((one) => !this.#isReady(one)));
    const isDecided = (one = blocker()): boolean => !one || inCaller(() => this.#closureOf(one)) !== undefined;
    const previous = this.#lastWaiter.get(queue) ?? Promise.resolve();
    return new Promise((resolve, reject) => {
      const settle = (one = blocker()): void => {
        cancel();
        if (one === undefined) resolve();
        else if (one.isOpen || isDecided(one)) reject(this.#errorOf(one));
        else reject(interruptedWait(one));
      };
      // An earlier caller may wait for longer.
      const cancel = clock.after(limitMs, settle);
      const takeTurn = async (): Promise<void> => {
        if (clock.monotonicMs() >= this.#yieldMs) await this.#yield();
        while (!isDecided() && (await this.#endpoint.watchers.until(isDecided, endMs - clock.monotonicMs())));
        settle();
      };
      this.#lastWaiter.set(queue, previous.then(takeTurn));
    });
  }

  async #yield(): Promise<void> {
    const { clock } = this.#endpoint.host;
    await sleep(clock, 0);
    this.#yieldMs = clock.monotonicMs() + YIELD_INTERVAL_MS;
  }
}

/** An event goes through no pool, so only its outbox can lose it. */
const NOBODY: Caller = { resolve: () => undefined, reject: () => undefined };

function interruptedWait({ to, cause }: Outbox): CodedError {
  const peer = to.protocol.name;
  return new CodedError('ACTOR_RESTARTED', `${peer} did not come back in time.`, { peer }, cause && { cause });
}

/** @throws MESSAGE_UNKNOWN */
function numberOf(protocol: Protocol, kind: 'tell' | 'ask' | 'emit', type: string, body: unknown): number {
  const index = numbered(protocol[kind]).index.get(type);
  if (index === undefined) {
    const declared = Object.keys(protocol[kind]).join(', ') || 'none';
    throw new CodedError(
      'MESSAGE_UNKNOWN',
      `${protocol.name} has no ${kind}.${String(type)}. It declares: ${declared}.`,
    );
  }
  if (typeof body !== 'object' || body === null)
    throw new CodedError('MESSAGE_UNKNOWN', `The body of ${type} must be an object. Pass {} if it has no fields.`);
  return index;
}
