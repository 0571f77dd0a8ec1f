import { Counter, Gauge, type Registry } from 'prom-client';

export function fishermanMetrics(registry: Registry) {
  const registers = [registry];
  let lowKeys: ReadonlySet<string> = new Set();
  new Gauge({
    name: 'potoroo_fisherman_low_balance',
    help: '1 for each key whose balance pays for fewer than 100 reports and their proofs.',
    labelNames: ['address'] as const,
    registers,
    collect() {
      this.reset();
      for (const address of lowKeys) this.set({ address }, 1);
    },
  });
  return {
    watch(balances: { readonly lowKeys: ReadonlySet<string> }): void {
      lowKeys = balances.lowKeys;
    },
    samples: new Counter({
      name: 'potoroo_fisherman_samples_total',
      help: 'Samples by result: correct, wrong, unanswered, or discarded (neither for nor against the servicer).',
      labelNames: ['service', 'result'] as const,
      registers,
    }),
    sessions: new Gauge({
      name: 'potoroo_fisherman_sessions',
      help: 'Current sessions by state: sampled, no_gateway, no_sampler or one_servicer.',
      labelNames: ['state'] as const,
      registers,
    }),
    reports: new Counter({
      name: 'potoroo_fisherman_reports_total',
      help: 'Finished reports by state: paid, missed or fined.',
      labelNames: ['state'] as const,
      registers,
    }),
    refused: new Counter({
      name: 'potoroo_fisherman_transactions_refused_total',
      help: 'Reports and proofs that the node rejected, by result code. The fisherman retries them.',
      labelNames: ['code'] as const,
      registers,
    }),
  };
}
export type FishermanMetrics = ReturnType<typeof fishermanMetrics>;
