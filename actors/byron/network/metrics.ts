import { Counter, Gauge, type Registry } from 'prom-client';
import type { PeerStatus } from './core/governor.ts';

/** Values that are read at scrape time. */
export interface NetworkGauges {
  peers(phase: PeerStatus): number;
  inbound(): number;
  clients(): number;
}

const PHASES: readonly PeerStatus[] = ['cold', 'dialling', 'warm', 'hot'];

/** The metrics of the Byron network. */
export class NetworkMetrics {
  readonly bytes: Counter<'with' | 'direction'>;
  readonly blocks: Counter<'direction'>;
  readonly transactions: Counter<'direction'>;
  readonly ended: Counter<'with' | 'reason'>;

  constructor(registry: Registry, gauges: NetworkGauges) {
    const registers = [registry];
    this.bytes = new Counter({
      name: 'potoroo_byron_network_bytes_total',
      help: 'Bytes exchanged with other nodes and with local clients',
      labelNames: ['with', 'direction'],
      registers,
    });
    this.blocks = new Counter({
      name: 'potoroo_byron_network_blocks_total',
      help: 'Blocks fetched from peers and sent to them',
      labelNames: ['direction'],
      registers,
    });
    this.transactions = new Counter({
      name: 'potoroo_byron_network_transactions_total',
      help: 'Transactions fetched from peers and sent to them',
      labelNames: ['direction'],
      registers,
    });
    this.ended = new Counter({
      name: 'potoroo_byron_network_ended_total',
      help: 'Closed connections, by error code. A rise in PEER_PROTOCOL or PEER_CHAIN indicates a faulty or hostile peer',
      labelNames: ['with', 'reason'],
      registers,
    });
    new Gauge({
      name: 'potoroo_byron_network_peers',
      help: 'Peers by status. Without a hot peer this node does not follow the network',
      labelNames: ['phase'] as const,
      registers,
      collect() {
        for (const phase of PHASES) this.set({ phase }, gauges.peers(phase));
      },
    });
    gauge(registry, 'potoroo_byron_network_inbound', 'Inbound node-to-node connections', gauges.inbound);
    gauge(registry, 'potoroo_byron_network_clients', 'Connected local clients', gauges.clients);
    gauge(
      registry,
      'cardano_node_BlockFetchDecision_peers_connectedPeers_int',
      'Hot peers, under the metric name that cardano-node uses',
      () => gauges.peers('hot'),
    );
  }
}

function gauge(registry: Registry, name: string, help: string, read: () => number): void {
  new Gauge({
    name,
    help,
    registers: [registry],
    collect() {
      this.set(read());
    },
  });
}
