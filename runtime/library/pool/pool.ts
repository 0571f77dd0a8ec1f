/** The calls of a pool, from their acceptance to their end. It runs on the supervisor's thread. */
import type { Clock } from '../../clock.ts';
import type { CodedError } from '../../errors.ts';
import { Deadlines } from '../../messaging/deadlines.ts';
import { type Link, restarted, timedOut } from '../../messaging/link.ts';
import type { Links } from '../../messaging/links.ts';
import { numbered } from '../../messaging/numbering.ts';
import { LANES, type Lane } from '../../messaging/protocol.ts';
import { KIND, type Tally } from '../../messaging/tally.ts';
import { estimateSize } from '../../messaging/wire.ts';
import { aborted, onAbort } from '../calls/abort.ts';
import { NO_KEY, writeHeader } from '../calls/header.ts';
import { Tickets } from '../calls/tickets.ts';
import { MAIN, type Member } from '../roster.ts';
import type { Packed } from '../values/values.ts';
import { type Instance, type Job, JobQueue, type Offer } from './job-queue.ts';

/** No further call is accepted while the unfinished ones have this many bytes. */
const MAX_PENDING_BYTES = 256 << 20;
/** A larger job is not offered ahead, because it is copied again if it moves. */
const MAX_AHEAD_BYTES = 64 << 10;

/** A request, or a one-way message if its timeout is infinite. */
export interface Call {
  /** Its position among the protocol's requests, or among its one-way messages. */
  readonly type: number;
  readonly lane: Lane;
  readonly body: Packed;
  readonly key: number;
  readonly trace: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** One of these is called once. */
interface Caller {
  resolve(reply: unknown): void;
  reject(error: CodedError): void;
}

interface PoolJob extends Job<PoolJob> {
  readonly call: Call;
  readonly caller: Caller;
  /** The actor that sent it, or undefined for the main thread. */
  readonly origin: string | undefined;
  readonly weight: number;
  readonly deadlineMs: number;
  unlisten: (() => void) | undefined;
}

/** A running instance. */
export interface InstanceRef {
  readonly name: string;
  /** Shared. How many jobs it runs at once, by the position of the lane. */
  readonly parallel: Int32Array;
}

interface PoolOptions {
  readonly member: Member;
  readonly maxPending: number;
  readonly clock: Clock;
  /** Those to the instances. */
  readonly links: Links;
  /** Counts the calls of the main thread, so that a stop waits for them as it does for those on a link. */
  readonly tally: Tally;
  onLoss(from: string, code: string): void;
  /** A full pool has room again. */
  onRoom(): void;
}

export class Pool {
  readonly #options: PoolOptions;
  readonly #name: string;
  readonly #tickets: Tickets;
  readonly #pending: Deadlines<PoolJob>;
  /** Only the lanes that the protocol uses. */
  readonly #queues = new Map<Lane, JobQueue<PoolJob>>();
  readonly #views = new WeakMap<InstanceRef, Record<Lane, Instance<PoolJob>>>();
  #pendingBytes = 0;
  #lastId = 0;
  #timerMs = Infinity;
  #cancelTimer = (): void => undefined;
  #isDispatchDue = false;
  /** Why it takes no more calls. */
  #closure: CodedError | undefined;

  constructor(options: PoolOptions) {
    const { protocol, tickets } = options.member;
    this.#options = options;
    this.#name = protocol.name;
    this.#tickets = new Tickets(tickets);
    this.#pending = new Deadlines(options.clock, (job) => this.#end(job, timedOut(this.#name, job.call.timeoutMs)));
    for (const { lane } of [...Object.values(protocol.tell), ...Object.values(protocol.ask)])
      this.#queues.set(lane, new JobQueue(this.#tickets));
  }

  /** The calls that were accepted and have not ended. */
  get pending(): number {
    return this.#pending.size;
  }

  get hasRoom(): boolean {
    return this.#pending.size < this.#options.maxPending && this.#pendingBytes < MAX_PENDING_BYTES;
  }

