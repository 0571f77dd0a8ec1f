import { Counter, Gauge, type Registry } from 'prom-client';
import { TreeMetrics } from './tree-metrics.ts';

/** Values that are read at scrape time. */
export interface Gauges {
  peers(): number;
  connections(): number;
  gossipPeers(): number;
  validators(): number;
  queued(): number;
}

export type ProtocolName = 'consensus' | 'gossip' | 'sync';
type Direction = 'in' | 'out';

/** The metrics of p2p. */
export class P2pMetrics {
  readonly bytes: Counter<'protocol' | 'direction'>;
  readonly messages: Counter<'protocol' | 'direction'>;
  readonly dropped: Counter<'what'>;
  readonly dials: Counter<'outcome'>;
  readonly handshakes: Counter<'direction' | 'outcome'>;
  readonly duplicates: Counter;
  readonly relayed: Counter;
  readonly gossipRepairs: Counter;
  readonly violations: Counter<'reason'>;
  readonly bans: Counter;
  readonly sync: Counter<'side' | 'outcome'>;
  readonly tree: TreeMetrics;

  constructor(registry: Registry, gauges: Gauges) {
    const registers = [registry];
    this.bytes = new Counter({
      name: 'potoroo_p2p_bytes_total',
      help: 'Payload bytes exchanged with peers, before encryption. Gossip counts each batch once, not per peer.',
      labelNames: ['protocol', 'direction'],
      registers,
    });
    this.messages = new Counter({
      name: 'potoroo_p2p_messages_total',
      help: 'Consensus messages, gossiped transactions, and sync requests exchanged with peers.',
      labelNames: ['protocol', 'direction'],
      registers,
    });
    this.dropped = new Counter({
      name: 'potoroo_p2p_dropped_total',
      help: "Dropped messages: a slow peer's queue was full, no peer was connected, or utility was not ready.",
      labelNames: ['what'],
      registers,
    });
    this.dials = new Counter({
      name: 'potoroo_p2p_dials_total',
      help: 'Dials of configured and discovered peers. Persistent failures indicate a wrong address or a peer that is down.',
      labelNames: ['outcome'],
      registers,
    });
    this.handshakes = new Counter({
      name: 'potoroo_p2p_handshakes_total',
      help: 'Consensus stream handshakes. Direction in: this node validated a peer. Direction out: a peer validated this node.',
      labelNames: ['direction', 'outcome'],
      registers,
    });
    this.relayed = new Counter({
      name: 'potoroo_p2p_relayed_total',
      help: 'Consensus messages forwarded to validators that are not connected to the author.',
      registers,
    });
    this.duplicates = new Counter({
      name: 'potoroo_p2p_duplicate_connections_total',
      help: 'Duplicate connections closed after two nodes dialled each other at the same time.',
      registers,
    });
    this.gossipRepairs = new Counter({
      name: 'potoroo_p2p_gossip_repairs_total',
      help: 'Connections closed because gossip on them had stopped. A rise indicates a peer too slow for the transaction rate.',
      registers,
    });
    this.violations = new Counter({
      name: 'potoroo_p2p_violations_total',
      help: 'Protocol violations by peers, by reason. A rise indicates a faulty or hostile peer.',
      labelNames: ['reason'],
      registers,
    });
    this.bans = new Counter({
      name: 'potoroo_p2p_bans_total',
      help: 'One-minute bans for repeated protocol violations.',
      registers,
    });
    this.sync = new Counter({
      name: 'potoroo_p2p_sync_requests_total',
      help: 'Sync requests served to peers and made to peers, by outcome.',
      labelNames: ['side', 'outcome'],
      registers,
    });
    this.tree = new TreeMetrics(registry, this.dropped);
    gauge(registry, 'potoroo_p2p_peers_connected', 'Peers with an open connection.', gauges.peers);
    gauge(
      registry,
      'potoroo_p2p_connections',
      'Open connections. Staying above the peer count means that duplicates are not being closed.',
      gauges.connections,
    );
    gauge(
      registry,
      'potoroo_p2p_gossip_peers',
      'Peers subscribed to transaction gossip. Staying below the peer count means that gossip does not reach every peer.',
      gauges.gossipPeers,
    );
    gauge(
      registry,
      'potoroo_p2p_validators_proven',
      'Other validators with an authenticated consensus stream in both directions. Blocks need at least a quorum minus one.',
      gauges.validators,
    );
    gauge(registry, 'potoroo_p2p_queued_messages', 'Consensus messages queued for slow peers.', gauges.queued);
  }

  moved(protocol: ProtocolName, direction: Direction, bytes: number, messages: number): void {
    this.bytes.inc({ protocol, direction }, bytes);
    this.messages.inc({ protocol, direction }, messages);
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
