import type { Clock } from '../clock.ts';
import { LANES, type Lane } from './protocol.ts';
import type { Scheduler } from './scheduler.ts';

/** A message waiting for its handler. `run` handles it and sends the reply, and never rejects. */
export interface MailboxEntry {
  readonly lane: Lane;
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
  readonly queue: MailboxEntry[];
  busy: number;
  parallel: number;
}

function newLane(): LaneState {
  return { queue: [], busy: 0, parallel: 1 };
}

/**
 * Schedules the messages of one actor. The highest lane goes first, messages in a lane start in order, and at most
 * `parallel[lane]` are in progress. The mailbox has no limit of its own, because the senders' windows bound its size
 * (link.ts).
 */
export class Mailbox {
  readonly #lanes: Record<Lane, LaneState> = {
    control: newLane(),
    high: newLane(),
    normal: newLane(),
    bulk: newLane(),
  };
  readonly #byPriority = LANES.map((lane) => this.#lanes[lane]);
  readonly #scheduler: Scheduler;
  readonly #turnTask = (): void => this.#turn();
  readonly #clock: Clock;
  #state: 'new' | 'open' | 'closed' = 'new';
  #scheduled = false;
  #size = 0;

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
    for (const lane of LANES) this.#lanes[lane].queue.length = 0;
    this.#size = 0;
  }

  put(letter: MailboxEntry): void {
    this.#lanes[letter.lane].queue.push(letter);
    this.#size++;
    this.#wake();
  }

  /** Messages waiting in all lanes. */
  get size(): number {
    return this.#size;
  }

  /** Messages waiting in a lane. */
  depth(lane: Lane): number {
    return this.#lanes[lane].queue.length;
  }

  #wake(mustYield = false): void {
    if (this.#scheduled || this.#state !== 'open') return;
    this.#scheduled = true;
    this.#scheduler.schedule(this.#turnTask, mustYield);
  }

  #turn(): void {
    this.#scheduled = false;
    let nowMs = this.#clock.monotonicMs();
    const endMs = nowMs + TURN_MS;
    for (let served = 0; served < TURN_MESSAGES; served++) {
      const letter = this.#next();
      if (!letter) return;
      this.#size--;
      this.#serve(letter, nowMs);
      if (this.size === 0) return;
      nowMs = this.#clock.monotonicMs();
      if (nowMs >= endMs) break;
    }
    this.#wake(true);
  }

  #next(): MailboxEntry | undefined {
    if (this.#state !== 'open') return undefined;
    return this.#byPriority.find(({ queue, busy, parallel }) => queue.length > 0 && busy < parallel)?.queue.shift();
  }

  #serve(letter: MailboxEntry, nowMs: number): void {
    const pending = letter.run(nowMs);
    if (!pending) return;
    this.#lanes[letter.lane].busy++;
    const done = (): void => {
      this.#lanes[letter.lane].busy--;
      if (this.depth(letter.lane) > 0) this.#wake();
    };
    pending.then(done, done);
  }
}
