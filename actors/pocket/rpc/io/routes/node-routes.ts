import type { FastifyInstance } from 'fastify';
import type { PeerInfo } from '#actors/pocket/p2p/protocol.ts';
import { isForwarded } from '#api/origin-check.ts';
import { getBuild, getConsensusState, getHealth, getReadiness, getVersion, listPeers } from '#api/routes/node.ts';
import { mayBePublicHost } from '#runtime/formats/ip-address.ts';
import { buildCommit } from '#runtime/io/process/build-commit.ts';
import { cached } from '../../core/cached.ts';
import type { ApiContext } from '../context.ts';
import type { NodeState } from '../node-state.ts';
import { register, registerRaw } from '../register.ts';
import { registerGenesisRoutes } from './genesis-routes.ts';

/** How long a response is cached. */
const PEERS_CACHE_MS = 250;

/** Routes about the node itself. */
export function registerNodeRoutes(app: FastifyInstance, context: ApiContext, state: NodeState): void {
  const { clock, p2p, version, genesis } = context;
  const peers = cached(clock, PEERS_CACHE_MS, async () => {
    const { self, peers } = await p2p.ask('peers', {});
    return { self: renderPeer(self), peers: peers.map(renderPeer) };
  });

  registerRaw(app, getHealth, async (_request, { request }) => {
    const health = await state.health();
    return isForwarded(request.headers) ? { ...health, diagnostics: false } : health;
  });
  registerRaw(app, getReadiness, async (_request, reply) => {
    const health = await state.health();
    reply.code(health.ready ? 200 : 503);
    return health;
  });
  registerRaw(app, getVersion, (_request, reply) =>
    reply.type('text/plain; charset=utf-8').serializer(String).send(version),
  );
  const build = { version, commit: buildCommit() ?? '' };
  register(app, getBuild, () => build);
  registerGenesisRoutes(app, genesis);
  register(app, getConsensusState, async () => {
    const { height, round, step, sync } = await state.consensus();
    return { height, round, step, sync };
  });
  registerRaw(app, listPeers, async (_request, { request }) => {
    const all = await peers();
    return isForwarded(request.headers) ? { ...all, peers: all.peers.flatMap(toPublicPeer) } : all;
  });
}

function renderPeer({ peerId, address, multiaddr, connected, direction, addresses }: PeerInfo) {
  return { peer_id: peerId, address, multiaddr, connected, direction, addresses };
}

/** What the clients of a proxy may learn of a peer: the public addresses that it announces, which `init --join` dials. */
function toPublicPeer(peer: ReturnType<typeof renderPeer>): ReturnType<typeof renderPeer>[] {
  const addresses = peer.addresses.filter((multiaddr) => mayBePublicHost(multiaddr.split('/')[2] ?? ''));
  return addresses.length === 0 ? [] : [{ ...peer, address: '', multiaddr: '', direction: '', addresses }];
}
