import { invariant } from '#runtime/errors.ts';
import { FRAME_FILL_BYTES, type SendQueueLimits } from '../send-queue.ts';
import { type Envelope, envelopeBytes } from './envelope.ts';

interface Lane {
  readonly items: Envelope[];
  bytes: number;
}

/**
 * The envelopes that wait for a sentry link. All of a validator's traffic shares that link, so each source has a lane
 * with its own limit, and the lanes take turns. A source that floods the link loses only its own oldest envelopes.
 */
export class FairQueue {
  readonly #limits: SendQueueLimits;
  /** The lanes that are not empty, in the order of their turns. */
  readonly #lanes = new Map<string, Lane>();

  /** @param limits of each lane */
  constructor(limits: SendQueueLimits) {
    this.#limits = limits;
  }

  /** Returns how many envelopes were dropped for this one. */
  push(source: string, item: Envelope): number {
    const lane = this.#lanes.get(source) ?? { items: [], bytes: 0 };
    this.#lanes.set(source, lane);
    lane.items.push(item);
    lane.bytes += envelopeBytes(item);
    const { maxMessages, maxBytes } = this.#limits;
    let dropped = 0;
    for (; lane.items.length > 1 && (lane.items.length > maxMessages || lane.bytes > maxBytes); dropped++) shift(lane);
    return dropped;
  }

  /**
   * Takes about one frame of small envelopes, and at most one that needs fragments.
   * @param acceptsLarge false while the previous large one is being sent
   */
  take(acceptsLarge: boolean): Envelope[] {
    const taken: Envelope[] = [];
    let smallBytes = 0;
    let hasRoomForLarge = acceptsLarge;
    // A lane that has had its turn moves to the end, where this loop meets it again.
    for (const [source, lane] of this.#lanes) {
      if (smallBytes >= FRAME_FILL_BYTES) break;
      invariant(lane.items[0] !== undefined, 'an empty lane has no turn');
      const bytes = envelopeBytes(lane.items[0]);
      if (bytes <= FRAME_FILL_BYTES) smallBytes += bytes;
      else if (hasRoomForLarge) hasRoomForLarge = false;
      else continue;
      taken.push(shift(lane));
      this.#lanes.delete(source);
      if (lane.items.length > 0) this.#lanes.set(source, lane);
    }
    return taken;
  }
}

function shift(lane: Lane): Envelope {
  const item = lane.items.shift()!;
  lane.bytes -= envelopeBytes(item);
  return item;
}
