import { Counter, Gauge, type Registry } from 'prom-client';

export function minerMetrics(registry: Registry) {
  const registers = [registry];
  const relays = new Counter({
    name: 'potoroo_miner_relays_settled_total',
    help: 'Logged relays of settled sessions, by state: paid or lost. Lost relays include those that were never claimed.',
    labelNames: ['state'] as const,
    registers,
  });
  // Prometheus sees the first loss as an increase only if the series existed before it.
  for (const state of ['paid', 'lost']) relays.inc({ state }, 0);
  return {
    relays,
    recorded: new Counter({
      name: 'potoroo_miner_relays_recorded_total',
      help: 'Relays recorded for claiming.',
      registers,
    }),
    open: new Gauge({ name: 'potoroo_miner_logs', help: 'Relay logs of unsettled sessions.', registers }),
    leases: new Gauge({
      name: 'potoroo_miner_leases',
      help: 'Servicers for which this relayer holds the lease on Valkey, and therefore claims.',
      registers,
    }),
    settled: new Counter({
      name: 'potoroo_miner_upokt_total',
      help: 'uPOKT by state: claimed, paid (the share of the servicer) or lost.',
      labelNames: ['state'] as const,
      registers,
    }),
    refused: new Counter({
      name: 'potoroo_miner_transactions_refused_total',
      help: 'Claims and proofs that the node rejected, by result code. The miner retries them.',
      labelNames: ['code'] as const,
      registers,
    }),
  };
}
export type MinerMetrics = ReturnType<typeof minerMetrics>;
