import { TopicValidatorResult } from '@libp2p/gossipsub';
import { MAX_CHECKPOINT_VOTE_BYTES } from '#chain/ibc/checkpoint-vote.ts';
import type { Clock } from '#runtime/clock.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { MAX_TRACKED_PEERS, type Violation } from '../../core/score.ts';
import type { Verdict } from '../../protocol.ts';
import type { Host } from '../libp2p-host.ts';
import type { P2pMetrics } from '../metrics.ts';
import { hasRecipients } from './gossipsub-limits.ts';

/** Votes per peer. One peer may forward those of 1,000 validators, at two blocks a second. */
const RATE = { perSecond: 2_000, burst: 4_000 };
/** A vote for a later height waits this long for its block. After that it is no longer forwarded. */
const VERDICT_MS = 10_000;
/** Votes without a verdict, from all peers together. Further ones are dropped. */
const MAX_PENDING = 32_000;

const RESULTS: Readonly<Record<Verdict, TopicValidatorResult>> = {
  accept: TopicValidatorResult.Accept,
  ignore: TopicValidatorResult.Ignore,
  reject: TopicValidatorResult.Reject,
};

export function checkpointTopic(networkId: string): string {
  return `potoroo/checkpoint/${networkId}/1`;
}

export interface CheckpointGossipOptions {
  readonly topic: string;
  readonly clock: Clock;
  readonly metrics: P2pMetrics;
  /** Hands a vote to the checkpointer, which answers through `settle`. */
  vote(id: number, peerId: string, vote: Uint8Array): void;
  offence(peerId: string, offence: Violation): void;
}

/** Gossip of checkpoint votes. A vote is forwarded only after the checkpointer has verified it. */
export class CheckpointGossip {
  readonly #host: Host;
  readonly #options: CheckpointGossipOptions;
  readonly #rates = new RateLimiter(RATE, MAX_TRACKED_PEERS);
  readonly #pending = new Map<number, (verdict: Verdict) => void>();
  /** Starts at the time, so that a late verdict for an earlier incarnation matches no vote. */
  #lastId: number;

  constructor(host: Host, options: CheckpointGossipOptions) {
    this.#host = host;
    this.#options = options;
    this.#lastId = options.clock.now() * 1_000;
  }

  /** Joins or leaves the topic. */
  follow(isOn: boolean): void {
    const { pubsub } = this.#host.services;
    const { topic } = this.#options;
    if (isOn) {
      pubsub.topicValidators.set(topic, (peer, { data }) => this.#validate(peer.toString(), data));
      pubsub.subscribe(topic);
    } else {
      pubsub.unsubscribe(topic);
      this.stop();
    }
  }

  stop(): void {
    for (const settle of [...this.#pending.values()]) settle('ignore');
  }

  /** The peers that follow the topic. Only they understand a request for a checkpoint. */
  get peers(): string[] {
    return this.#host.services.pubsub.getSubscribers(this.#options.topic).map(String);
  }

  /** Whether the peer's rate limit allows another vote. */
  admits(peerId: string): boolean {
    return this.#rates.take(peerId, 1, this.#options.clock.now());
  }

  /** Drops the vote if no peer would get it, because gossipsub would then refuse to repeat it for a minute. */
  publish(vote: Uint8Array): void {
    const { pubsub } = this.#host.services;
    const { topic, metrics } = this.#options;
    if (!hasRecipients(pubsub, topic)) return;
    pubsub.publish(topic, vote).catch(() => metrics.dropped.inc({ what: 'checkpoint_out' }));
  }

  settle(id: number, verdict: Verdict): void {
    this.#pending.get(id)?.(verdict);
  }

  #validate(peerId: string, vote: Uint8Array): TopicValidatorResult | Promise<TopicValidatorResult> {
    const { clock, metrics, offence } = this.#options;
    if (vote.length > MAX_CHECKPOINT_VOTE_BYTES) {
      offence(peerId, 'checkpoint_invalid');
      return TopicValidatorResult.Reject;
    }
    if (this.#pending.size >= MAX_PENDING) {
      metrics.dropped.inc({ what: 'checkpoint_in' });
      return TopicValidatorResult.Ignore;
    }
    const id = ++this.#lastId;
    return new Promise((resolve) => {
      const cancel = clock.after(VERDICT_MS, () => this.settle(id, 'ignore'));
      this.#pending.set(id, (verdict) => {
        cancel();
        this.#pending.delete(id);
        resolve(RESULTS[verdict]);
      });
      this.#options.vote(id, peerId, vote);
    });
  }
}
