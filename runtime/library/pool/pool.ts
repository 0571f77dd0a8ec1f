/** The calls of a pool, from their acceptance to their end. It runs on the supervisor's thread. */
import type { CodedError } from '../../errors.ts';
import { Deadlines } from '../../messaging/deadlines.ts';
import { timedOut } from '../../messaging/link.ts';
import { LANES, type Lane } from '../../messaging/protocol.ts';
import { NO_KEY } from '../../messaging/wire.ts';
import { aborted, NOT_BEGUN, onAbort } from '../calls/abort.ts';
import type { Call } from '../calls/call.ts';
import type { Connection } from '../calls/connection.ts';
import type { Endpoint } from '../calls/endpoint.ts';
import { interrupted } from '../calls/failures.ts';
import { KIND } from '../calls/tally.ts';
import { Tickets } from '../calls/tickets.ts';
import { isStopped, type Member } from '../registry.ts';
import { type Instance, type Job, JobQueue, type Offer } from './job-queue.ts';

/** A larger job is not offered ahead, because it is copied for each offer. */
const MAX_AHEAD_BYTES = 64 << 10;

interface PoolJob extends Job<PoolJob> {
  readonly call: Call;
  /** The actor that sent it, or empty for the main thread. */
  readonly origin: string;
  readonly deadlineMs: number;
  unlisten: (() => void) | undefined;
}

export class Pool {
  /** Called when a call has ended. */
  onEnd = (_origin: string): void => undefined;
  /** The calls that were accepted and have not ended. */
  readonly load = { messages: 0, bytes: 0 };
  /** That of the pool's router. */
  readonly #endpoint: Endpoint;
  readonly #name: string;
  readonly #tickets: Tickets;
  readonly #pending: Deadlines<PoolJob>;
  /** Only the lanes that the protocol uses. */
  readonly #queues = new Map<Lane, JobQueue<PoolJob>>();
  readonly #views = new WeakMap<Member, Record<Lane, Instance<PoolJob>>>();
  #instances: readonly Member[] = [];
  #lastId = 0;
  #timerMs = Infinity;
  #cancelTimer = (): void => undefined;
  #isDispatchDue = false;

  constructor(endpoint: Endpoint) {
    const { protocol, tickets } = endpoint.own;
    this.#endpoint = endpoint;
    this.#name = protocol.name;
    this.#tickets = new Tickets(tickets);
    this.#pending = new Deadlines(endpoint.host.clock, (job) =>
      this.#end(job, timedOut(this.#name, job.call.timeoutMs)),
    );
    for (const { lane } of [...Object.values(protocol.tell), ...Object.values(protocol.ask)])
      this.#queues.set(lane, new JobQueue(this.#tickets));
    endpoint.watchers.add(() => this.#dispatchSoon());
  }

