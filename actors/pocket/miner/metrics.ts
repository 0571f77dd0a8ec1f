import type { Registry } from 'prom-client';
import { type Earnings, NO_EARNINGS } from '#actors/pocket/relay/earnings/earnings.ts';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

export function minerMetrics(registry: Registry) {
  const { collected, counter, gauge, observed } = metricFactory(registry, 'potoroo_miner');
  const relays = counter(
    'relays_settled',
    'Logged relays of settled sessions, by state: paid or lost. Lost relays include those that were never claimed.',
    'state',
  );
  // Prometheus sees the first loss as an increase only if the series existed before it.
  for (const state of ['paid', 'lost']) relays.inc({ state }, 0);
  let read = (): Earnings => NO_EARNINGS;
  // A fine is often noticed right after a start, which a counter cannot show as an increase.
  observed(
    'last_fine_timestamp_seconds',
    'When the servicer last learned of a fine, or 0. It survives a restart.',
    () => (read().last_fine?.noticed_ms ?? 0) / 1_000,
  );
  const cardGauge = (name: string, help: string, field: 'score_ppm' | 'pay_ppm') =>
    collected(name, help, ['servicer', 'service'], (gauge) => {
      gauge.reset();
      for (const card of read().cards) gauge.set({ servicer: card.servicer, service: card.service }, card[field] / 1e6);
    });
  cardGauge('score_ratio', 'Share of correct samples on each report card, from 0 to 1.', 'score_ppm');
  cardGauge('pay_ratio', 'Share of its pay that each report card leaves the servicer, from 0 to 1.', 'pay_ppm');
  return {
    watchEarnings(source: () => Earnings): void {
      read = source;
    },
    fees: counter('fees_upokt', 'uPOKT paid for the claims and proofs of settled sessions.'),
    fines: counter('fines_upokt', 'uPOKT of stake burned for missing proofs.'),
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
