import { setTimeout as sleep } from 'node:timers/promises';
import { MAX_HASH_BLOCKS } from '#api/routes/blocks.ts';
import { systemClock } from '#runtime/clock.ts';
import { blockHashes, latestHeight } from '#sdk/node/block-hashes.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** This sets the precision of commit latencies. */
const POLL_MS = 50;
/** The delay after a failed poll, when the node is down or busy. */
const RETRY_MS = 250;
/** The longest time that a node needs to respond again if it was killed as the load started. */
const START_TIMEOUT_MS = 60_000;

/** Follows one node's blocks and reports the transactions that it has durably committed. */
export class BlockFollower {
  readonly #client: NodeClient;
  readonly #onBlock: (height: number, hashes: readonly string[]) => void;
  #next: number | null = null;
  #stopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(client: NodeClient, onBlock: (height: number, hashes: readonly string[]) => void) {
    this.#client = client;
    this.#onBlock = onBlock;
  }

  /** Starts at the block after the latest one. @throws NODE_UNREACHABLE if the node stays down */
  async start(): Promise<void> {
    const tip = await this.#tip(systemClock.monotonicMs() + START_TIMEOUT_MS);
    this.#next = tip + 1;
    this.#onBlock(tip, []);
    this.#later(0);
  }

  async #tip(deadlineMs: number): Promise<number> {
    for (;;) {
      try {
        return await latestHeight(this.#client);
      } catch (error) {
        if (this.#stopped || systemClock.monotonicMs() > deadlineMs) throw error;
        await sleep(RETRY_MS);
      }
    }
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  #later(waitMs: number): void {
    if (this.#stopped) return;
    this.#timer = setTimeout(() => {
      this.#poll().then(
        (more) => this.#later(more ? 0 : POLL_MS),
        () => this.#later(RETRY_MS),
      );
    }, waitMs);
  }

  /** Returns true if more blocks may already be available. */
  async #poll(): Promise<boolean> {
    const from = this.#next ?? 0;
    const rows = await blockHashes(this.#client, from, from + MAX_HASH_BLOCKS - 1);
    for (const row of rows) this.#onBlock(row.height, row.hashes);
    this.#next = (rows.at(-1)?.height ?? from - 1) + 1;
    return rows.length > 1;
  }
}
