/**
 * Decides which instance of a pool gets which job of one lane. It does no I/O and has no timer.
 *
 * A round trip takes longer than a small job, so an instance that answers quickly is offered some jobs ahead. An offer
 * stays the queue's until the instance claims its ticket. One that has waited too long, or whose instance has ended, is
 * revoked and keeps its place in the queue. So a job begins at most once, and does not wait behind a slow one.
 */
import { NO_KEY } from '../../messaging/wire.ts';
import type { Tickets } from '../calls/tickets.ts';
import { type Listed, OrderedList } from './ordered-list.ts';

/**
 * While another instance has room, an offer waits this long at one that answers nothing, and at most MAX_WAIT_MS in all.
 * Both double with each move of its job, in case all instances are slow.
 */
export const PATIENCE_MS = 5;
export const MAX_WAIT_MS = 25;
/** An instance gets one more job ahead for each answer that took less time than this, and otherwise one fewer. */
const PROMPT_MS = 12;
/** With the job that runs, these fit into the window of every lane. */
const MAX_AHEAD = 63;

export interface Job<J extends Job<J>> extends Listed<J> {
  readonly key: number;
  /** The position of the instance that must get it. Any may, if the pool has no such instance. */
  readonly position?: number | undefined;
  /** False if it must be offered only to an instance that is free. */
  readonly mayGoAhead: boolean;
  /** True once its body has left with an offer, which then cannot be revoked. */
  isPinned?: boolean;
  /** How often it was taken from a slow instance. */
  moves: number;
  /** Its latest offer, unless that was revoked. */
  offer: Offer<J> | undefined;
}

export interface Offer<J> extends Listed<Offer<J>> {
  /** Undefined once it is revoked or answered. */
  job: J | undefined;
  readonly ticket: number;
  readonly sentMs: number;
  readonly worker: WorkerState<J>;
}

/** One instance, as the queue of one lane sees it. */
export interface Instance<J> {
  /** Shared by the queues of all lanes. `load` counts its unanswered offers. */
  readonly work: { load: number };
  /** How many jobs of the lane it runs at once, or 0 while it takes none. */
  capacity(): number;
  /** Must lead to one call of `answered` or `lost`, but not within this call, unless it returns false. */
  send(job: J, offer: Offer<J>): boolean;
}

interface WorkerState<J> {
  readonly instance: Instance<J>;
  /** Its offers that may not have begun, without and with a key. */
  readonly movable: OrderedList<Offer<J>>;
  readonly keyed: OrderedList<Offer<J>>;
  /** Includes the revoked offers, because the instance is busy until it has skipped them. */
  unanswered: number;
  ahead: number;
  answeredMs: number;
  /** True from an overdue offer until its next answer. It gets no job ahead meanwhile. */
  isLate: boolean;
}

export class JobQueue<J extends Job<J>> {
  /** Only this many instances get the jobs that any may take. */
  sharedAmong = Infinity;
  readonly #tickets: Tickets;
  readonly #shared = new OrderedList<J>();
  /** By the position of the instance. */
  #keyed: OrderedList<J>[] = [];
  #workers: WorkerState<J>[] = [];
  #lastOffer = 0;

  constructor(tickets: Tickets) {
    this.#tickets = tickets;
  }

