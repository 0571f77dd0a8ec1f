import { Counter, Gauge, type Registry } from 'prom-client';
import { TreeMetrics } from './tree-metrics.ts';

/** Values that are read at scrape time. */
export interface Gauges {
  peers(): number;
  connections(): number;
  gossipPeers(): number;
  validators(): number;
  queued(): number;
  followers(): number;
  routeProblems(): number;
  carried(): number;
}

export type ProtocolName = 'consensus' | 'sentry' | 'gossip' | 'sync' | 'announce';
type Direction = 'in' | 'out';
type Traffic = Record<'bytes' | 'messages', number>;

/** The metrics of p2p. */
export class P2pMetrics {
  readonly dropped: Counter<'what'>;
  readonly dials: Counter<'outcome'>;
  readonly handshakes: Counter<'direction' | 'outcome'>;
  readonly duplicates: Counter;
  readonly relayed: Counter;
  readonly offers: Counter<'outcome'>;
  readonly gossipRepairs: Counter;
  readonly violations: Counter<'reason'>;
  readonly bans: Counter;
  readonly sync: Counter<'side' | 'outcome'>;
  readonly tree: TreeMetrics;
  /** Plain numbers until a scrape, because updating a labelled counter for every frame is costly. */
  readonly #traffic: Record<ProtocolName, Partial<Record<Direction, Traffic>>> = {
    consensus: {},
    sentry: {},
    gossip: {},
    sync: {},
    announce: {},
  };

  constructor(registry: Registry, gauges: Gauges) {
    const registers = [registry];
    this.#exportTraffic(registry, 'bytes', {
      name: 'potoroo_p2p_bytes_total',
      help: 'Payload bytes exchanged with peers, before encryption. Gossip counts each batch once, not per peer.',
    });
    this.#exportTraffic(registry, 'messages', {
      name: 'potoroo_p2p_messages_total',
      help: 'Consensus messages, gossiped transactions, sync requests and block announcements exchanged with peers.',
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
    this.offers = new Counter({
      name: 'potoroo_p2p_offers_total',
      help: 'Repeated or forwarded proposals that were sent by their hash, and those that the receiver then pulled in full.',
      labelNames: ['outcome'],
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
      'Other validators with an authenticated consensus stream in both directions, directly or through sentries. Blocks need at least a quorum minus one.',
      gauges.validators,
    );
    gauge(
      registry,
      'potoroo_p2p_route_problems',
      'Sentries of this node that are unreachable, refuse it or reach no validator. Without sentries, 1 if all peers of this validator are full nodes.',
      gauges.routeProblems,
    );
    gauge(registry, 'potoroo_p2p_validators_carried', 'Private validators whose sentry this node is.', gauges.carried);
    gauge(registry, 'potoroo_p2p_queued_messages', 'Consensus messages queued for slow peers.', gauges.queued);
    gauge(
      registry,
      'potoroo_p2p_followers',
      'Peers subscribed to the block announcements of this node.',
      gauges.followers,
    );
  }

  moved(protocol: ProtocolName, direction: Direction, bytes: number, messages: number): void {
    this.#traffic[protocol][direction] ??= { bytes: 0, messages: 0 };
    const traffic = this.#traffic[protocol][direction];
    traffic.bytes += bytes;
    traffic.messages += messages;
  }

  #exportTraffic(registry: Registry, unit: keyof Traffic, metric: { name: string; help: string }): void {
    const traffic = this.#traffic;
    new Counter({
      ...metric,
      labelNames: ['protocol', 'direction'],
      registers: [registry],
      collect() {
        this.reset();
        for (const [protocol, directions] of Object.entries(traffic)) {
          for (const [direction, total] of Object.entries(directions)) this.inc({ protocol, direction }, total[unit]);
        }
      },
    });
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
