import { setTimeout as sleep } from 'node:timers/promises';

/** Scrapes one node's metrics, and records every counter, bucket, sum or count that decreases. */
export class Scraper {
  /** The series that decreased, with both values. */
  readonly falls: string[] = [];
  /** The number of successful scrapes. */
  scrapes = 0;
  readonly #url: string;
  readonly #highest = new Map<string, number>();
  #stopped = false;
  #running: Promise<void> = Promise.resolve();

  /** @param url the base URL of the metrics server */
  constructor(url: string) {
    this.#url = `${url}/metrics`;
  }

  /** Scrapes repeatedly until it is stopped. */
  start(intervalMs: number): void {
    const run = async (): Promise<void> => {
      for (; !this.#stopped; await sleep(intervalMs)) await this.scrape();
    };
    this.#running = run();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  /** The current samples, or null if the server does not respond. */
  async scrape(): Promise<ReadonlyMap<string, number> | null> {
    const text = await fetch(this.#url, { headers: { connection: 'close' } })
      .then((response) => (response.ok ? response.text() : null))
      .catch(() => null);
    if (text === null) return null;
    this.scrapes++;
    const samples = new Map<string, number>();
    let grows = false;
    for (const line of text.split('\n')) {
      if (line.startsWith('# TYPE ')) grows = / (counter|histogram)$/.test(line);
      const [, series, value] = /^([^#].*) (\S+)$/.exec(line) ?? [];
      if (series === undefined) continue;
      samples.set(series, Number(value));
      if (grows) this.#compare(series, Number(value));
    }
    return samples;
  }

  #compare(series: string, value: number): void {
    const before = this.#highest.get(series) ?? 0;
    if (value < before) this.falls.push(`${series} was ${before}, is ${value}`);
    this.#highest.set(series, value);
  }
}
