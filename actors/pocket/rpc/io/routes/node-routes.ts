import type { FastifyInstance } from 'fastify';
import * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { buildCommit } from '../../../../../runtime/build-commit.ts';
import type { Clock } from '../../../../../runtime/clock.ts';
import type { PinnedText } from '../../../../../runtime/files/pinned-text.ts';
import type { P2pProtocol, PeerInfo } from '../../../p2p/protocol.ts';
import { cached } from '../../core/cached.ts';
import { consensusStateResponse, errorResponse, healthResponse, peersResponse } from '../../core/responses.ts';
import type { NodeState } from '../node-state.ts';
import { registerGenesisRoutes } from './genesis-routes.ts';

/** How long a response is cached. */
const PEERS_CACHE_MS = 250;

const buildAnswer = z
  .strictObject({
    version: z.string().describe('The software version, as in `/v1/version`.'),
    commit: z.string().describe('The full hash of the Git commit that the software was built from. Empty if unknown.'),
  })
  .describe('The build that this node runs.');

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
    return { self, peers };
  });

  app.get(
    '/v1/health',
    {
      schema: {
        tags: ['node'],
        summary: 'Get liveness, readiness and current problems. Returns 200 as long as the node runs.',
        response: { 200: healthResponse },
      },
    },
    () => state.health(),
  );
  app.get(
    '/v1/health/ready',
    {
      schema: {
        tags: ['node'],
        summary: 'Readiness probe. Returns 200 if the node is ready, otherwise 503. Extension of V1.',
        response: { 200: healthResponse, 503: healthResponse },
      },
    },
    async (_request, reply) => {
      const answer = await state.health();
      return reply.code(answer.ready ? 200 : 503).send(answer);
    },
  );
  app.get(
    '/v1/version',
    {
      schema: {
        tags: ['node'],
        summary: 'Get the software version.',
        response: { 200: { description: 'Version.', content: { 'text/plain': { schema: { type: 'string' } } } } },
      },
      // This response is not JSON.
      serializerCompiler: () => String,
    },
    (_request, reply) => reply.type('text/plain; charset=utf-8').serializer(String).send(parts.version),
  );
  const build = { version: parts.version, commit: buildCommit() ?? '' };
  app.get(
    '/v1/version/build',
    {
      schema: {
        tags: ['node'],
        summary: 'Get the software version and Git commit. Extension of V1.',
        response: { 200: buildAnswer },
      },
    },
    () => build,
  );
  registerGenesisRoutes(app, parts.genesis);
  app.get(
    '/v1/consensus/state',
    {
      schema: {
        tags: ['consensus'],
        summary: 'Get the consensus height, round and step.',
        response: { 200: consensusStateResponse, 503: errorResponse },
      },
    },
    async () => {
      const { height, round, step, sync } = await state.consensus();
      return { height, round, step, sync };
    },
  );
  app.get(
    '/v1/p2p/peers',
    {
      schema: {
        tags: ['p2p'],
        summary: 'List peers. Extension of V1.',
        response: { 200: peersResponse, 503: errorResponse },
      },
    },
    async () => {
      const answer = await peers();
      return { self: renderPeer(answer.self), peers: answer.peers.map(renderPeer) };
    },
  );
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
