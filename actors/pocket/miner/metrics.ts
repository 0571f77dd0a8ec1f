import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

export function minerMetrics(registry: Registry) {
  const { counter, gauge } = metricFactory(registry, 'potoroo_miner');
  const relays = counter(
    'relays_settled',
    'Logged relays of settled sessions, by state: paid or lost. Lost relays include those that were never claimed.',
    'state',
  );
  // Prometheus sees the first loss as an increase only if the series existed before it.
  for (const state of ['paid', 'lost']) relays.inc({ state }, 0);
  return {
    relays,
    recorded: counter('relays_recorded', 'Relays recorded for claiming.'),
    open: gauge('logs', 'Relay logs of unsettled sessions.'),
    leases: gauge('leases', 'Servicers for which this relayer holds the lease on Valkey, and therefore claims.'),
    settled: counter('upokt', 'uPOKT by state: claimed, paid (the share of the servicer) or lost.', 'state'),
    refused: counter(
      'transactions_refused',
      'Claims and proofs that the node rejected, by result code. The miner retries them.',
      'code',
    ),
  };
}
export type MinerMetrics = ReturnType<typeof minerMetrics>;
