import type { Stream } from '@libp2p/interface';
import type { Clock } from '#runtime/clock.ts';
import { encodeFrame, FRAME_HEADER_BYTES } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { FRAME_TIP } from '../../core/frame-kinds.ts';
import { MAX_TRACKED_PEERS, type Violation } from '../../core/score.ts';
import { encodeTip } from '../../core/sync/announcement.ts';
import type { P2pMetrics } from '../metrics.ts';
import { RECENT_BLOCKS, type RecentBlock, type RecentBlocks } from './recent-blocks.ts';
import { watchSending } from './send-watch.ts';

/** Opening a stream subscribes to the height and hash of each new block. */
export const TIPS_PROTOCOL = '/potoroo/tips/1.0.0';
/** The same, with each block and its commit QC pushed after its announcement. */
export const BLOCKS_PROTOCOL = '/potoroo/blocks/1.0.0';

/** The pause after each announcement, so a follower gets at most 40 a second. */
export const ANNOUNCE_PAUSE_MS = 25;
/** The pause after a jump of the tip. The node is catching up, and its followers only need to know how far it is. */
const JUMP_PAUSE_MS = RECENT_BLOCKS * ANNOUNCE_PAUSE_MS;
/** A follower subscribes once per connection, and again when it changes its source or restarts. */
const SUBSCRIBE_RATE = { perSecond: 2, burst: 20 };

export interface AnnouncerOptions {
  readonly recent: RecentBlocks;
  readonly clock: Clock;
  readonly metrics: P2pMetrics;
  offence(peerId: string, offence: Violation, error?: unknown): void;
}

interface Follower {
  readonly peerId: string;
  readonly stream: FramedStream;
  readonly wantsBlocks: boolean;
  /** The last height that it was sent, or null before the first. */
  height: bigint | null;
  /** True from the choice of an announcement until it is sent and its pause is over. */
  isBusy: boolean;
  /** Set while an announcement is being written. Ends the watch. */
  endWatch: (() => void) | null;
  pauseMs: number;
}

/**
 * Announces committed blocks to the peers that subscribe. A follower has no queue, only the last height that it was
 * sent, so a slow one delays nobody and holds at most one block in memory.
 */
export class Announcer {
  readonly #options: AnnouncerOptions;
  readonly #rates = new RateLimiter(SUBSCRIBE_RATE, MAX_TRACKED_PEERS);
  /** By peer id. */
  readonly #followers = new Map<string, Follower>();
  #isScheduled = false;

  constructor(options: AnnouncerOptions) {
    this.#options = options;
  }

  get followers(): number {
    return this.#followers.size;
  }

  /** Accepts a subscription, which replaces the peer's previous one. */
  accept(stream: Stream, peerId: string): void {
    const { clock, recent, offence } = this.#options;
    if (!this.#rates.take(peerId, 1, clock.monotonicMs())) {
      offence(peerId, 'sync_rate');
      stream.abort(new Error('too many subscriptions'));
      return;
    }
    this.#followers.get(peerId)?.stream.abort('replaced by a newer stream');
    const follower: Follower = {
      peerId,
      // A follower sends nothing.
      stream: new FramedStream(stream, 0, clock, {
        frame: () => this.#drop(follower, 'sync_malformed'),
        writable: () => this.#onSent(follower),
        broken: (what, error) => offence(peerId, what, error),
        closed: () => this.#onClosed(follower),
      }),
      wantsBlocks: stream.protocol === BLOCKS_PROTOCOL,
      height: null,
      isBusy: false,
      endWatch: null,
      pauseMs: 0,
    };
    this.#followers.set(peerId, follower);
    void recent.loadTip().then(() => this.#announce(follower));
  }

  /** The tip has moved. Blocks that were committed together are considered together. */
  onCommitted(): void {
    if (this.#isScheduled || this.#followers.size === 0) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      for (const follower of this.#followers.values()) void this.#announce(follower);
    });
  }

  /** Sends the follower's next block if that is a recent one. Otherwise skips to the tip, and sends no block. */
  async #announce(follower: Follower): Promise<void> {
    const { recent, clock, metrics } = this.#options;
    const { tip } = recent;
    const { stream, height } = follower;
    if (!tip || follower.isBusy || !this.#isSubscribed(follower) || (height !== null && height >= tip.height)) return;
    follower.isBusy = true;
    const next = height === null ? undefined : recent.find(height + 1n);
    const isPushed = next !== undefined && follower.wantsBlocks;
    const announced = isPushed ? next : tip;
    const frames = framesOf(announced, isPushed ? await recent.frameOf(next) : null);
    if (!this.#isSubscribed(follower)) return;
    follower.height = announced.height;
    follower.pauseMs = next || height === null ? ANNOUNCE_PAUSE_MS : JUMP_PAUSE_MS;
    follower.endWatch = watchSending(stream, clock, () => this.#drop(follower, 'sync_idle'));
    stream.write(...frames);
    const bytes = frames.reduce((sum, { length }) => sum + length, 0);
    metrics.moved('announce', 'out', bytes, 1);
  }

  #onSent(follower: Follower): void {
    if (!follower.endWatch) return;
    follower.endWatch();
    follower.endWatch = null;
    this.#options.clock.after(follower.pauseMs, () => {
      follower.isBusy = false;
      void this.#announce(follower);
    });
  }

  #drop({ peerId, stream }: Follower, offence: Violation): void {
    stream.abort(offence);
    this.#options.offence(peerId, offence);
  }

  #onClosed(follower: Follower): void {
    follower.endWatch?.();
    follower.stream.abort('unsubscribed');
    if (this.#isSubscribed(follower)) this.#followers.delete(follower.peerId);
  }

  #isSubscribed(follower: Follower): boolean {
    return this.#followers.get(follower.peerId) === follower;
  }
}

function framesOf({ height, blockHash }: RecentBlock, blockFrame: Uint8Array | null): Uint8Array[] {
  const pushBytes = blockFrame ? blockFrame.length - FRAME_HEADER_BYTES : 0;
  const tipFrame = encodeFrame(FRAME_TIP, encodeTip({ height, blockHash, pushBytes }));
  return blockFrame ? [tipFrame, blockFrame] : [tipFrame];
}
