import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

const SECONDS = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 5, 20];

/** The names date from when the journal was a table. */
export function journalMetrics(registry: Registry, size: () => number) {
  const { histogram, observed } = metricFactory(registry, 'potoroo_persistence_journal');
  return {
    seconds: histogram('seconds', 'Time to store accepted transactions before the client gets its response', SECONDS),
    transactions: observed(
      'transactions',
      'Accepted transactions that are not yet in a block; grows if blocks do not keep up',
      size,
    ),
  };
}
