import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

export type ProtocolMetrics = ReturnType<typeof protocolMetrics>;

/** The metrics of a Pocket node's main thread. */
export function protocolMetrics(registry: Registry) {
  const { gauge } = metricFactory(registry, 'potoroo');
  return {
    version: gauge('protocol_version', 'Protocol version of the latest block'),
    upgradeNeeded: gauge(
      'upgrade_needed_height',
      'First height that needs a protocol version or feature that this software lacks; 0 if none is scheduled',
    ),
  };
}
