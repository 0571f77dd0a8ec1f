import { MAX_HASH_BLOCKS } from '#api/routes/blocks.ts';
import { blockHashes } from '#sdk/node/block-hashes.ts';
import { NodeClient } from '#sdk/node/node-client.ts';

/** Measures committed transactions per second, from the blocks of the highest node. */
export class ThroughputMeter {
  readonly #clients: readonly NodeClient[];
  #height: number | null = null;
  #sinceMs = 0;
  #tps = 0;

  constructor(urls: readonly string[]) {
    this.#clients = urls.map((url) => new NodeClient(url, { timeoutMs: 3_000, retries: 0, connections: 1 }));
  }

  /** @param heights the nodes' heights, in the order of the URLs */
  async measure(heights: readonly (number | null)[]): Promise<number> {
    const height = Math.max(-1, ...heights.map((one) => one ?? -1));
    const client = this.#clients[heights.indexOf(height)];
    if (client === undefined) return 0;
    const last = this.#height;
    const now = performance.now();
    // The first sample, and the first after a long gap, only set the baseline.
    if (last === null || height - last >= MAX_HASH_BLOCKS) this.#mark(height, now, 0);
    else if (height > last) {
      const rows = await blockHashes(client, last + 1, height).catch(() => []);
      const transactions = rows.reduce((sum, row) => sum + row.hashes.length, 0);
      this.#mark(height, now, (transactions * 1_000) / (now - this.#sinceMs));
    }
    return this.#tps;
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  #mark(height: number, nowMs: number, tps: number): void {
    this.#height = height;
    this.#sinceMs = nowMs;
    this.#tps = tps;
  }
}
