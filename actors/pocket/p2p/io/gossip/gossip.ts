import { type ByteList, LENGTH_BYTES, splitByteList } from '../../../chain/encoding/byte-list.ts';
import '../../../../../runtime/libp2p/promise-with-resolvers.ts';
import { TopicValidatorResult } from '@libp2p/gossipsub';
import type { Clock } from '../../../../../runtime/clock.ts';
import { RateLimiter } from '../../../../../runtime/rate-limiter.ts';
import { type Batch, Batcher, batchLimits } from '../../core/batcher.ts';
import { checkList } from '../../core/list.ts';
import type { Violation } from '../../core/score.ts';
import { GOSSIP_BUFFER_BYTES, type Host } from '../libp2p-host.ts';
import type { P2pMetrics } from '../metrics.ts';
import { hasRecipients, limitGossipsub } from './gossipsub-limits.ts';

/**
 * Gossip rate limit per peer: about 16,000 transactions a second, several times what blocks can take. The burst covers a
 * peer that was disconnected for a few seconds.
 */
const RATE = { perSecond: 4 * 1024 * 1024, burst: 16 * 1024 * 1024 };
/** Batch rate limit for non-validators. A node sends at most 50 batches a second, whatever its load. */
const STRANGE_RATE = { perSecond: 100, burst: 200 };
/** Concurrent publishes. Gossipsub copies each batch for every peer. */
const MAX_PUBLISHING = 64;
/**
 * Transactions from validators are collected for up to this long, because waking utility costs more than queueing a
 * hundred. A fifth of the usual block interval.
 */
const GATHER_MS = 100;
/** This many are delivered immediately. */
const GATHERED = 256;
/** Polling interval while batches wait for a first peer. */
const WAIT_MS = 250;

export function gossipTopic(networkId: string): string {
  return `potoroo/tx/${networkId}/1`;
}

export interface GossipEvents {
  /** False while utility cannot take more. */
  ready(): boolean;
  /** @param isForwarded false if the transactions may be forwarded only after they are admitted */
  transactions(transactions: ByteList, peerId: string, isForwarded: boolean): void;
  /** Whether a peer is an authenticated validator. */
  isValidator(peerId: string): boolean;
  /** The rate limit of messages on another topic, which are smaller and more frequent than batches. */
  admitsOther(peerId: string): boolean;
  offence(peerId: string, offence: Violation, error?: unknown): void;
  /** Whether a peer is connected with another one. */
  hears(peerId: string, other: string): boolean;
}

/** Transaction gossip. */
export class Gossip {
  readonly #host: Host;
  readonly #topic: string;
  readonly #clock: Clock;
  readonly #metrics: P2pMetrics;
  readonly #events: GossipEvents;
  readonly #limits: ReturnType<typeof batchLimits>;
  readonly #rates: RateLimiter;
  readonly #strangeRates: RateLimiter;
  readonly #batcher = new Batcher();
  #cancelFlush: (() => void) | undefined;
  #publishing = 0;
  /** Batches waiting for a first peer, oldest first. */
  readonly #waiting: Batch[] = [];
  #cancelWait: (() => void) | undefined;
  /** Transactions from validators that have not been delivered yet. */
  readonly #gathered: (Batch & { peerId: string })[] = [];
  #cancelGather: (() => void) | undefined;

  constructor(
    host: Host,
    options: { topic: string; maxTransactionBytes: number; maxPeers: number; clock: Clock; metrics: P2pMetrics },
    events: GossipEvents,
  ) {
    this.#host = host;
    this.#topic = options.topic;
    this.#clock = options.clock;
    this.#metrics = options.metrics;
    this.#events = events;
    this.#limits = batchLimits(options.maxTransactionBytes);
    this.#rates = new RateLimiter(RATE, options.maxPeers);
    this.#strangeRates = new RateLimiter(STRANGE_RATE, options.maxPeers);
  }

