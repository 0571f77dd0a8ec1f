/** A round may pay for a block twice, on the leader and then on the replicas. Half of it is left for the network. */
const ROUND_SHARE = 1 / 4;
/** Below this time, most of a block's cost is fixed, so a smaller one would not be much quicker. */
const MIN_AIM_MS = 300;
/** Slow blocks lengthen the timeout. Without this limit, the two could keep raising each other. */
const MAX_AIM_MS = 1_000;
/** Smaller blocks are too noisy to measure. This is also the lowest limit that is ever returned. */
const MIN_MESSAGES = 100;
/** Cold code is many times slower. A block may have this many messages, plus twice as many as all blocks before it. */
const FIRST_MESSAGES = 1_000;

/** What a block or a mempool holds: only plain transfers, or also other messages, which cost several times as much. */
export type Content = 'transfers' | 'mixed';

/**
 * Limits a proposal to the messages that this machine has recently processed in a quarter of a round. Under load, blocks
 * shrink, so rounds do not time out.
 */
export class AdaptiveBlockSize {
  /** Null until a proposal has had a round to fit in. */
  #timeoutMs: number | null = null;
  #processed = 0;
  /** The time for one message in all blocks, and in those of transfers alone. 0 until such a block was late. */
  readonly #eachMs: Record<Content, number> = { mixed: 0, transfers: 0 };

  /** Takes the current timeout of round 0. */
  setTimeout(timeoutMs: number): void {
    this.#timeoutMs = timeoutMs;
  }

  /** Records the work of building or executing a block. It must not include a fixed delay, such as a flush. */
  note(content: Content, messages: number, workMs: number): void {
    this.#processed += messages;
    const costs = this.#eachMs;
    costs.mixed = this.#nextCostMs(costs.mixed, messages, workMs);
    if (content === 'transfers') costs.transfers = this.#nextCostMs(costs.transfers, messages, workMs);
  }

  /** @param most the configured maximum */
  messages(content: Content, most: number): number {
    const eachMs = this.#eachMs[content];
    const measured = eachMs === 0 ? most : Math.max(MIN_MESSAGES, Math.floor(this.#aimMs / eachMs));
    const warmed = this.#timeoutMs === null ? most : FIRST_MESSAGES + 2 * this.#processed;
    return Math.min(most, measured, warmed);
  }

  get #aimMs(): number {
    return Math.min(MAX_AIM_MS, Math.max(MIN_AIM_MS, ROUND_SHARE * (this.#timeoutMs ?? 0)));
  }

  #nextCostMs(knownMs: number, messages: number, tookMs: number): number {
    if (messages < MIN_MESSAGES) {
      // A low limit may be what keeps blocks too small to measure. Each one in time doubles it, up to that of a start.
      const easedMs = Math.min(knownMs, this.#aimMs / MIN_MESSAGES) / 2;
      return tookMs > this.#aimMs ? knownMs : Math.min(knownMs, Math.max(easedMs, this.#aimMs / FIRST_MESSAGES));
    }
    const eachMs = tookMs / messages;
    // The geometric mean forgets a stall, or the cold code of a start, within a few blocks.
    if (eachMs <= knownMs) return Math.sqrt(knownMs * eachMs);
    // A block that was in time never lowers the limit: the smaller it is, the more of its time is a fixed cost.
    if (tookMs <= this.#aimMs) return knownMs;
    return knownMs === 0 ? eachMs : (knownMs + eachMs) / 2;
  }
}

/** The part of a limit that consensus allows after failed rounds. */
export function scaleLimit(limit: number, share = 1): number {
  return Math.min(limit, Math.max(MIN_MESSAGES, Math.floor(limit * share)));
}
