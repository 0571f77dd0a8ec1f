/** Intervals that may be sent before their payment arrives. They cover the round trip of a payment. */
const MAX_OWED = 4;
/**
 * Intervals that are sent unpaid after the last paying session has ended, because the servicer may have no seat in the
 * next one. That is about 10 MiB, less than the default limit of the answer that a single relay pays for.
 */
const MAX_FREE = 160;

/** Decides whether a stream may begin another interval. */
export class StreamAccount {
  /** The relay that opened the stream has paid for the first interval. */
  #owed = -1;
  #free = 0;
  #lastHeight: bigint;

  /** @param lastHeight of the session that opened the stream */
  constructor(lastHeight: bigint) {
    this.#lastHeight = lastHeight;
  }

  /** Returns false if a payment must arrive first. */
  beginInterval(chainHeight: bigint): boolean {
    if (chainHeight < this.#lastHeight) {
      if (this.#owed >= MAX_OWED) return false;
      this.#owed++;
      return true;
    }
    // A debt of a session that is over can no longer be paid.
    this.#owed = 0;
    if (this.#free >= MAX_FREE) return false;
    this.#free++;
    return true;
  }

  /** @param lastHeight of the session that pays */
  pay(lastHeight: bigint): void {
    this.#owed = Math.max(0, this.#owed - 1);
    this.#free = 0;
    if (lastHeight > this.#lastHeight) this.#lastHeight = lastHeight;
  }
}
