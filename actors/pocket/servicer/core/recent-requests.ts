/** At least this many of the latest requests are remembered. */
const REMEMBERED = 2 ** 20;

/**
 * Replay protection. Requests are identified by 52 bits of their hash, so a new request is mistaken for a replay with a
 * probability of about 2^-32. Its sender then retries with another nonce.
 */
export class RecentRequests {
  #recent = new Set<number>();
  #former = new Set<number>();

  /** Returns false if the request was seen before. */
  add(requestHash: Uint8Array): boolean {
    const view = new DataView(requestHash.buffer, requestHash.byteOffset);
    const name = view.getUint32(0) * 2 ** 20 + (view.getUint32(4) >>> 12);
    if (this.#recent.has(name) || this.#former.has(name)) return false;
    if (this.#recent.size >= REMEMBERED) {
      this.#former = this.#recent;
      this.#recent = new Set();
    }
    this.#recent.add(name);
    return true;
  }
}
