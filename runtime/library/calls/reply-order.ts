import { afterAwake, type Clock } from '../../clock.ts';
import type { Link } from '../../messaging/link.ts';
import type { Mailbox } from '../../messaging/mailbox.ts';
import { LANES, type Lane } from '../../messaging/protocol.ts';
import { Queue } from '../../util/queue.ts';

/** A handler may be waiting for the very reply that waits for it. So replies go on once none has finished for this long. */
const STALL_MS = 1_000;

interface HeldReply {
  /** How many one-way messages had arrived before it, by the position of the lane. */
  readonly marks: readonly number[];
  readonly resume: () => void;
}

/** Keeps the replies of one actor or pool behind the events and one-way messages that it sent before them. */
export class ReplyOrder {
  /** The links to a pool's instances, which send events beside the link that carries the replies. */
  readonly sideLinks = new Set<Link>();
  readonly #clock: Clock;
  readonly #mailbox: Mailbox;
  readonly #received = LANES.map(() => 0);
  readonly #finished = LANES.map(() => 0);
  readonly #held = new Queue<HeldReply>();
  #unfinished = 0;
  #hasProgressed = false;
  #isStalled = false;
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock, mailbox: Mailbox) {
    this.#clock = clock;
    this.#mailbox = mailbox;
  }

  received(lane: Lane): void {
    this.#received[LANES.indexOf(lane)]!++;
    this.#unfinished++;
  }

  finished(lane: Lane): void {
    this.#finished[LANES.indexOf(lane)]!++;
    this.#unfinished--;
    this.#isStalled = false;
    this.#hasProgressed = true;
    if (this.#held.size > 0) this.#release();
  }

  /** Call this when a reply has arrived. True if its caller may resume now. */
  isClear(): boolean {
    for (const link of this.sideLinks) link.receiveNow();
    return this.#unfinished === 0 || this.#isStalled;
  }

  /** @param isFromHandler true if a handler made the request. It may be what holds up the earlier messages. */
  hold(resume: () => void, isFromHandler: boolean): void {
    const mailbox = this.#mailbox;
    if (!mailbox.isOpen || (isFromHandler && mailbox.isBusy)) {
      mailbox.afterRunnable(resume);
      return;
    }
    this.#held.push({ marks: [...this.#received], resume });
    if (this.#held.size === 1) this.#watch();
  }

  #watch(): void {
    this.#hasProgressed = false;
    this.#cancelTimer = afterAwake(this.#clock, STALL_MS, () => {
      // Time in which this thread was busy with something else is no stall.
      this.#isStalled = !this.#hasProgressed && (this.#mailbox.isBusy || !this.#mailbox.isOpen);
      if (this.#isStalled) this.#release();
      else this.#watch();
    });
  }

  #release(): void {
    const isDue = ({ marks }: HeldReply): boolean => marks.every((mark, lane) => this.#finished[lane]! >= mark);
    while (this.#held.first && (this.#isStalled || isDue(this.#held.first))) {
      this.#held.shift()!.resume();
      // The caller runs before the messages that came after its reply.
      this.#mailbox.endTurn();
    }
    if (this.#held.size === 0) this.#cancelTimer?.();
  }
}
