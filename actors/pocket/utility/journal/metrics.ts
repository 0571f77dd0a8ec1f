import { Gauge, type Registry } from 'prom-client';
import { Histogram } from '../../../../runtime/plain-metrics.ts';

const SECONDS = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 5, 20];

/** The names date from when the journal was a table. */
export function journalMetrics(registry: Registry, size: () => number) {
  const registers = [registry];
  return {
    seconds: new Histogram({
      name: 'potoroo_persistence_journal_seconds',
      help: 'Time to store accepted transactions before the client gets its response',
      buckets: SECONDS,
      registers,
    }),
    transactions: new Gauge({
      name: 'potoroo_persistence_journal_transactions',
      help: 'Accepted transactions that are not yet in a block; grows if blocks do not keep up',
      registers,
      collect() {
        this.set(size());
      },
    }),
  };
}
