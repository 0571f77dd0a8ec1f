import type { Clock } from '../../../../runtime/clock.ts';

/** How long a height that was heard of counts as the latest: word of the next one may be lost. */
const TRUSTED_ms = 2_000;

/** The latest height as consensus tells it. Whoever looks for new blocks many times a second costs the database nothing. */
export class KnownTip {
  readonly #clock: Clock;
  #height = 0n;
  #until_ms = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The block of this height is committed. */
  heard(height: bigint): void {
    if (height < (this.height ?? 0n)) return;
    this.#height = height;
    this.#until_ms = this.#clock.monotonic_ms() + TRUSTED_ms;
  }

  /** The database has shown this height: it has a block a moment before consensus tells of it. */
  saw(height: bigint): void {
    if (height > this.#height) this.#height = height;
  }

  /** Null where nothing was heard lately. */
  get height(): bigint | null {
    return this.#clock.monotonic_ms() < this.#until_ms ? this.#height : null;
  }
}