  /** Offers that have not begun return to the queue, so the jobs of a key still begin in order. */
  setInstances(instances: readonly Instance<J>[]): void {
    const waiting = this.takeWaiting();
    this.#keyed = instances.map(() => new OrderedList());
    this.#workers = instances.map(
      (instance) =>
        this.#workers.find((worker) => worker.instance === instance) ?? {
          instance,
          movable: new OrderedList(),
          keyed: new OrderedList(),
          unanswered: 0,
          ahead: 0,
          answeredMs: 0,
          isLate: false,
        },
    );
    for (const job of waiting) this.add(job);
  }

  /** Removes all jobs that have not begun, and returns them in order. */
  takeWaiting(): J[] {
    // The newest offer goes first, because the instance may meanwhile begin the oldest.
    for (const { movable, keyed } of this.#workers)
      for (const offer of [...movable.takeAll(), ...keyed.takeAll()].reverse()) this.#revoke(offer);
    return [this.#shared, ...this.#keyed].flatMap((list) => list.takeAll()).sort((a, b) => a.id - b.id);
  }

  add(job: J): void {
    const keyed = isMovable(job) ? undefined : this.#keyed[job.position ?? bucketOf(job.key, this.#keyed.length)];
    // Before the first instances, jobs with a key wait among the others.
    (keyed ?? this.#shared).insert(job);
  }

  /** Returns false if the job has begun, or is pinned. Otherwise it waits in the queue again. */
  takeBack(job: J): boolean {
    return job.offer === undefined || this.#revoke(job.offer);
  }

  /** The job will not begin if it has not yet. Otherwise its handler sees the cancellation, if `tellsHandler`. */
  withdraw(job: J, tellsHandler: boolean): void {
    if (!this.takeBack(job) && tellsHandler) this.#tickets.cancel(job.offer!.ticket);
    job.list?.remove(job);
  }

  /** Returns the job to which the answer belongs, unless the offer was revoked. */
  answered(offer: Offer<J>, nowMs: number): J | undefined {
    const { worker } = offer;
    const step = nowMs - offer.sentMs < PROMPT_MS ? 1 : -1;
    worker.ahead = Math.max(0, Math.min(MAX_AHEAD, worker.ahead + step));
    worker.answeredMs = nowMs;
    worker.isLate = false;
    return this.#close(offer);
  }

  /** The instance will never answer. Returns the job if it had begun, or is pinned. Otherwise it waits for another turn. */
  lost(offer: Offer<J>): J | undefined {
    offer.worker.ahead = 0;
    this.#revoke(offer);
    return this.#close(offer);
  }

  /** Makes all offers that are possible now. Returns when to call it again at the latest, if nothing else happens. */
  dispatch(nowMs: number): number {
    for (const worker of this.#workers) this.#reclaim(worker, nowMs);
    while (this.#offerNext(nowMs));
    let dueMs = Infinity;
    for (const worker of this.#workers) {
      const oldest = worker.movable.first;
      if (oldest !== undefined && this.#hasAlternative(worker)) dueMs = Math.min(dueMs, dueMsOf(oldest));
    }
    return dueMs;
  }

  #reclaim(worker: WorkerState<J>, nowMs: number): void {
    const { movable } = worker;
    for (let offer = movable.first; offer !== undefined && dueMsOf(offer) <= nowMs; offer = movable.first) {
      const job = offer.job!;
      worker.isLate = true;
      if (!this.#hasAlternative(worker)) return;
      if (this.#revoke(offer)) job.moves++;
    }
  }

  #hasAlternative(own: WorkerState<J>): boolean {
    return this.#workers.some((worker, at) => worker !== own && at < this.sharedAmong && hasRoom(worker, true));
  }

  /** The instance with the least work takes the oldest job that it may take. */
  #offerNext(nowMs: number): boolean {
    let best: WorkerState<J> | undefined;
    let bestJob: J | undefined;
    for (let at = 0; at < this.#workers.length; at++) {
      const worker = this.#workers[at]!;
      const shared = at < this.sharedAmong ? this.#shared.first : undefined;
      const keyed = this.#keyed[at]!.first;
      const job = keyed !== undefined && (shared === undefined || keyed.id < shared.id) ? keyed : shared;
      if (job === undefined || (best !== undefined && worker.instance.work.load >= best.instance.work.load)) continue;
      if (!hasRoom(worker, job.mayGoAhead)) continue;
      best = worker;
      bestJob = job;
    }
    return best !== undefined && !this.#tickets.isExhausted && this.#offer(best, bestJob!, nowMs);
  }

  #offer(worker: WorkerState<J>, job: J, nowMs: number): boolean {
    const offer: Offer<J> = {
      id: ++this.#lastOffer,
      list: undefined,
      previous: undefined,
      next: undefined,
      job,
      ticket: this.#tickets.issue(),
      sentMs: nowMs,
      worker,
    };
    job.list!.remove(job);
    job.offer = offer;
    (isMovable(job) ? worker.movable : worker.keyed).insert(offer);
    worker.unanswered++;
    worker.instance.work.load++;
    if (!worker.instance.send(job, offer)) this.lost(offer);
    return true;
  }

  #revoke(offer: Offer<J>): boolean {
    const { job } = offer;
    offer.list?.remove(offer);
    if (job === undefined || job.isPinned || !this.#tickets.revoke(offer.ticket)) return false;
    offer.job = job.offer = undefined;
    this.add(job);
    return true;
  }

  #close(offer: Offer<J>): J | undefined {
    const { job, worker } = offer;
    offer.job = undefined;
    if (job !== undefined) job.offer = undefined;
    offer.list?.remove(offer);
    worker.unanswered--;
    worker.instance.work.load--;
    this.#tickets.release(offer.ticket);
    return job;
  }
}

function isMovable<J extends Job<J>>({ key, position }: J): boolean {
  return key === NO_KEY && position === undefined;
}

function dueMsOf<J extends Job<J>>({ job, sentMs, worker }: Offer<J>): number {
  const factor = 2 ** job!.moves;
  return Math.min(Math.max(sentMs, worker.answeredMs) + factor * PATIENCE_MS, sentMs + factor * MAX_WAIT_MS);
}

function hasRoom<J>({ instance, unanswered, ahead, isLate }: WorkerState<J>, mayGoAhead: boolean): boolean {
  const capacity = instance.capacity();
  return capacity > 0 && unanswered < capacity + (mayGoAhead && !isLate ? ahead : 0);
}

/** Jump consistent hash (Lamping and Veach, 2014): a change of the size moves only the keys that must move. */
export function bucketOf(key: number, size: number): number {
  let bucket = 0;
  let state = key;
  for (let next = 0; next < size;) {
    bucket = next;
    // The generator is splitmix32, because JavaScript has no fast 64-bit integers.
    state = (state + 0x9e3779b9) | 0;
    let bits = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
    bits = Math.imul(bits ^ (bits >>> 15), 0x735a2d97);
    next = Math.floor(((bucket + 1) * 2 ** 32) / (((bits ^ (bits >>> 15)) >>> 0) + 1));
  }
  return bucket;
}
