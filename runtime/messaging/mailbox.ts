import type { Clock } from '../clock.ts';
import { Queue } from '../util/queue.ts';
import { LANES, type Lane } from './protocol.ts';
import type { Scheduler } from './scheduler.ts';
import { Turns } from './turns.ts';

/** A message waiting for its handler. `run` handles it and sends the reply, and never rejects. */
export interface MailboxEntry {
  readonly lane: Lane;
  /** See `Routing`. Its wait for the turn takes no place in the lane. */
  readonly turn?: string | undefined;
  run(nowMs: number): Promise<void> | undefined;
}

/**
 * The number of messages handled before the thread yields to its ports and timers. Small handlers take a few hundred µs
 * for this many.
 */
const TURN_MESSAGES = 64;
/** A turn also ends after this time, because the replies of its handlers are sent only afterwards. */
const TURN_MS = 20;

interface LaneState {
  readonly queue: Queue<MailboxEntry>;
  busy: number;
  parallel: number;
}

function newLane(): LaneState {
  return { queue: new Queue(), busy: 0, parallel: 1 };
}

/**
 * Schedules the messages of one actor. The highest lane goes first, messages in a lane start in order, and at most
 * `parallel[lane]` are in progress. The mailbox has no limit of its own, because each sender has one.
 */
export class Mailbox {
  readonly #lanes: Record<Lane, LaneState> = {
    control: newLane(),
    high: newLane(),
    normal: newLane(),
    bulk: newLane(),
  };
  readonly #byPriority = LANES.map((lane) => this.#lanes[lane]);
  readonly #turns = new Turns<MailboxEntry>();
  readonly #scheduler: Scheduler;
  readonly #turnTask = (): void => this.#turn();
  readonly #clock: Clock;
  #state: 'new' | 'open' | 'closed' = 'new';
  #scheduled = false;
  #size = 0;
  #served = 0;
  #isTurnOver = false;
  /** Each runs once this many messages have been served in all, or no further one can be. */
  readonly #barriers = new Queue<{ readonly served: number; readonly task: () => void }>();

  constructor(clock: Clock, scheduler: Scheduler) {
    this.#clock = clock;
    this.#scheduler = scheduler;
  }

  /** Starts delivery. Messages are queued until then. */
  open(parallel: Partial<Record<Lane, number>>): void {
    for (const lane of LANES) this.#lanes[lane].parallel = parallel[lane] ?? 1;
    if (this.#state === 'new') this.#state = 'open';
    this.#wake();
  }

  /** Stops delivery permanently and discards queued messages. */
  close(): void {
    this.#state = 'closed';
    for (const lane of LANES) this.#lanes[lane].queue.takeAll();
    this.#size = 0;
    this.#passBarriers(Infinity);
  }

  put(letter: MailboxEntry): void {
    this.#lanes[letter.lane].queue.push(letter);
    this.#size++;
    this.#wake();
  }

  /** Runs a task once the messages that wait now have begun, as far as their lanes are free. */
  afterRunnable(task: () => void): void {
    this.#barriers.push({ served: this.#served + this.#size, task });
    if (this.isOpen) this.#wake();
    else this.#passBarriers(Infinity);
  }

  /** Lets the promises that have just been resolved run before the next message. */
  endTurn(): void {
    this.#isTurnOver = true;
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** True while a handler waits. */
  get isBusy(): boolean {
    return this.#byPriority.some(({ busy }) => busy > 0);
  }

  /** Messages waiting in all lanes. */
  get size(): number {
    return this.#size;
  }

  /** Messages waiting in a lane. */
  depth(lane: Lane): number {
    return this.#lanes[lane].queue.size;
  }

  #wake(mustYield = false): void {
    if (this.#scheduled || this.#state !== 'open') return;
    this.#scheduled = true;
    this.#scheduler.schedule(this.#turnTask, mustYield);
  }

  #turn(): void {
    this.#scheduled = this.#isTurnOver = false;
    let nowMs = this.#clock.monotonicMs();
    const endMs = nowMs + TURN_MS;
    for (let left = TURN_MESSAGES; left > 0 && !this.#isTurnOver; left--) {
      const letter = this.#next();
      if (letter) this.#serve(letter, nowMs);
      const isIdle = !letter || this.#size === 0;
      if (this.#barriers.size > 0) this.#passBarriers(isIdle ? Infinity : this.#served);
      if (isIdle) return;
      nowMs = this.#clock.monotonicMs();
      if (nowMs >= endMs) break;
    }
    this.#wake(true);
  }

  #passBarriers(served: number): void {
    while (this.#barriers.first && this.#barriers.first.served <= served) {
      this.#barriers.shift()!.task();
      this.endTurn();
    }
  }

  #next(): MailboxEntry | undefined {
    if (this.#state !== 'open') return undefined;
    return this.#byPriority.find(({ queue, busy, parallel }) => queue.size > 0 && busy < parallel)?.queue.shift();
  }

  #serve(letter: MailboxEntry, nowMs: number): void {
    this.#size--;
    this.#served++;
    const { turn } = letter;
    if (turn !== undefined && !this.#turns.admit(turn, letter)) return;
    const pending = letter.run(nowMs);
    if (!pending) {
      this.#passTurn(turn);
      return;
    }
    if (turn !== undefined) this.#turns.hold(turn, letter);
    this.#lanes[letter.lane].busy++;
    const done = (): void => {
      this.#lanes[letter.lane].busy--;
      this.#passTurn(turn);
      if (this.depth(letter.lane) > 0) this.#wake();
    };
    pending.then(done, done);
  }

  #passTurn(turn: string | undefined): void {
    const next = turn === undefined ? undefined : this.#turns.pass(turn);
    if (next !== undefined) this.put(next);
  }
}
