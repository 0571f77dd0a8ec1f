/** The counters of each kind of message. Each has one writer, apart from the seal. */
const ACCEPTED = 0;
const POSTED = 2;
const FINISHED = 4;
const COUNTERS = 6;
const COUNTER_BYTES = COUNTERS * Int32Array.BYTES_PER_ELEMENT;

/** Counters advance by two, and may wrap. The lowest bit of ACCEPTED is the seal, so that one operation decides both. */
const STEP = 2;
const SEALED = 1;

/** The offset of a kind's counters. */
export const KIND = { oneWay: 0, request: 1 } as const;
export type Kind = (typeof KIND)[keyof typeof KIND];

/** The memory of both directions of a link, as one end sees them. */
export interface TallyMemory {
  readonly sent: SharedArrayBuffer;
  readonly received: SharedArrayBuffer;
}

/**
 * Counts the messages of one direction of a link, in shared memory. The supervisor can therefore tell when all have been
 * handled, and how many were lost with a thread, whichever end that was.
 */
export class Tally {
  readonly memory: SharedArrayBuffer;
  readonly #counts: Int32Array;

  constructor(memory = new SharedArrayBuffer(COUNTER_BYTES)) {
    this.memory = memory;
    this.#counts = new Int32Array(memory);
  }

  /** Counts a new message. Returns false if the receiver takes no more. */
  accept(kind: Kind): boolean {
    const open = this.#counts[ACCEPTED + kind]! & ~SEALED;
    return Atomics.compareExchange(this.#counts, ACCEPTED + kind, open, (open + STEP) | 0) === open;
  }

  /** Counts a message that has left its sender's thread. */
  post(kind: Kind): void {
    Atomics.add(this.#counts, POSTED + kind, STEP);
  }

  finish(kind: Kind): void {
    Atomics.add(this.#counts, FINISHED + kind, STEP);
  }

  /** No message is accepted afterwards. */
  seal(): void {
    for (const kind of Object.values(KIND)) Atomics.or(this.#counts, ACCEPTED + kind, SEALED);
  }

  get isSealed(): boolean {
    return (Atomics.load(this.#counts, ACCEPTED) & SEALED) !== 0;
  }

  /** A number that changes with every accepted message. */
  get mark(): number {
    return this.#total(ACCEPTED);
  }

  /** The highest mark that has finished. */
  get finishedMark(): number {
    return this.#total(FINISHED);
  }

  /** True if as many messages have finished as had been accepted at this mark. */
  hasFinished(mark = this.mark): boolean {
    return ((mark - this.finishedMark) | 0) <= 0;
  }

  /** The accepted messages whose handlers have not finished. */
  unfinished(kind: Kind): number {
    return (this.#read(ACCEPTED + kind) - this.#read(FINISHED + kind)) >> 1;
  }

  /** Forgets the messages that never left a sender which has ended, and returns their number. */
  dropUnposted(kind: Kind): number {
    const posted = this.#read(POSTED + kind);
    return (Atomics.exchange(this.#counts, ACCEPTED + kind, posted | SEALED) - posted) >> 1;
  }

  #read(counter: number): number {
    return Atomics.load(this.#counts, counter) & ~SEALED;
  }

  #total(counter: number): number {
    return (this.#read(counter + KIND.oneWay) + this.#read(counter + KIND.request)) | 0;
  }
}