  setInstances(instances: readonly InstanceRef[]): void {
    for (const instance of instances)
      if (!this.#views.has(instance)) this.#views.set(instance, this.#viewsOf(instance));
    for (const [lane, queue] of this.#queues) queue.setInstances(instances.map((one) => this.#views.get(one)![lane]));
    this.dispatchSoon();
  }

  /**
   * Returns false if the call is refused.
   * @param origin the actor that sent it. Its link has already limited and counted its calls, so none is refused.
   */
  submit(call: Call, caller: Caller, origin?: string): boolean {
    const { clock, tally } = this.#options;
    if (origin === undefined) {
      if (!this.hasRoom || !tally.accept(KIND.request)) return false;
      tally.post(KIND.request);
    }
    const { signal } = call;
    const nowMs = clock.monotonicMs();
    const weight = estimateSize(call.body);
    const job: PoolJob = {
      id: ++this.#lastId,
      key: call.key,
      // Another thread's cancellation arrives only when its signal is read.
      mayGoAhead: weight <= MAX_AHEAD_BYTES && (origin === undefined || signal === undefined),
      moves: 0,
      offer: undefined,
      list: undefined,
      previous: undefined,
      next: undefined,
      call,
      caller,
      origin,
      weight,
      deadlineMs: nowMs + call.timeoutMs,
      unlisten: undefined,
    };
    if (signal) job.unlisten = onAbort(signal, () => this.#fail(job, aborted(this.#name, signal)));
    this.#pending.add(job.id, job);
    this.#pendingBytes += weight;
    this.#queues.get(call.lane)!.add(job);
    this.dispatchSoon();
    return true;
  }

  /** Fails the calls that have not begun, now and later. Those that have may still finish. */
  close(reason: CodedError): void {
    this.#closure ??= reason;
    this.#cancelTimer();
    this.#dispatch();
  }

  /** Call this when a link has opened or closed. One dispatch then serves all calls and answers of this task. */
  dispatchSoon(): void {
    if (this.#isDispatchDue) return;
    this.#isDispatchDue = true;
    void Promise.resolve().then(this.#dispatch);
  }

  readonly #dispatch = (): void => {
    const nowMs = this.#options.clock.monotonicMs();
    this.#isDispatchDue = false;
    let dueMs = Infinity;
    for (const queue of this.#queues.values()) {
      if (this.#closure === undefined) dueMs = Math.min(dueMs, queue.dispatch(nowMs));
      else for (const job of queue.takeWaiting()) this.#fail(job, this.#closure);
    }
    if (dueMs < this.#timerMs) this.#setTimer(dueMs, nowMs);
  };

  #setTimer(dueMs: number, nowMs: number): void {
    this.#cancelTimer();
    this.#timerMs = dueMs;
    this.#cancelTimer = this.#options.clock.after(Math.ceil(dueMs - nowMs), () => {
      this.#timerMs = Infinity;
      this.#dispatch();
    });
  }

  #viewsOf({ name, parallel }: InstanceRef): Record<Lane, Instance<PoolJob>> {
    const linkOf = (): Link | undefined => this.#options.links.get(name)?.link;
    const work = { load: 0 };
    const viewOf = (at: number): Instance<PoolJob> => ({
      work,
      capacity: () => (linkOf()?.ready ? parallel[at]! : 0),
      send: (job, offer) => this.#send(linkOf()!, job, offer),
    });
    return Object.fromEntries(LANES.map((lane, at) => [lane, viewOf(at)])) as Record<Lane, Instance<PoolJob>>;
  }

  #send(link: Link, job: PoolJob, offer: Offer<PoolJob>): boolean {
    const { call, origin = '', weight, deadlineMs } = job;
    const { lane, body, signal } = call;
    if (signal?.aborted) {
      this.#fail(job, aborted(this.#name, signal));
      return false;
    }
    const type = call.type + (deadlineMs === Infinity ? numbered(this.#options.member.protocol.ask).list.length : 0);
    const trace = writeHeader(offer.ticket, NO_KEY, origin, call.trace);
    // The link keeps no time, because an instance is busy until it answers, even if the caller has given up.
    return link.request(
      lane,
      { type, trace, deadlineMs, weight, body },
      {
        timeoutMs: Infinity,
        deadlineMs: Infinity,
        resolve: (reply) => this.#answered(lane, offer, undefined, reply),
        reject: (error: CodedError) => (link.isClosed ? this.#lost(lane, offer) : this.#answered(lane, offer, error)),
      },
    );
  }

  #answered(lane: Lane, offer: Offer<PoolJob>, error: CodedError | undefined, reply?: unknown): void {
    const job = this.#queues.get(lane)!.answered(offer, this.#options.clock.monotonicMs());
    if (job !== undefined && this.#pending.take(job.id)) this.#end(job, error, reply);
    this.dispatchSoon();
  }

  #lost(lane: Lane, offer: Offer<PoolJob>): void {
    const job = this.#queues.get(lane)!.lost(offer);
    if (job !== undefined) this.#fail(job, restarted(this.#name));
  }

  #fail(job: PoolJob, error: CodedError): void {
    if (this.#pending.take(job.id)) this.#end(job, error);
  }

  /** For a job that has just left `#pending`. */
  #end(job: PoolJob, error: CodedError | undefined, reply?: unknown): void {
    const { tally, maxPending, onLoss, onRoom } = this.#options;
    const { call, caller, origin } = job;
    const wasFull = this.#pending.size + 1 >= maxPending || this.#pendingBytes >= MAX_PENDING_BYTES;
    job.unlisten?.();
    this.#pendingBytes -= job.weight;
    if (error !== undefined) this.#queues.get(call.lane)!.withdraw(job, call.signal !== undefined);
    if (error !== undefined && call.timeoutMs === Infinity) onLoss(origin ?? MAIN, error.code);
    if (error === undefined || call.timeoutMs === Infinity) caller.resolve(reply);
    else caller.reject(error);
    if (origin === undefined) tally.finish(KIND.request);
    if (wasFull) onRoom();
  }
}
