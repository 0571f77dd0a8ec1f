import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

export type LegacyMetrics = ReturnType<typeof legacyMetrics>;

/** The metrics of the proxy's legacy side. `direction` is `in` or `out`. */
export function legacyMetrics(registry: Registry) {
  const { counter, gauge } = metricFactory(registry, 'potoroo_byron_legacy');
  const metrics = {
    connections: gauge(
      'connections',
      'Established connections with old nodes: those that they dialled (in) and those that the proxy dialled (out)',
      'direction',
    ),
    subscriptions: gauge('subscriptions', 'Subscriptions of old nodes to the announcements of the proxy'),
    bytes: counter('bytes', 'Bytes exchanged with old nodes', 'direction'),
    blocks: counter('blocks', 'New blocks fetched from old nodes, and blocks sent to them', 'direction'),
    announcements: counter('announcements', 'Tip announcements received from old nodes and sent to them', 'direction'),
    transactions: counter('transactions', 'Transactions accepted from old nodes and sent to them', 'direction'),
    ended: counter(
      'ended',
      'Closed or refused connections with old nodes, by error code. A rise in PEER_PROTOCOL or PEER_CHAIN indicates a faulty or hostile peer',
      'reason',
    ),
  };
  for (const direction of ['in', 'out']) {
    const { connections, bytes, blocks, announcements, transactions } = metrics;
    for (const metric of [connections, bytes, blocks, announcements, transactions]) metric.inc({ direction }, 0);
  }
  return metrics;
}
