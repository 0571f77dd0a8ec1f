import { setTimeout as sleep } from 'node:timers/promises';
import { broadcastTxsSync } from '#api/routes/transactions/broadcast.ts';
import { isAccepted } from '#chain/transactions/submission-codes.ts';
import { BlockFollower } from '#local-network/load/block-follower.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import type { Workload } from '../cluster/workload.ts';

const BATCH = 250;
const TICK_MS = 100;
/** For each node. Transfers that are due beyond this are not sent, and do not count as offered. */
const MAX_REQUESTS = 64;

/** Sends transfers at a rate, whatever the nodes answer, and never sends one again. */
export class OpenLoad {
  offered = 0;
  accepted = 0;
  /** Transfers by result code or error code. */
  readonly refused: Record<string, number> = {};
  /** When the first node showed each block. */
  readonly blockTimesMs: number[] = [];
  /** The hashes of the accepted transfers that no block has yet. */
  readonly uncommitted = new Set<string>();
  readonly #committed = new Set<string>();
  readonly #requests = new Set<Promise<void>>();
  readonly #clients: NodeClient[];
  readonly #source: ReturnType<Workload['supply']>;
  readonly #follower: BlockFollower;
  #height = 0n;
  #turn = 0;

  constructor(urls: readonly string[], workload: Workload) {
    this.#clients = urls.map((url) => new NodeClient(url, { connections: MAX_REQUESTS, retries: 0 }));
    this.#source = workload.supply();
    this.#follower = new BlockFollower(new NodeClient(urls[0]!), (height, hashes) => this.#onBlock(height, hashes));
  }

  get committed(): number {
    return this.#committed.size;
  }

  start(): Promise<void> {
    return this.#follower.start();
  }

  /** @param due the number of transfers that should have been sent after so many seconds of this call */
  async offer(seconds: number, due: (elapsedSeconds: number) => number): Promise<void> {
    const [beganMs, before] = [performance.now(), this.offered];
    for (let elapsed = 0; elapsed < seconds; elapsed = (performance.now() - beganMs) / 1_000) {
      const goal = before + Math.floor(due(elapsed));
      while (this.offered < goal && this.#requests.size < MAX_REQUESTS * this.#clients.length) {
        const request = this.#send(Math.min(BATCH, goal - this.offered)).finally(() => this.#requests.delete(request));
        this.#requests.add(request);
      }
      await sleep(TICK_MS);
    }
  }

  async answered(): Promise<void> {
    await Promise.all(this.#requests);
  }

  close(): void {
    this.#follower.stop();
    for (const client of this.#clients) client.close();
  }

  async #send(count: number): Promise<void> {
    const transfers = Array.from({ length: count }, () => this.#source.next(this.#height));
    const client = this.#clients[this.#turn++ % this.#clients.length]!;
    this.offered += count;
    try {
      const { results } = await client.call(broadcastTxsSync, { raw_hex_bytes: transfers.map(({ bytes }) => bytes) });
      for (const [index, { code }] of results.entries()) {
        if (isAccepted(code)) this.#accept(transfers[index]!.hash);
        else this.#refuse(String(code), 1);
      }
    } catch (error) {
      this.#refuse(toErrorRecord(error).code, count);
    }
  }

  #accept(hash: string): void {
    this.accepted++;
    if (!this.#committed.has(hash)) this.uncommitted.add(hash);
  }

  #refuse(code: string, count: number): void {
    this.refused[code] = (this.refused[code] ?? 0) + count;
  }

  #onBlock(height: number, hashes: readonly string[]): void {
    this.#height = BigInt(height);
    this.blockTimesMs.push(performance.now());
    for (const hash of hashes) {
      this.#committed.add(hash);
      this.uncommitted.delete(hash);
    }
  }
}
