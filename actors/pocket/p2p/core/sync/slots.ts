import { invariant } from '#runtime/errors.ts';
import { MAX_SERVED_BYTES } from '../sync-response.ts';

interface Usage {
  /** Database reads in progress. */
  reads: number;
  /** Bytes of the responses that are being sent. */
  bytes: number;
}

/** No read starts at these limits. Bytes have their own, because a distant peer is far slower than the database. */
const LIMIT: Readonly<Usage> = { reads: 8, bytes: 16 * MAX_SERVED_BYTES };
/** The part of that for all non-validators together. A per-peer limit is not enough, because keys are free. */
const OBSERVER_LIMIT: Readonly<Usage> = { reads: 4, bytes: 8 * MAX_SERVED_BYTES };

/** A request's claim on the server, from its arrival until its response is sent. */
export interface Slot extends Usage {
  readonly isValidator: boolean;
  readonly start: () => void;
}

/** Admits sync requests in order of arrival. The caller limits how many wait, and for how long. */
export class SyncSlots {
  readonly #waiting = new Set<Slot>();
  readonly #total: Usage = { reads: 0, bytes: 0 };
  readonly #observers: Usage = { reads: 0, bytes: 0 };

  /** @param start called when the request may read the database, possibly at once */
  enqueue(isValidator: boolean, start: () => void): Slot {
    const slot = { isValidator, start, reads: 0, bytes: 0 };
    this.#waiting.add(slot);
    this.#admit();
    return slot;
  }

  /** The read has ended, and a response of this size is being sent. */
  onRead(slot: Slot, bytes: number): void {
    this.#charge(slot, { reads: 0, bytes });
    this.#admit();
  }

  /** The request has ended, or no longer waits. */
  release(slot: Slot): void {
    this.#waiting.delete(slot);
    this.onRead(slot, 0);
  }

  #admit(): void {
    for (const slot of this.#waiting) {
      if (isFull(this.#total, LIMIT)) return;
      if (!slot.isValidator && isFull(this.#observers, OBSERVER_LIMIT)) continue;
      this.#waiting.delete(slot);
      this.#charge(slot, { reads: 1, bytes: 0 });
      slot.start();
    }
  }

  #charge(slot: Slot, next: Usage): void {
    for (const usage of slot.isValidator ? [this.#total] : [this.#total, this.#observers]) {
      usage.reads += next.reads - slot.reads;
      usage.bytes += next.bytes - slot.bytes;
      invariant(usage.reads >= 0 && usage.reads <= LIMIT.reads, 'the reads of sync requests stay within their limit');
    }
    Object.assign(slot, next);
  }
}

function isFull(usage: Usage, limit: Usage): boolean {
  return usage.reads >= limit.reads || usage.bytes >= limit.bytes;
}
