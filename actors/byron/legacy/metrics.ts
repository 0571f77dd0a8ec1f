import { Counter, Gauge, type Registry } from 'prom-client';

export type LegacyMetrics = ReturnType<typeof legacyMetrics>;

/** The metrics of the proxy's legacy side. `direction` is `in` or `out`. */
export function legacyMetrics(registry: Registry) {
  const registers = [registry];
  const counter = <Label extends string>(name: string, label: Label, help: string): Counter<Label> =>
    new Counter({ name: `potoroo_byron_legacy_${name}_total`, help, labelNames: [label], registers });
  const metrics = {
    connections: new Gauge({
      name: 'potoroo_byron_legacy_connections',
      help: 'Established connections with old nodes: those that they dialled (in) and those that the proxy dialled (out)',
      labelNames: ['direction'] as const,
      registers,
    }),
    subscriptions: new Gauge({
      name: 'potoroo_byron_legacy_subscriptions',
      help: 'Subscriptions of old nodes to the announcements of the proxy',
      registers,
    }),
    bytes: counter('bytes', 'direction', 'Bytes exchanged with old nodes'),
    blocks: counter('blocks', 'direction', 'New blocks fetched from old nodes, and blocks sent to them'),
    announcements: counter('announcements', 'direction', 'Tip announcements received from old nodes and sent to them'),
    transactions: counter('transactions', 'direction', 'Transactions accepted from old nodes and sent to them'),
    ended: counter(
      'ended',
      'reason',
      'Closed or refused connections with old nodes, by error code. A rise in PEER_PROTOCOL or PEER_CHAIN indicates a faulty or hostile peer',
    ),
  };
  for (const direction of ['in', 'out']) {
    const { connections, bytes, blocks, announcements, transactions } = metrics;
    for (const metric of [connections, bytes, blocks, announcements, transactions]) metric.inc({ direction }, 0);
  }
  return metrics;
}
