/** A tip is old after this long, or after three intervals of empty blocks if that is longer. */
const MIN_OLD_MS = 10_000;
const OLD_BLOCKS = 3;
/** A node that has gained less than a tenth of this time on the chain within it is following new blocks. */
const WATCH_MS = 30_000;
/** With a wrong clock and irregular blocks, a node might never seem to have caught up. */
const MAX_WATCHES = 20;

/**
 * Tells whether a node has yet to catch up after starting on an old block, as after a rollback or a long stop. Its
 * journal then holds transactions that its peers have long since committed or seen expire.
 */
export class StartLag {
  readonly #oldMs: number;
  #hasCaughtUp = false;
  #watches = 0;
  #watched: { readonly sinceMs: number; readonly ageMs: number } | null = null;

  constructor(emptyBlockIntervalMs: number) {
    this.#oldMs = Math.max(MIN_OLD_MS, OLD_BLOCKS * emptyBlockIntervalMs);
  }

  get isBehind(): boolean {
    return this.#watched !== null && !this.#hasCaughtUp;
  }

  /**
   * Call for the tip at the start, and for each later one.
   * @param ageMs by this machine's clock. If that is wrong, the age stays high but stops falling
   * @param nowMs monotonic
   */
  onTip(ageMs: number, nowMs: number): void {
    this.#watched ??= { sinceMs: nowMs, ageMs };
    this.#hasCaughtUp ||= ageMs < this.#oldMs;
    if (nowMs - this.#watched.sinceMs < WATCH_MS) return;
    this.#hasCaughtUp ||= ++this.#watches >= MAX_WATCHES || Math.abs(this.#watched.ageMs - ageMs) < WATCH_MS / 10;
    this.#watched = { sinceMs: nowMs, ageMs };
  }
}