  start(): void {
    const { pubsub } = this.#host.services;
    limitGossipsub(pubsub, {
      maxWaitingBytes: GOSSIP_BUFFER_BYTES / 2,
      admits: (peerId, bytes, topic) => {
        const nowMs = this.#clock.now();
        const isWithinCount =
          topic === this.#topic
            ? this.#events.isValidator(peerId) || this.#strangeRates.take(peerId, 1, nowMs)
            : this.#events.admitsOther(peerId);
        const isAdmitted = isWithinCount && this.#rates.take(peerId, bytes, nowMs);
        if (isAdmitted) this.#metrics.moved('gossip', 'in', bytes, 0);
        else this.#events.offence(peerId, 'gossip_rate');
        return isAdmitted;
      },
      hears: (peerId, source) => this.#events.hears(peerId, source),
      dropped: (messages) => this.#metrics.dropped.inc({ what: 'gossip_out_slow' }, messages),
    });
    pubsub.topicValidators.set(this.#topic, (peer, { data }) => this.#take(peer.toString(), data));
    pubsub.subscribe(this.#topic);
  }

  /** Peers subscribed to the topic. */
  get peers(): number {
    return this.#host.services.pubsub.getSubscribers(this.#topic).length;
  }

  reaches(peerId: string): boolean {
    return this.#host.services.pubsub.getSubscribers(this.#topic).some((peer) => peer.toString() === peerId);
  }

  stop(): void {
    this.#cancelFlush?.();
    this.#cancelWait?.();
    this.#cancelGather?.();
  }

  /** Gossips transactions in batches. An oversized transaction is a bug in the caller and is dropped. */
  send(transactions: ByteList): void {
    const { starts, ends } = splitByteList(transactions);
    const nowMs = this.#clock.monotonicMs();
    for (let index = 0; index < starts.length; index++) {
      const length = ends[index]! - starts[index]!;
      if (length === 0 || length > this.#limits.maxItemBytes) {
        this.#metrics.dropped.inc({ what: 'gossip_out_size' });
        continue;
      }
      this.#publish(this.#batcher.add(transactions, starts[index]! - LENGTH_BYTES, ends[index]!, nowMs));
    }
    const { dueMs } = this.#batcher;
    if (dueMs === undefined || this.#cancelFlush !== undefined) return;
    this.#cancelFlush = this.#clock.after(Math.max(0, dueMs - this.#clock.monotonicMs()), () => {
      this.#cancelFlush = undefined;
      this.#publish(this.#batcher.take());
    });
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

  /**
   * Validates a new batch. A validator's batch is forwarded immediately. Anyone can be a non-validator peer, so its
   * transactions are forwarded only after utility admits them, which stops a flood here.
   */
  #take(peerId: string, data: Uint8Array): TopicValidatorResult {
    let transactions: number;
    try {
      transactions = checkList(data, this.#limits);
    } catch (error) {
      this.#events.offence(peerId, 'gossip_malformed', error);
      return TopicValidatorResult.Reject;
    }
    this.#metrics.moved('gossip', 'in', 0, transactions);
    const isPassedOn = this.#events.isValidator(peerId);
    if (isPassedOn) this.#gather({ bytes: data, transactions }, peerId);
    else this.#handOver({ bytes: data, transactions }, peerId, false);
    return isPassedOn ? TopicValidatorResult.Accept : TopicValidatorResult.Ignore;
  }

  #gather(batch: Batch, peerId: string): void {
    this.#gathered.push({ ...batch, peerId });
    if (this.#gathered.reduce((sum, { transactions }) => sum + transactions, 0) >= GATHERED) this.#endGathering();
    else this.#cancelGather ??= this.#clock.after(GATHER_MS, () => this.#endGathering());
  }

  #endGathering(): void {
    this.#cancelGather?.();
    this.#cancelGather = undefined;
    for (const batch of this.#gathered.splice(0)) this.#handOver(batch, batch.peerId, true);
  }

  #handOver({ bytes, transactions }: Batch, peerId: string, isForwarded: boolean): void {
    if (this.#events.ready()) this.#events.transactions(bytes, peerId, isForwarded);
    else this.#metrics.dropped.inc({ what: 'gossip_in' }, transactions);
  }
}
