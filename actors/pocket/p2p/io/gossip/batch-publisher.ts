import type { Clock } from '../../../../../runtime/clock.ts';
import type { ByteList } from '../../../chain/encoding/byte-list.ts';
import { type Batch, Batcher } from '../../core/batcher.ts';
import type { Host } from '../libp2p-host.ts';
import type { P2pMetrics } from '../metrics.ts';
import { hasRecipients } from './gossipsub-limits.ts';

/** Concurrent publishes. Gossipsub copies each batch for every peer. */
const MAX_PUBLISHING = 64;
/** Polling interval while batches wait for a first peer. */
const WAIT_MS = 250;

/** Publishes transactions on one topic, in batches. */
export class BatchPublisher {
  readonly #host: Host;
  readonly #topic: string;
  readonly #clock: Clock;
  readonly #metrics: P2pMetrics;
  readonly #batcher = new Batcher();
  #cancelFlush: (() => void) | undefined;
  #publishing = 0;
  /** Batches waiting for a first peer, oldest first. */
  readonly #waiting: Batch[] = [];
  #cancelWait: (() => void) | undefined;

  constructor(host: Host, topic: string, { clock, metrics }: { clock: Clock; metrics: P2pMetrics }) {
    this.#host = host;
    this.#topic = topic;
    this.#clock = clock;
    this.#metrics = metrics;
  }

  /** Takes a transaction as `Batcher.add` does. Call `scheduleFlush` after the last one. */
  add(list: ByteList, start: number, end: number, nowMs: number): void {
    this.#publish(this.#batcher.add(list, start, end, nowMs));
  }

  /** Publishes the unfinished batch when it is due. */
  scheduleFlush(): void {
    const { dueMs } = this.#batcher;
    if (dueMs === undefined || this.#cancelFlush !== undefined) return;
    this.#cancelFlush = this.#clock.after(Math.max(0, dueMs - this.#clock.monotonicMs()), () => {
      this.#cancelFlush = undefined;
      this.#publish(this.#batcher.take());
    });
  }

  stop(): void {
    this.#cancelFlush?.();
    this.#cancelWait?.();
  }

  /** A batch published to no peer would still count as seen for a minute, so it waits for the first peer. */
  #publish(batch: Batch | undefined): void {
    if (batch === undefined) return;
    if (!hasRecipients(this.#host.services.pubsub, this.#topic)) {
      this.#wait(batch);
      return;
    }
    if (this.#publishing >= MAX_PUBLISHING) {
      this.#metrics.dropped.inc({ what: 'gossip_out' }, batch.transactions);
      return;
    }
    this.#publishing++;
    this.#host.services.pubsub
      .publish(this.#topic, batch.bytes)
      .then(() => this.#metrics.moved('gossip', 'out', batch.bytes.length, batch.transactions))
      .catch(() => this.#metrics.dropped.inc({ what: 'gossip_out' }, batch.transactions))
      .finally(() => this.#publishing--);
  }

  #wait(batch: Batch): void {
    this.#waiting.push(batch);
    if (this.#waiting.length > MAX_PUBLISHING) {
      this.#metrics.dropped.inc({ what: 'gossip_out' }, this.#waiting.shift()?.transactions);
    }
    this.#cancelWait ??= this.#clock.after(WAIT_MS, () => {
      this.#cancelWait = undefined;
      for (const one of this.#waiting.splice(0)) this.#publish(one);
    });
  }
}
