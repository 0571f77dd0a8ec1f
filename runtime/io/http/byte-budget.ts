/** Buffers above this size are large. */
const SMALL_BYTES = 64 * 1024;
/** Large buffers get room only below this fraction of the limit, so that they cannot crowd out the small ones. */
export const LARGE_SHARE = 0.75;

/** The fraction of a limit below which a buffer of this size gets room. */
export function shareFor(bytes: number): number {
  return bytes > SMALL_BYTES ? LARGE_SHARE : 1;
}

/** A limit on the total size of many buffers. */
export class ByteBudget {
  readonly #maxBytes: number;
  #usedBytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** Reserves the bytes. Returns false if the total would then exceed `share` of the limit. */
  take(bytes: number, share = shareFor(bytes)): boolean {
    if (this.#usedBytes + bytes > this.#maxBytes * share) return false;
    this.#usedBytes += bytes;
    return true;
  }

  /** Counts bytes that are in memory already and cannot be refused. */
  add(bytes: number): void {
    this.#usedBytes += bytes;
  }

  release(bytes: number): void {
    this.#usedBytes -= bytes;
  }
}
