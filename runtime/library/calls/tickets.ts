/**
 * A ticket lets a sender take back a call that it has sent, even from a receiver that is blocked. It is a cell in the
 * sender's shared memory. The receiver claims it before the handler begins, or the sender revokes it. One atomic operation
 * decides which, so a revoked call has not begun and never will.
 */
import { systemClock } from '../../clock.ts';

/** The most tickets that a sender has at once. */
export const MAX_TICKETS = 8_192;
/** A cell holds the serial number of its ticket, which is negated by the claim. After it, the numbers begin again. */
const MAX_SERIAL = 2 ** 30;
const LAST_SERIAL = MAX_TICKETS;

export function createTicketMemory(): Int32Array {
  const cells = new Int32Array(new SharedArrayBuffer(4 * (MAX_TICKETS + 1)));
  // A call of a removed actor must not match a ticket of the next one with its name.
  cells[LAST_SERIAL] = Math.floor(systemClock.monotonicMs() * 1_000) % MAX_SERIAL;
  return cells;
}

/** The sender's side. A ticket is a positive integer. */
export class Tickets {
  readonly #cells: Int32Array;
  readonly #free: number[] = [];
  #used = 0;

  constructor(cells: Int32Array) {
    this.#cells = cells;
  }

  get isExhausted(): boolean {
    return this.#free.length === 0 && this.#used === MAX_TICKETS;
  }

  /** Call this only unless `isExhausted`. */
  issue(): number {
    const cell = this.#free.pop() ?? this.#used++;
    const serial = (this.#cells[LAST_SERIAL]! % MAX_SERIAL) + 1;
    this.#cells[LAST_SERIAL] = serial;
    Atomics.store(this.#cells, cell, serial);
    return serial * MAX_TICKETS + cell;
  }

  /** Returns false if the call has begun. */
  revoke(ticket: number): boolean {
    return Atomics.compareExchange(this.#cells, ticket % MAX_TICKETS, serialOf(ticket), 0) === serialOf(ticket);
  }

  hasBegun(ticket: number): boolean {
    return Atomics.load(this.#cells, ticket % MAX_TICKETS) === -serialOf(ticket);
  }

  /** The call is skipped if it has not begun. Otherwise its handler sees that it was cancelled. */
  cancel(ticket: number): void {
    Atomics.store(this.#cells, ticket % MAX_TICKETS, 0);
  }

  /** Cancels the ticket, and reuses its cell. Call this once for each. */
  release(ticket: number): void {
    this.cancel(ticket);
    this.#free.push(ticket % MAX_TICKETS);
  }
}

/** Returns false if the sender was first. */
export function claimTicket(cells: Int32Array, ticket: number): boolean {
  const serial = serialOf(ticket);
  return Atomics.compareExchange(cells, ticket % MAX_TICKETS, serial, -serial) === serial;
}

/** True until the ticket is claimed, revoked or released. */
export function isIssued(cells: Int32Array, ticket: number): boolean {
  return Atomics.load(cells, ticket % MAX_TICKETS) === serialOf(ticket);
}

/** For a ticket that was claimed. */
export function isCancelled(cells: Int32Array, ticket: number): boolean {
  return Atomics.load(cells, ticket % MAX_TICKETS) !== -serialOf(ticket);
}

function serialOf(ticket: number): number {
  return Math.floor(ticket / MAX_TICKETS);
}
