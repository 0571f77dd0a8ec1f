import type { FastifyInstance } from 'fastify';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { buildCommit } from '../../../../../runtime/build-commit.ts';
import type { Clock } from '../../../../../runtime/clock.ts';
import type { PinnedText } from '../../../../../runtime/files/pinned-text.ts';
import {
  getBuild,
  getConsensusState,
  getHealth,
  getReadiness,
  getVersion,
  listPeers,
} from '../../../api/routes/node.ts';
import type { P2pProtocol, PeerInfo } from '../../../p2p/protocol.ts';
import { cached } from '../../core/cached.ts';
import type { NodeState } from '../node-state.ts';
import { register, registerRaw } from '../register.ts';
import { registerGenesisRoutes } from './genesis-routes.ts';

/** How long a response is cached. */
const PEERS_CACHE_MS = 250;

interface NodeParts {
  readonly clock: Clock;
  readonly version: string;
  readonly genesis: PinnedText;
  readonly p2p: Peer<P2pProtocol>;
  readonly state: NodeState;
}

/** Routes about the node itself. */
export function registerNodeRoutes(app: FastifyInstance, parts: NodeParts): void {
  const { clock, p2p, state } = parts;
  const peers = cached(clock, PEERS_CACHE_MS, async () => {
    const { self, peers } = await p2p.ask('peers', {});
    return { self: renderPeer(self), peers: peers.map(renderPeer) };
  });

  register(app, getHealth, () => state.health());
  register(app, getReadiness, async (_request, reply) => {
    const health = await state.health();
    reply.code(health.ready ? 200 : 503);
    return health;
  });
  registerRaw(app, getVersion, (_request, reply) =>
    reply.type('text/plain; charset=utf-8').serializer(String).send(parts.version),
  );
  const build = { version: parts.version, commit: buildCommit() ?? '' };
  register(app, getBuild, () => build);
  registerGenesisRoutes(app, parts.genesis);
  register(app, getConsensusState, async () => {
    const { height, round, step, sync } = await state.consensus();
    return { height, round, step, sync };
  });
  register(app, listPeers, peers);
}

function renderPeer(peer: PeerInfo) {
  return {
    peer_id: peer.peerId,
    address: peer.address,
    multiaddr: peer.multiaddr,
    connected: peer.connected,
    direction: peer.direction,
    addresses: peer.addresses,
  };
}
