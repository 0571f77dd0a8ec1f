import { Counter, type Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import { treeMetrics } from './tree-metrics.ts';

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
  batchBytes(): number;
}

type ProtocolName = 'consensus' | 'sentry' | 'gossip' | 'sync' | 'announce';
type Direction = 'in' | 'out';
type Traffic = Record<'bytes' | 'messages', number>;

export type P2pMetrics = ReturnType<typeof p2pMetrics>;

export function p2pMetrics(registry: Registry) {
  const { counter } = metricFactory(registry, 'potoroo_p2p');
  const moved = trafficCounters(registry);
  const dropped = counter(
    'dropped',
    "Dropped messages: a slow peer's queue was full, no peer was connected, or utility was not ready.",
    'what',
  );
  const metrics = {
    moved,
    dropped,
    dials: counter(
      'dials',
      'Dials of configured and discovered peers. Persistent failures indicate a wrong address or a peer that is down.',
      'outcome',
    ),
    handshakes: counter(
      'handshakes',
      'Consensus stream handshakes. Direction in: this node validated a peer. Direction out: a peer validated this node.',
      'direction',
      'outcome',
    ),
    forwarded: counter('relayed', 'Consensus messages forwarded to validators that are not connected to the author.'),
    offers: counter(
      'offers',
      'Repeated or forwarded proposals that were sent by their hash, and those that the receiver then pulled in full.',
      'outcome',
    ),
    compactProposals: counter(
      'compact_proposals',
      'Proposals sent as references to gossip batches, and received ones whose batches were known, awaited or requested, or that were dropped.',
      'outcome',
    ),
    duplicates: counter(
      'duplicate_connections',
      'Duplicate connections closed after two nodes dialled each other at the same time.',
    ),
    gossipRepairs: counter(
      'gossip_repairs',
      'Connections closed because gossip on them had stopped. A rise indicates a peer too slow for the transaction rate.',
    ),
    violations: counter(
      'violations',
      'Protocol violations by peers, by reason. A rise indicates a faulty or hostile peer.',
      'reason',
    ),
    bans: counter('bans', 'One-minute bans for repeated protocol violations.'),
    sync: counter('sync_requests', 'Sync requests served to peers and made to peers, by outcome.', 'side', 'outcome'),
    tree: treeMetrics(registry, dropped),
  };
  return metrics;
}

/** These read the components, so they are registered after them. */
export function stateMetrics(registry: Registry, gauges: Gauges): void {
  const { observed } = metricFactory(registry, 'potoroo_p2p');
  observed('peers_connected', 'Peers with an open connection.', gauges.peers);
  observed(
    'connections',
    'Open connections. Staying above the peer count means that duplicates are not being closed.',
    gauges.connections,
  );
  observed(
    'gossip_peers',
    'Peers subscribed to transaction gossip. Staying below the peer count means that gossip does not reach every peer.',
    gauges.gossipPeers,
  );
  observed(
    'validators_proven',
    'Other validators with an authenticated consensus stream in both directions, directly or through sentries. Blocks need at least a quorum minus one.',
    gauges.validators,
  );
  observed(
    'route_problems',
    'Sentries of this node that are unreachable, refuse it or reach no validator. Without sentries, 1 if all peers of this validator are full nodes.',
    gauges.routeProblems,
  );
  observed('validators_carried', 'Private validators whose sentry this node is.', gauges.carried);
  observed('queued_messages', 'Consensus messages queued for slow peers.', gauges.queued);
  observed('batch_store_bytes', 'Memory of the gossip batches that a proposal may refer to.', gauges.batchBytes);
  observed('followers', 'Peers subscribed to the block announcements of this node.', gauges.followers);
}

/** Returns the function that counts traffic. It adds to plain numbers: a labelled update per frame is costly. */
function trafficCounters(registry: Registry) {
  const traffic: Record<ProtocolName, Partial<Record<Direction, Traffic>>> = {
    consensus: {},
    sentry: {},
    gossip: {},
    sync: {},
    announce: {},
  };
  const define = (unit: keyof Traffic, help: string) =>
    new Counter({
      name: `potoroo_p2p_${unit}_total`,
      help,
      labelNames: ['protocol', 'direction'],
      registers: [registry],
      collect() {
        this.reset();
        for (const [protocol, directions] of Object.entries(traffic)) {
          for (const [direction, total] of Object.entries(directions)) this.inc({ protocol, direction }, total[unit]);
        }
      },
    });
  define(
    'bytes',
    'Payload bytes exchanged with peers, before encryption. Gossip counts each batch once, not per peer.',
  );
  define(
    'messages',
    'Consensus messages, gossiped transactions, sync requests and block announcements exchanged with peers.',
  );
  return (protocol: ProtocolName, direction: Direction, bytes: number, messages: number): void => {
    traffic[protocol][direction] ??= { bytes: 0, messages: 0 };
    const total = traffic[protocol][direction];
    total.bytes += bytes;
    total.messages += messages;
  };
}
