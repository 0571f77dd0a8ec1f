import type { LayerHost } from '../../actor/layer.ts';

/** A value is unpacked, serialized, packed into a growing buffer and copied into a frame, all before a collection. */
const COPIES = 6;
/** A frame stays in memory until its last message has been handled. */
const QUEUE_FACTOR = 2;
/** The objects around one queued message. */
const MESSAGE_BYTES = 1_024;
/** Less than this is too little to count. */
const BYTES_PER_CHECK = 1 << 20;
const RELEASE_MS = 1_000;

/** Raises an actor's memory limits by what the library holds for its messages, which is not the actor's fault. */
export class Allowance {
  readonly #host: LayerHost;
  readonly #readHeld: () => { messages: number; bytes: number };
  #reservedBytes = 0;
  #largestBytes = 0;
  #uncountedBytes = 0;

  constructor(host: LayerHost, readHeld: () => { messages: number; bytes: number }) {
    this.#host = host;
    this.#readHeld = readHeld;
  }

  /** Call this for each message, and with the size of each large one. */
  grew(bytes: number): void {
    this.#uncountedBytes += bytes || MESSAGE_BYTES;
    if (this.#uncountedBytes < BYTES_PER_CHECK) return;
    this.#uncountedBytes = 0;
    this.#largestBytes = Math.max(this.#largestBytes, bytes);
    const wasReserved = this.#reservedBytes > 0;
    this.#reserve(Math.max(this.#reservedBytes, this.#neededBytes()), !wasReserved);
  }

  #neededBytes(): number {
    const { messages, bytes } = this.#readHeld();
    const neededBytes = MESSAGE_BYTES * messages + QUEUE_FACTOR * bytes + COPIES * this.#largestBytes;
    return neededBytes < BYTES_PER_CHECK ? 0 : neededBytes;
  }

  #reserve(bytes: number, startsTimer: boolean): void {
    this.#reservedBytes = bytes;
    this.#host.reserveMemory(bytes);
    if (bytes === 0 || !startsTimer) return;
    this.#host.clock.after(RELEASE_MS, () => {
      const neededBytes = this.#neededBytes();
      this.#largestBytes = 0;
      this.#reserve(neededBytes, true);
    });
  }
}
