import type { MempoolItem, StorageProtocol, SubmitResult } from '#actors/byron/storage/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { type Clock, sleep } from '#runtime/clock.ts';
import { hasCode } from '#runtime/errors.ts';
import type { ReplyOf, RequestOf } from '#runtime/messaging/protocol.ts';
import type { Random } from '#runtime/random.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import { ChangeNotifier } from './change-notifier.ts';

/** Longer than a restart of storage. */
const WAIT_LIMIT_MS = 30_000;
const PASSING = ['ACTOR_RESTARTED', 'MAILBOX_FULL'];

type Asks = StorageProtocol['ask'];

/** The connections' client of the storage actor. Requests wait through a storage restart, so connections survive it. */
export class StorageClient {
  readonly #peer: Peer<StorageProtocol>;
  readonly #clock: Clock;
  readonly #random: Random;
  /** Notified when the selected chain changes. */
  readonly chain = new ChangeNotifier();
  readonly mempool = new ChangeNotifier();
  /** Counts storage restarts. Mempool tickets are valid only within one instance. */
  #incarnations = 1;

  constructor(peer: Peer<StorageProtocol>, clock: Clock, random: Random) {
    this.#peer = peer;
    this.#clock = clock;
    this.#random = random;
  }

  get incarnations(): number {
    return this.#incarnations;
  }

  replaced(): void {
    this.#incarnations++;
    this.chain.notify();
    this.mempool.notify();
  }

  async ask<K extends keyof Asks & string>(type: K, body: RequestOf<Asks[K]>): Promise<ReplyOf<Asks[K]>> {
    const deadlineMs = this.#clock.monotonicMs() + WAIT_LIMIT_MS;
    for (let failures = 0; ; failures++) {
      try {
        return await this.#peer.ask(type, body);
      } catch (error) {
        const isPassing = PASSING.some((code) => hasCode(error, code));
        if (!isPassing || this.#clock.monotonicMs() > deadlineMs) throw error;
        await sleep(this.#clock, backoffMs(failures, this.#random.fraction(), 1_000));
      }
    }
  }

  /** Submits items to the mempool, and retries while it is full and the caller is still connected. */
  async submit(items: MempoolItem[], isWanted: () => boolean): Promise<readonly SubmitResult[]> {
    for (;;) {
      const { verdicts } = await this.ask('submit', { items, wait: true });
      if (!isWanted() || !verdicts.some(({ code }) => code === 'BYRON_MEMPOOL_FULL')) return verdicts;
    }
  }
}
