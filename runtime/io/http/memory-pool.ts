import { CodedError } from '../../errors.ts';
import { LARGE_SHARE } from './byte-budget.ts';

/** An ordinary call costs less than this, and may fill the pool. */
const SMALL_BYTES = 16 * 1024;
/** A modest batch costs less than this. It finds room while larger requests are refused. */
const MEDIUM_BYTES = 512 * 1024;
const MEDIUM_SHARE = 0.875;
/** One holder counts as at most this share. Otherwise it might never fit, although its client is told to retry. */
const MAX_HOLDER_SHARE = 0.5;

/** The reason of a refusal. It is shared, because an error is expensive to create. */
export const POOL_FULL = new CodedError(
  'SERVER_FULL',
  'The requests in progress fill max_buffered_bytes. Retry in a second.',
  { key: 'max_buffered_bytes' },
);

/** A limit on the memory of many requests. The more one needs, the sooner it is refused. */
export class MemoryPool {
  usedBytes = 0;
  readonly maxBytes: number;

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }
}

/** The part of a pool that one request holds. It grows as the request's cost becomes known. */
export class Reservation {
  readonly #pool: MemoryPool;
  #bytes = 0;
  #isReleased = false;

  constructor(pool: MemoryPool) {
    this.#pool = pool;
  }

  /** Work that outlives the release, such as a lost hedge, is not counted. @throws SERVER_FULL */
  readonly reserve = (bytes: number): void => {
    const { usedBytes, maxBytes } = this.#pool;
    const total = Math.min(this.#bytes + bytes, Math.ceil(MAX_HOLDER_SHARE * maxBytes));
    if (this.#isReleased || total === this.#bytes) return;
    if (usedBytes + total - this.#bytes > shareFor(total) * maxBytes) throw POOL_FULL;
    this.#pool.usedBytes += total - this.#bytes;
    this.#bytes = total;
  };

  release(): void {
    this.#pool.usedBytes -= this.#bytes;
    this.#bytes = 0;
    this.#isReleased = true;
  }
}

function shareFor(bytes: number): number {
  if (bytes <= SMALL_BYTES) return 1;
  return bytes <= MEDIUM_BYTES ? MEDIUM_SHARE : LARGE_SHARE;
}
