import { Counter, Gauge, type Registry } from 'prom-client';
import { MetricAliases } from '../metric-aliases.ts';
import type { PeerStatus } from './core/governor.ts';

/** Values that are read at scrape time. */
export interface NetworkGauges {
  peers(phase: PeerStatus): number;
  inbound(): number;
  outbound(): number;
  clients(): number;
}

const PHASES: readonly PeerStatus[] = ['cold', 'dialling', 'warm', 'hot'];

/** The metrics of the Byron network. */
export class NetworkMetrics {
  readonly bytes: Counter<'with' | 'direction'>;
  readonly blocks: Counter<'direction'>;
  readonly transactions: Counter<'direction'>;
  readonly ended: Counter<'with' | 'reason'>;
  readonly servedBlocks: ReturnType<MetricAliases['counter']>;
  readonly servedHeaders: ReturnType<MetricAliases['counter']>;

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

    const cardano = new MetricAliases(registry);
    const peers =
      (...phases: PeerStatus[]) =>
      (): number =>
        phases.reduce((sum, phase) => sum + gauges.peers(phase), 0);
    const selection = (...names: string[]): string[] => names.map((name) => `peerSelection_${name}`);
    const connected = ['cardano_node_BlockFetchDecision_peers_connectedPeers_int', 'connectedPeers_int'];
    cardano.observe('Hot peers', peers('hot'), ...connected, ...selection('hot', 'Hot_int', 'ActivePeers_int'));
    cardano.observe('Warm peers', peers('warm'), ...selection('warm', 'Warm_int'));
    cardano.observe('Cold peers', peers('cold', 'dialling'), ...selection('cold', 'Cold_int'));
    cardano.observe('Warm and hot peers', peers('warm', 'hot'), ...selection('EstablishedPeers_int'));
    cardano.observe('Known peers', peers(...PHASES), ...selection('KnownPeers_int'));
    cardano.observe(
      'Inbound connections',
      gauges.inbound,
      'connectionManager_incomingConns',
      'connectionManager_inboundConns_int',
    );
    cardano.observe(
      'Outbound connections',
      gauges.outbound,
      'connectionManager_outgoingConns',
      'connectionManager_outboundConns_int',
    );
    this.servedBlocks = cardano.counter('Blocks sent to peers', 'served_block_count_int', 'served_block_counter');
    this.servedHeaders = cardano.counter('Headers sent to peers', 'served_header_counter_int', 'served_header_counter');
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
