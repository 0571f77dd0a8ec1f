import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

export function fishermanMetrics(registry: Registry) {
  const { collected, counter, gauge } = metricFactory(registry, 'potoroo_fisherman');
  let lowKeys: ReadonlySet<string> = new Set();
  collected(
    'low_balance',
    '1 for each key whose balance pays for fewer than 100 reports and their proofs.',
    ['address'],
    (gauge) => {
      gauge.reset();
      for (const address of lowKeys) gauge.set({ address }, 1);
    },
  );
  return {
    watch(balances: { readonly lowKeys: ReadonlySet<string> }): void {
      lowKeys = balances.lowKeys;
    },
    samples: counter(
      'samples',
      'Samples by result: correct, wrong, unanswered, or discarded (neither for nor against the servicer).',
      'service',
      'result',
    ),
    sessions: gauge('sessions', 'Current sessions by state: sampled, no_gateway, no_sampler or one_servicer.', 'state'),
    reports: counter('reports', 'Finished reports by state: paid, missed or fined.', 'state'),
    refused: counter(
      'transactions_refused',
      'Reports and proofs that the node rejected, by result code. The fisherman retries them.',
      'code',
    ),
  };
}
export type FishermanMetrics = ReturnType<typeof fishermanMetrics>;