  setInstances(instances: readonly Member[]): void {
    const views = instances.map((one) => this.#views.getOrInsertComputed(one, () => this.#viewsOf(one)));
    this.#instances = instances;
    for (const [lane, queue] of this.#queues) queue.setInstances(views.map((view) => view[lane]));
    this.#dispatchSoon();
  }

  /** Before a resize: gives the instances beyond this number only the calls that are bound to them. */
  shareAmong(count: number): void {
    for (const queue of this.#queues.values()) queue.sharedAmong = count;
    this.#dispatchSoon();
  }

  /** Its sender has checked the limits. An instance that is free gets it now, because the caller may go on computing. */
  submit(call: Call, origin: string): void {
    const { signal, weight, deadlineMs, boundTo } = call;
    const job: PoolJob = {
      id: ++this.#lastId,
      key: call.routing?.key ?? NO_KEY,
      position: boundTo === undefined ? undefined : this.#instances.findIndex((one) => one.protocol.name === boundTo),
      // Another thread's cancellation arrives only when its signal is read.
      mayGoAhead: weight <= MAX_AHEAD_BYTES && !call.isTransferred && (origin === '' || signal === undefined),
      isPinned: false,
      moves: 0,
      offer: undefined,
      list: undefined,
      previous: undefined,
      next: undefined,
      call,
      origin,
      deadlineMs,
      unlisten: undefined,
    };
    if (signal) job.unlisten = onAbort(signal, () => this.#abort(job, signal));
    this.#pending.add(job.id, job);
    this.load.messages++;
    this.load.bytes += weight;
    this.#queues.get(call.lane)!.add(job);
    this.#dispatch();
    if (job.list === undefined || this.#pending.size > 2 * this.#instances.length) return;
    // An instance may have become free while this thread was computing.
    for (const instance of this.#instances) this.#connectionTo(instance)?.link.receiveNow();
    this.#dispatch();
  }

  /** For a pool without instances. Fails the calls of other actors, which cannot send them again. */
  failForwarded(): void {
    for (const job of this.#takeWaiting()) {
      if (job.origin === '') this.#queues.get(job.call.lane)!.add(job);
      else this.#fail(job, this.#interrupted(false, undefined));
    }
  }

  /** For a pool that will not run them, because an instance has ended permanently. */
  failWaiting(): void {
    for (const job of this.#takeWaiting()) this.#fail(job, this.#interrupted(false, undefined));
  }

  /** For a pool that has stopped. Returns the calls of the main thread, none of which has begun. */
  recall(): Call[] {
    const waiting = this.#takeWaiting();
    for (const job of waiting) this.#pending.take(job.id)?.unlisten?.();
    for (const job of this.#pending.takeAll()) this.#end(job, this.#interrupted(true, undefined));
    return waiting.map(({ call }) => call);
  }

  #abort(job: PoolJob, signal: AbortSignal): void {
    const { isSignalOnlySkip, lane } = job.call;
    if (this.#queues.get(lane)!.takeBack(job)) this.#fail(job, aborted(this.#name, signal, NOT_BEGUN));
    else if (!isSignalOnlySkip) this.#fail(job, aborted(this.#name, signal));
  }

  #takeWaiting(): PoolJob[] {
    return [...this.#queues.values()].flatMap((queue) => queue.takeWaiting());
  }

  /** One dispatch then serves all answers of this task. */
  #dispatchSoon(): void {
    if (this.#isDispatchDue || this.#pending.size === 0) return;
    this.#isDispatchDue = true;
    void Promise.resolve().then(() => {
      this.#isDispatchDue = false;
      this.#dispatch();
    });
  }

  #dispatch(): void {
    const nowMs = this.#endpoint.host.clock.monotonicMs();
    let dueMs = Infinity;
    for (const queue of this.#queues.values()) dueMs = Math.min(dueMs, queue.dispatch(nowMs));
    if (dueMs < this.#timerMs) this.#setTimer(dueMs, nowMs);
  }

  #setTimer(dueMs: number, nowMs: number): void {
    this.#cancelTimer();
    this.#timerMs = dueMs;
    this.#cancelTimer = this.#endpoint.host.clock.after(Math.ceil(dueMs - nowMs), () => {
      this.#timerMs = Infinity;
      this.#dispatch();
    });
  }

  #connectionTo({ protocol }: Member): Connection | undefined {
    return this.#endpoint.connectionTo(protocol.name);
  }

  #viewsOf(instance: Member): Record<Lane, Instance<PoolJob>> {
    const work = { load: 0 };
    const viewOf = (at: number): Instance<PoolJob> => ({
      work,
      capacity: () => (this.#connectionTo(instance)?.isOpen ? instance.parallel[at]! : 0),
      send: (job, offer) => this.#send(this.#connectionTo(instance)!, job, offer),
    });
    return Object.fromEntries(LANES.map((lane, at) => [lane, viewOf(at)])) as Record<Lane, Instance<PoolJob>>;
  }

  #send(connection: Connection, job: PoolJob, offer: Offer<PoolJob>): boolean {
    const { call, origin } = job;
    const { op, type, lane, trace, sentUs, deadlineMs, weight, signal, routing: given } = call;
    if (signal?.aborted) this.#fail(job, aborted(this.#name, signal, NOT_BEGUN));
    const isIdle = call.hasBuffers && connection.sent.hasFinished();
    if (!call.canBeSent || !connection.accept(KIND.request)) return false;
    const body = call.lendBody(isIdle);
    const routing = { ticket: offer.ticket, key: job.key, origin, turn: given?.turn, detail: given?.detail };
    call.offeredTo = connection.member.protocol.name;
    call.offerTicket = offer.ticket;
    job.isPinned = !call.canBeSent;
    // The link keeps no time, because an instance is busy until it answers, even if the caller has given up.
    connection.post({ op, type, lane, trace, sentUs, deadlineMs, weight, routing }, body, {
      timeoutMs: Infinity,
      deadlineMs: Infinity,
      resolve: (reply) => this.#answered(lane, offer, undefined, reply),
      reject: (error: CodedError) =>
        connection.link.isClosed ? this.#lost(lane, offer, error.cause as Error) : this.#answered(lane, offer, error),
    });
    return true;
  }

  #answered(lane: Lane, offer: Offer<PoolJob>, error: CodedError | undefined, reply?: unknown): void {
    const job = this.#queues.get(lane)!.answered(offer, this.#endpoint.host.clock.monotonicMs());
    if (job !== undefined && this.#pending.take(job.id)) this.#end(job, error, reply);
    this.#dispatchSoon();
  }

  #lost(lane: Lane, offer: Offer<PoolJob>, crash: Error | undefined): void {
    const hasBegun = this.#tickets.hasBegun(offer.ticket);
    const job = this.#queues.get(lane)!.lost(offer);
    if (job !== undefined) this.#fail(job, this.#interrupted(hasBegun, crash));
  }

  #interrupted(hasBegun: boolean, crash: Error | undefined): CodedError {
    const isDown = crash === undefined && isStopped(this.#endpoint.own);
    return interrupted(isDown ? 'ACTOR_DOWN' : 'ACTOR_RESTARTED', this.#name, hasBegun, crash);
  }

  #fail(job: PoolJob, error: CodedError): void {
    if (this.#pending.take(job.id)) this.#end(job, error);
  }

  /** For a job that has just left `#pending`. */
  #end(job: PoolJob, error: CodedError | undefined, reply?: unknown): void {
    const { call, origin } = job;
    job.unlisten?.();
    this.load.messages--;
    this.load.bytes -= call.weight;
    if (error === undefined) {
      call.resolve(reply);
    } else {
      this.#queues.get(call.lane)!.withdraw(job, call.signal !== undefined);
      call.reject(error);
    }
    this.onEnd(origin);
  }
}
