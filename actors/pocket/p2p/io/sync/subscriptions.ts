import type { Connection, Stream } from '@libp2p/interface';
import { toHex } from '#chain/encoding/hex.ts';
import { MAX_QC_BYTES } from '#chain/encoding/sizes.ts';
import type { Announcement } from '#chain/sync/announcement.ts';
import type { Clock } from '#runtime/clock.ts';
import { FRAME_HEADER_BYTES } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import type { Random } from '#runtime/random.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { MAX_TRACKED_PEERS, type Violation } from '../../core/score.ts';
import { AnnouncementReader } from '../../core/sync/announcement.ts';
import { SLOW_PEER_TIMEOUT_MS } from '../libp2p-host.ts';
import type { P2pMetrics } from '../metrics.ts';
import { ANNOUNCE_PAUSE_MS, BLOCKS_PROTOCOL, TIPS_PROTOCOL } from './announcer.ts';

/** A quarter above what a peer sends at most. The burst covers those that a stalled link delivers at once. */
const RATE = { perSecond: 1_250 / ANNOUNCE_PAUSE_MS, burst: 200 };
/** A pushed block comes with its commit QC and a few bytes of encoding. */
const PUSH_OVERHEAD_BYTES = MAX_QC_BYTES + 64;

export interface SubscriptionsOptions {
  readonly maxBlockBytes: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: P2pMetrics;
  /** The connection to the peer with this address, if that peer has accepted this node. */
  connectionOf(address: Uint8Array): Connection | undefined;
  announced(from: Uint8Array, announcement: Announcement): void;
  offence(peerId: string, offence: Violation, error?: unknown): void;
}

interface Subscription {
  readonly address: Uint8Array;
  readonly wantsBlocks: boolean;
  /** Consecutive attempts that brought no announcement. */
  failures: number;
  isEnded: boolean;
  /** Closes the stream, or cancels the retry. */
  cancel(): void;
}

/** Subscribes a full node to every authenticated peer: to the blocks of its source, and the tips of the others. */
export class Subscriptions {
  readonly #options: SubscriptionsOptions;
  readonly #rates = new RateLimiter(RATE, MAX_TRACKED_PEERS);
  /** By hex address. */
  readonly #subscriptions = new Map<string, Subscription>();
  #peers: readonly Uint8Array[] = [];
  #isOn = false;
  /** The hex address of the source. */
  #source: string | null = null;

  constructor(options: SubscriptionsOptions) {
    this.#options = options;
  }

  get source(): string | null {
    return this.#source;
  }

  follow(isOn: boolean, source: Uint8Array | null): void {
    this.#isOn = isOn;
    this.#source = source && toHex(source);
    this.#update();
  }

  onPeersChanged(addresses: readonly Uint8Array[]): void {
    this.#peers = addresses;
    this.#update();
  }

  #update(): void {
    const wanted = new Map(this.#isOn ? this.#peers.map((address) => [toHex(address), address]) : []);
    for (const [hex, subscription] of this.#subscriptions) {
      if (wanted.has(hex) && subscription.wantsBlocks === (hex === this.#source)) continue;
      this.#subscriptions.delete(hex);
      subscription.isEnded = true;
      subscription.cancel();
    }
    for (const [hex, address] of wanted) {
      if (this.#subscriptions.has(hex)) continue;
      const wantsBlocks = hex === this.#source;
      const subscription = { address, wantsBlocks, failures: 0, isEnded: false, cancel: () => undefined };
      this.#subscriptions.set(hex, subscription);
      void this.#open(subscription);
    }
  }

  async #open(subscription: Subscription): Promise<void> {
    const connection = this.#options.connectionOf(subscription.address);
    if (connection === undefined) return this.#retry(subscription);
    try {
      const protocol = subscription.wantsBlocks ? BLOCKS_PROTOCOL : TIPS_PROTOCOL;
      const stream = await connection.newStream(protocol, { signal: AbortSignal.timeout(SLOW_PEER_TIMEOUT_MS) });
      if (subscription.isEnded) stream.abort(new Error('unsubscribed'));
      else this.#read(subscription, stream, connection.remotePeer.toString());
    } catch {
      this.#retry(subscription);
    }
  }

  #read(subscription: Subscription, stream: Stream, peerId: string): void {
    const { clock, metrics, maxBlockBytes, offence, announced } = this.#options;
    const reader = new AnnouncementReader(subscription.wantsBlocks ? maxBlockBytes + PUSH_OVERHEAD_BYTES : 0);
    const framed: FramedStream = new FramedStream(stream, reader.nextBytes, clock, {
      frame: (frame) => {
        const announcement = reader.read(frame);
        framed.maxPayloadBytes = reader.nextBytes;
        const count = announcement.block ? 0 : 1;
        metrics.moved('announce', 'in', FRAME_HEADER_BYTES + frame.payload.length, count);
        if (this.#rates.take(peerId, count, clock.monotonicMs())) {
          subscription.failures = 0;
          announced(subscription.address, announcement);
          return;
        }
        framed.abort('too many announcements');
        offence(peerId, 'announce_rate');
      },
      writable: () => undefined,
      broken: (what, error) => offence(peerId, what, error),
      closed: () => {
        framed.abort('ended by the peer');
        this.#retry(subscription);
      },
    });
    subscription.cancel = () => framed.abort('unsubscribed');
    // An end that arrives during the protocol negotiation is not reported to later listeners.
    if (stream.remoteWriteStatus === 'closed') framed.abort('ended by the peer');
  }

  #retry(subscription: Subscription): void {
    if (subscription.isEnded) return;
    const { clock, random } = this.#options;
    const delayMs = backoffMs(subscription.failures++, random.fraction());
    subscription.cancel = clock.after(delayMs, () => void this.#open(subscription));
  }
}
