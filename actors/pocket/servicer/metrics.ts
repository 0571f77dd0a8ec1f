import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

export function servicerMetrics(registry: Registry) {
  const registers = [registry];
  const duration = new Histogram({
    name: 'potoroo_servicer_stage_duration_seconds',
    help: 'Time that a batch spends in each stage: check, backend, record.',
    labelNames: ['stage'] as const,
    buckets: [0.0005, 0.002, 0.01, 0.05, 0.2, 1, 5, 30],
    registers,
  });
  let watched: ReadonlyMap<string, { readonly calls: number }> = new Map();
  new Gauge({
    name: 'potoroo_servicer_backend_calls',
    help: 'Backend requests in progress or queued, by service.',
    labelNames: ['service'] as const,
    registers,
    collect() {
      for (const [service, { calls }] of watched) this.set({ service }, calls);
    },
  });
  return {
    relays: new Counter({
      name: 'potoroo_servicer_relays_total',
      help: 'Relays processed, by service and result code. Code 0 means served; all others are rejections.',
      labelNames: ['service', 'code'] as const,
      registers,
    }),
    refused: new Counter({
      name: 'potoroo_servicer_batches_refused_total',
      help: 'Relay batches that were rejected as a whole, by error code.',
      labelNames: ['code'] as const,
      registers,
    }),
    // Resolved once: looking up a series by its labels costs as much as verifying a signature in a batch.
    check: duration.labels('check'),
    backend: duration.labels('backend'),
    record: duration.labels('record'),
    /** Reports the queue lengths of these backends on every scrape. */
    watch(backends: ReadonlyMap<string, { readonly calls: number }>): void {
      watched = backends;
    },
  };
}
export type ServicerMetrics = ReturnType<typeof servicerMetrics>;
