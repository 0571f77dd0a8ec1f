import { LANES } from '../../messaging/protocol.ts';

/** Offsets of the counters, which are by kind or by the position of the lane. Each end writes to a cache line of its own. */
const ACCEPTED = 0;
const POSTED = 2;
const IS_RECALLED = 4;
const FINISHED = 32;
const BEGUN_ONE_WAY = 34;
const GATES = 36;
const COUNTERS = GATES + LANES.length;

/** Counters advance by two, and may wrap. The lowest bit shuts a counter, so that one operation decides both. */
const STEP = 2;
const SHUT = 1;

/** The offset of a kind's counters. A request is whatever gets an answer. */
export const KIND = { oneWay: 0, request: 1 } as const;
export type Kind = (typeof KIND)[keyof typeof KIND];

/**
 * Counts the messages of one direction of a link, in shared memory, so the counts outlive both threads. The supervisor
 * reads there when all have been handled and how many were lost, and the sender which ones a dead receiver had not begun.
 */
export class Tally {
  readonly memory: SharedArrayBuffer;
  readonly #counts: Int32Array;

  constructor(memory = new SharedArrayBuffer(COUNTERS * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#counts = new Int32Array(memory);
  }

  /** Counts a new message. Returns false if the tally is sealed. */
  accept(kind: Kind): boolean {
    return this.#pass(ACCEPTED + kind);
  }

  /** Counts a message that has left its sender's thread. It is read only once that thread has ended. */
  post(kind: Kind): void {
    this.#counts[POSTED + kind]! += STEP;
  }

  /** Counts the next message of a lane, whose messages begin in order. Returns false if the gates are closed. */
  begin(kind: Kind, lane: number): boolean {
    if (!this.#pass(GATES + lane)) return false;
    if (kind === KIND.oneWay) this.#counts[BEGUN_ONE_WAY]! += STEP;
    return true;
  }

  finish(kind: Kind): void {
    Atomics.add(this.#counts, FINISHED + kind, STEP);
  }

  /** No message is accepted afterwards. */
  seal(): void {
    for (const kind of Object.values(KIND)) Atomics.or(this.#counts, ACCEPTED + kind, SHUT);
  }

  /** No message is accepted or begun afterwards. */
  closeGates(): void {
    this.seal();
    for (let lane = 0; lane < LANES.length; lane++) Atomics.or(this.#counts, GATES + lane, SHUT);
  }

  /** Says that the sender has taken back the messages that had not begun. */
  markRecalled(): void {
    Atomics.store(this.#counts, IS_RECALLED, 1);
  }

  get isSealed(): boolean {
    return (Atomics.load(this.#counts, ACCEPTED) & SHUT) !== 0;
  }

  get isClosed(): boolean {
    return (Atomics.load(this.#counts, GATES + LANES.length - 1) & SHUT) !== 0;
  }

  /** A number that changes with every accepted message. */
  get mark(): number {
    return this.#total(ACCEPTED, 2);
  }

  /** The highest mark that has finished. */
  get finishedMark(): number {
    return this.#total(FINISHED, 2);
  }

  /** True if as many messages have finished as had been accepted at this mark, or all that will ever begin. */
  hasFinished(mark = this.mark): boolean {
    const { finishedMark } = this;
    if (((mark - finishedMark) | 0) <= 0) return true;
    return this.isClosed && ((this.#total(GATES, LANES.length) - finishedMark) | 0) <= 0;
  }

  /** True if a message has neither begun nor been taken back. */
  get hasWaiting(): boolean {
    return Atomics.load(this.#counts, IS_RECALLED) === 0 && ((this.mark - this.#total(GATES, LANES.length)) | 0) > 0;
  }

  /** How many messages of a lane have begun since this many had. The count may wrap. */
  begunSince(lane: number, count: number): number {
    return (this.#read(GATES + lane) - STEP * count) >> 1;
  }

  /** For a receiver that has ended: the one-way messages whose handlers it cut short. */
  get interruptedOneWay(): number {
    return (this.#read(BEGUN_ONE_WAY) - this.#read(FINISHED + KIND.oneWay)) >> 1;
  }

  /** For two ends that have both ended: the one-way messages that nobody will begin. */
  get strandedOneWay(): number {
    return this.hasWaiting ? (this.#read(ACCEPTED + KIND.oneWay) - this.#read(BEGUN_ONE_WAY)) >> 1 : 0;
  }

  /** Forgets a message that never left a sender which has ended, and returns how many there were. */
  dropUnposted(kind: Kind): number {
    const posted = this.#read(POSTED + kind);
    return (Atomics.exchange(this.#counts, ACCEPTED + kind, posted | SHUT) - posted) >> 1;
  }

  #pass(counter: number): boolean {
    const open = this.#counts[counter]! & ~SHUT;
    return Atomics.compareExchange(this.#counts, counter, open, (open + STEP) | 0) === open;
  }

  #read(counter: number): number {
    return Atomics.load(this.#counts, counter) & ~SHUT;
  }

  #total(first: number, count: number): number {
    let sum = 0;
    for (let at = first; at < first + count; at++) sum = (sum + this.#read(at)) | 0;
    return sum;
  }
}
