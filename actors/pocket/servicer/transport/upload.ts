import { PART_BYTES } from '#actors/pocket/relay/wire/frames.ts';
import { ensure } from '#chain/encoding/canonical.ts';
import type { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import { TICK_MS } from '#runtime/io/http/frame-channel.ts';
import { createServicerError } from '../errors.ts';

/** The same time as for the body of a POST request. */
const UPLOAD_TICKS = 60_000 / TICK_MS;

/** Collects the UPLOAD frames of a large batch. Memory is reserved for the bytes received, not for those announced. */
export class Upload {
  readonly #totalBytes: number;
  readonly #budget: ByteBudget;
  #parts: Uint8Array[] = [];
  #bytes = 0;
  #ticks = 0;

  constructor(totalBytes: number, budget: ByteBudget) {
    this.#totalBytes = totalBytes;
    this.#budget = budget;
  }

  /**
   * Returns the batch after its last part.
   * @param share of the budget that this sender may fill. @throws RELAY_MALFORMED, RELAY_SERVER_FULL
   */
  add(part: Uint8Array, share: number): Uint8Array | undefined {
    ensure(
      part.length === Math.min(PART_BYTES, this.#totalBytes - this.#bytes),
      'RELAY',
      'upload',
      'has an invalid part',
    );
    if (!this.#budget.take(part.length, share)) throw createServicerError('RELAY_SERVER_FULL');
    this.#bytes += part.length;
    this.#parts.push(part);
    return this.#bytes === this.#totalBytes ? Buffer.concat(this.#parts) : undefined;
  }

  /** Returns false once the upload has taken too long. */
  tick(): boolean {
    return ++this.#ticks <= UPLOAD_TICKS;
  }

  release(): void {
    this.#budget.release(this.#bytes);
    this.#parts = [];
    this.#bytes = 0;
  }
}
