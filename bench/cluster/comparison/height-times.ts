import { blockHashes } from '#sdk/node/block-hashes.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { sum } from '../../support/sums.ts';

/** Times heights from outside, so that stages which overlap count once. The validators must share this machine's clock. */
export class HeightTimes {
  readonly #urls: readonly string[];
  readonly #stop = new AbortController();
  /** For each validator, when it entered each height. */
  readonly #entered: Promise<Map<number, number>[]>;

  constructor(urls: readonly string[]) {
    this.#urls = urls;
    this.#entered = Promise.all(urls.map((url) => this.#watch(url)));
    // `finish` reports a failure.
    this.#entered.catch(() => undefined);
  }

  /**
   * The time per transaction in µs, over the blocks whose end was seen. A block lasts from its timestamp, which the
   * leader takes before it builds the block, until the last validator has entered the next height.
   */
  async finish(first: number, last: number): Promise<number> {
    this.close();
    const entered = await this.#entered;
    const blocks = await withClient(this.#urls[0]!, (client) => blockHashes(client, first, last));
    const seen = blocks.filter(({ height }) => entered.every((times) => times.has(height + 1)));
    const endMs = (height: number): number => Math.max(...entered.map((times) => times.get(height + 1)!));
    const elapsedMs = sum(seen.map(({ height, timestamp_ms }) => endMs(height) - timestamp_ms));
    return (1_000 * elapsedMs) / sum(seen.map(({ hashes }) => hashes.length));
  }

  close(): void {
    this.#stop.abort();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #watch(url: string): Promise<Map<number, number>> {
    const { signal } = this.#stop;
    return withClient(url, async (client) => {
      const times = new Map<number, number>();
      try {
        for await (const { height } of client.subscribe({ events: ['consensus'], signal })) {
          if (!times.has(Number(height))) times.set(Number(height), Date.now());
        }
      } catch (error) {
        if (!signal.aborted) throw error;
      }
      return times;
    });
  }
}
