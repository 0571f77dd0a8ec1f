import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { multiaddr } from '@multiformats/multiaddr';
import { gossipTopic } from '#actors/pocket/p2p/io/gossip/topics.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { startUnknownPeer } from '#test/support/faults/unknown-peer.ts';

const BURST_MS = 10;
/** Delay before reconnecting. */
const RETRY_MS = 1_000;
const TRANSACTION_BYTES = 200;

/** A peer that gossips invalid transactions. When disconnected, it reconnects under a new identity. */
export class Flood {
  readonly #address: string;
  readonly #topic: string;
  readonly #burst: number;
  #isOver = false;
  #running: Promise<void>;
  sent = 0;
  identities = 0;

  constructor({ address, networkId, rate }: { address: string; networkId: string; rate: number }) {
    this.#address = address;
    this.#topic = gossipTopic(networkId);
    this.#burst = (rate * BURST_MS) / 1_000;
    this.#running = this.#run();
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      this.identities++;
      await this.#connectAndPublish();
      await sleep(RETRY_MS);
    }
  }

  async #connectAndPublish(): Promise<void> {
    const peer = await startUnknownPeer();
    try {
      // The node may refuse the connection, or close it at any time.
      const connection = await peer.dial(multiaddr(this.#address));
      const { pubsub } = peer.services;
      pubsub.subscribe(this.#topic);
      while (connection.status === 'open' && !this.#isOver) {
        const next = sleep(BURST_MS);
        if (pubsub.getSubscribers(this.#topic).length > 0) await this.#publish(pubsub);
        await next;
      }
    } catch {
      return;
    } finally {
      await peer.stop();
    }
  }

  async #publish(pubsub: { publish(topic: string, bytes: Uint8Array): Promise<unknown> }): Promise<void> {
    for (let i = 0; i < this.#burst; i++) {
      await pubsub.publish(this.#topic, joinByteList([randomBytes(TRANSACTION_BYTES)]));
      this.sent++;
    }
  }
}
