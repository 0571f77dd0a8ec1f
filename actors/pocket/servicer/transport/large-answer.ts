import { ANSWER_WINDOW_BYTES, encodeFrame, FRAME, PART_BYTES, partCost } from '#actors/pocket/relay/wire/frames.ts';
import { type FrameChannel, type FrameSource, TICK_MS } from '#runtime/io/http/frame-channel.ts';

/** A gateway grants credit for a large answer as the parts arrive. If it stops for this long, the rest is dropped. */
const STALL_TICKS = 30_000 / TICK_MS;

/** Sends a signed and recorded answer in parts, as fast as the gateway grants credit. */
export class LargeAnswer implements FrameSource {
  readonly #id: number;
  readonly #channel: FrameChannel;
  #rest: Uint8Array;
  #credit = ANSWER_WINDOW_BYTES;
  #stalledTicks = 0;
  #resolve: (() => void) | undefined;

  constructor(id: number, payload: Uint8Array, channel: FrameChannel) {
    this.#id = id;
    this.#rest = payload;
    this.#channel = channel;
  }

  /** Resolves after the last part, or when the answer is given up. */
  send(): Promise<void> {
    return new Promise((resolve) => {
      this.#resolve = resolve;
      this.#channel.wake(this);
    });
  }

  nextFrame(): Uint8Array | undefined {
    const part = this.#rest.subarray(0, PART_BYTES);
    if (this.#resolve === undefined || partCost(part.length) > this.#credit) return undefined;
    this.#credit -= partCost(part.length);
    this.#stalledTicks = 0;
    this.#rest = this.#rest.subarray(part.length);
    if (this.#rest.length === 0) this.cancel();
    return encodeFrame(FRAME.PART, this.#id, 0, part);
  }

  credit(bytes: number): void {
    this.#credit += bytes;
    this.#channel.wake(this);
  }

  tick(): void {
    if (this.#resolve !== undefined && ++this.#stalledTicks > STALL_TICKS) this.cancel();
  }

  cancel(): void {
    if (this.#resolve === undefined) return;
    this.#resolve();
    this.#resolve = undefined;
    this.#rest = new Uint8Array();
  }
}
