import type { Clock } from '#runtime/clock.ts';
import type { PersistenceMetrics } from '../../metrics.ts';
import type { Database } from '../database.ts';
import { readExtent } from '../read-chain.ts';
import { readTableSizes, readVolume, sumSizes } from './disk-usage.ts';

/** Prometheus' usual scrape interval. */
const INTERVAL_MS = 15_000;

interface GaugeOptions {
  readonly database: Database;
  readonly clock: Clock;
  readonly metrics: PersistenceMetrics;
  /** A directory on each volume, by its label. */
  readonly volumes: Readonly<Record<string, string | undefined>>;
}

/** Keeps the metrics of the database's size and of the free disk space current. */
export class DiskGauges {
  readonly #options: GaugeOptions;
  #isStopped = false;
  #cancelTimer = (): void => undefined;

  constructor(options: GaugeOptions) {
    this.#options = options;
  }

  /** Measures now, and then periodically. */
  async start(): Promise<void> {
    await this.#measureVolumes();
    // The database monitor reports a server that is down. The gauges keep their last values.
    await this.#measureDatabase().catch(() => undefined);
    if (!this.#isStopped) this.#cancelTimer = this.#options.clock.after(INTERVAL_MS, () => void this.start());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  async #measureVolumes(): Promise<void> {
    const { volumes, metrics } = this.#options;
    for (const [volume, directory] of Object.entries(volumes)) {
      const size = directory === undefined ? null : await readVolume(directory);
      if (size === null) continue;
      metrics.diskFreeBytes.set({ volume }, size.freeBytes);
      metrics.diskBytes.set({ volume }, size.totalBytes);
    }
  }

  async #measureDatabase(): Promise<void> {
    const { database, clock, metrics } = this.#options;
    const [tables, { blocksFrom }] = await database.run(clock.monotonicMs(), (sql) =>
      Promise.all([readTableSizes(sql), readExtent(sql)]),
    );
    metrics.databaseBytes.set(sumSizes(tables));
    metrics.earliestHeight.set(Number(blocksFrom));
  }
}
