import { connectionLimit, countMeshSlots, observerLimit } from '../../core/connection-limit.ts';
import { ConnectionManager } from '../connections/connection-manager.ts';
import { ConsensusRouter } from '../consensus-router.ts';
import { setDirectPeer } from '../gossip/gossipsub-limits.ts';
import type { Base } from './base.ts';
import type { Dialling } from './dialling.ts';
import type { NetworkEvents } from './options.ts';
import type { Sync } from './sync.ts';

/** Time that a refused connection stays open, so that the reason reaches the peer. */
const REFUSAL_LINGER_MS = 500;

/** Builds the router of consensus messages, whose handshake admits or refuses each peer. */
export function buildRouter(
  base: Base,
  dialling: Dialling,
  { subscriptions }: Sync,
  events: NetworkEvents,
): ConsensusRouter {
  const { config, clock, signals, host, isPublicValidator } = base;
  const { dialer, discovery, redialler, admin } = dialling;
  const router = new ConsensusRouter(
    {
      ...base,
      treeMode: config.tree,
      maxObservers: observerLimit(config),
      peerId: host.peerId.toString(),
      ttlMs: config.certificate_ttl_ms,
      flushGossip: () => signals.emit('flushGossip'),
      deliverPreview: (height, draft) => {
        if (isPublicValidator()) events.previewed(height, draft);
      },
      listSentries: () => dialer.listPeers(),
    },
    {
      message: (from, message) => events.consensusMessage(from, message),
      connected: (validators, addresses) => {
        redialler.onPeersChanged(validators, addresses.length);
        discovery.wake();
        events.connected(validators, addresses);
        subscriptions.onPeersChanged(addresses);
      },
      carrying: () => redialler.redialNow(),
      wanted: (addresses) => events.wanted(addresses),
      distant: (addresses) => events.distant(addresses),
      certified: (session, connection) => {
        if (!admin.enforceBan(session)) discovery.onCertified(session, connection);
      },
      onAuthenticated: (session, connection) => {
        dialer.onAccepted(session.peerId);
        discovery.onAccepted(session, connection);
        signals.emit('authenticated', session, connection);
      },
      refused: ({ peerId }, connection, reason) => {
        dialer.onRefused(peerId);
        discovery.onRefused(peerId);
        clock.after(REFUSAL_LINGER_MS, () => connection.abort(new Error(reason)));
      },
    },
  );
  signals.on('certificateRenewed', () => router.streams.presentCertificate());
  signals.on('validatorsChanged', () => {
    router.onValidatorSetChanged();
    // Peers that had no room for this node may have some now.
    discovery.retryNow();
  });
  return router;
}

/** Builds the manager that hands new connections to the router, and reports lost ones. */
export function buildConnections(
  base: Base,
  { dialer, discovery }: Dialling,
  router: ConsensusRouter,
): ConnectionManager {
  const { config, host, validators, sessions, targets } = base;
  const maxConnections = (): number => {
    const mesh = countMeshSlots(validators.current, (address) => sessions.countHolders(address));
    return connectionLimit(config, mesh + config.private_peers.length);
  };
  return new ConnectionManager(
    { ...base, maxConnections },
    {
      isExpected: (peerId) => targets.hasPeer(peerId) || discovery.isValidator(peerId),
      connected: (session, connection) => router.streams.open(session, connection),
      disconnected: (session) => {
        router.onDisconnected(session);
        setDirectPeer(host.services.pubsub, session.peerId, false);
        dialer.onDisconnected(session.peerId);
        discovery.onDisconnected(session.peerId);
      },
    },
  );
}
