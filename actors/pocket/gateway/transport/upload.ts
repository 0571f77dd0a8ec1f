import { encodeFrame, FRAME, PART_BYTES } from '#actors/pocket/relay/wire/frames.ts';
import type { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import type { FrameSource } from '#runtime/io/http/frame-channel.ts';
import type { PendingRelay } from './pending-relay.ts';

/** Sends the batch of one large relay in parts, so that other relays can pass it. */
export class Upload implements FrameSource {
  readonly #id: number;
  readonly #relay: PendingRelay;
  readonly #budget: ByteBudget;
  #batch: Uint8Array;
  #sentBytes = 0;

  /** @param batch its bytes are reserved in the budget. The upload releases them. */
  constructor(id: number, batch: Uint8Array, relay: PendingRelay, budget: ByteBudget) {
    this.#id = id;
    this.#batch = batch;
    this.#relay = relay;
    this.#budget = budget;
  }

  nextFrame(): Uint8Array | undefined {
    const start = this.#sentBytes;
    const { length } = this.#batch;
    if (start >= length) return undefined;
    this.#sentBytes += PART_BYTES;
    const part = this.#batch.subarray(start, this.#sentBytes);
    if (this.#sentBytes >= length) {
      this.#relay.isSent = true;
      this.release();
    }
    return encodeFrame(FRAME.UPLOAD, this.#id, start === 0 ? length : 0, part);
  }

  /** Drops what has not been sent. */
  release(): void {
    this.#budget.release(this.#batch.length);
    this.#batch = new Uint8Array();
  }
}
