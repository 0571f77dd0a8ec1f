import * as z from 'zod';
import { listTxHashes, MAX_HASH_BLOCKS } from '#api/routes/blocks.ts';
import { Connection } from './connection.ts';
import { parseBody } from './response-reader.ts';

/** The delay after a failed poll, when the node is down or busy. */
const RETRY_MS = 250;

const blocksSchema = z.array(z.object({ height: z.int(), hashes: z.array(z.string()) }));

interface FollowerOptions {
  /** It follows the first, and moves to the next whenever one fails. */
  readonly urls: readonly string[];
  /** The block before the first. */
  readonly height: number;
  readonly pollMs: number;
  onBlock(height: number, hashes: readonly string[]): void;
}

/** Reports the blocks that a node has durably committed, each once and in order. */
export class BlockFollower {
  readonly #options: FollowerOptions;
  readonly #connections: Connection[];
  #height: number;
  #failures = 0;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.#connections = options.urls.map((url) => new Connection(url));
    this.#height = options.height;
    void this.#poll();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const connection of this.#connections) connection.close();
  }

  async #poll(): Promise<void> {
    const path = `${listTxHashes.path}?from=${this.#height + 1}&to=${this.#height + MAX_HASH_BLOCKS}`;
    const response = await this.#connections[this.#failures % this.#connections.length]!.request(path);
    if (this.#isClosed) return;
    const blocks = blocksSchema.safeParse(parseBody(response)).data;
    const before = this.#height;
    if (blocks === undefined) this.#failures++;
    for (const { height, hashes } of blocks ?? []) {
      if (height === this.#height + 1) this.#options.onBlock(++this.#height, hashes);
    }
    const waitMs = this.#height > before + 1 ? 0 : this.#options.pollMs;
    this.#timer = setTimeout(() => void this.#poll(), blocks === undefined ? RETRY_MS : waitMs);
  }
}
