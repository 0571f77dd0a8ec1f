import type { Registry } from 'prom-client';
import { MetricAliases } from '#actors/byron/metric-aliases.ts';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import type { PeerStatus } from './core/governor.ts';

/** Values that are read at scrape time. */
export interface NetworkGauges {
  peers(phase: PeerStatus): number;
  inbound(): number;
  outbound(): number;
  clients(): number;
}

const PHASES: readonly PeerStatus[] = ['cold', 'dialling', 'warm', 'hot'];

export type NetworkMetrics = ReturnType<typeof networkMetrics>;

export function networkMetrics(registry: Registry, gauges: NetworkGauges) {
  const { collected, counter, observed } = metricFactory(registry, 'potoroo_byron_network');
  const bytes = counter('bytes', 'Bytes exchanged with other nodes and with local clients', 'with', 'direction');
  const blocks = counter('blocks', 'Blocks fetched from peers and sent to them', 'direction');
  const transactions = counter('transactions', 'Transactions fetched from peers and sent to them', 'direction');
  const ended = counter(
    'ended',
    'Closed connections, by error code. A rise in PEER_PROTOCOL or PEER_CHAIN indicates a faulty or hostile peer',
    'with',
    'reason',
  );
  collected(
    'peers',
    'Peers by status. Without a hot peer this node does not follow the network',
    ['phase'],
    (gauge) => {
      for (const phase of PHASES) gauge.set({ phase }, gauges.peers(phase));
    },
  );
  observed('inbound', 'Inbound node-to-node connections', gauges.inbound);
  observed('clients', 'Connected local clients', gauges.clients);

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
  const servedBlocks = cardano.counter('Blocks sent to peers', 'served_block_count_int', 'served_block_counter');
  const servedHeaders = cardano.counter('Headers sent to peers', 'served_header_counter_int', 'served_header_counter');
  return { bytes, blocks, transactions, ended, servedBlocks, servedHeaders };
}
