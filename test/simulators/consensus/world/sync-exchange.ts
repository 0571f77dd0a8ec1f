import type { PeerRequest } from '#actors/pocket/consensus/core/effect.ts';
import type { Input } from '#actors/pocket/consensus/core/input.ts';
import type { SimulatedNode, SyncExchange } from '../node/node.ts';
import type { Network } from './network.ts';

/** What an exchange needs of the world. */
interface SyncEnvironment {
  readonly network: Network;
  readonly nowMs: number;
  after(delayMs: number, run: () => void): void;
}

/** The frame of a response, and all of one that has no block. */
const OVERHEAD_BYTES = 100;
/** The shell's timeout for a request that names none. */
const FROZEN_MS = 10_000;

/**
 * Runs a sync request. A nearby peer responds at once. On a wide-area link, one round trip opens the stream and another
 * carries the request and the response, which queues behind the link's other traffic.
 * @param server undefined if no such peer is running and connected
 */
export function exchangeSync(
  world: SyncEnvironment,
  client: SimulatedNode,
  server: SimulatedNode | undefined,
  { id, request, respond }: SyncExchange,
) {
  const { network } = world;
  if (!server || !network.serves(client, server)) return respond(unreachable(id));
  if (!network.wideArea) return respond(responseOf(server, id, request));
  const outbound = network.wideArea.link(client.index, server.index);
  const inbound = network.wideArea.link(server.index, client.index);
  const timeoutMs = 'timeoutMs' in request ? request.timeoutMs : Number.POSITIVE_INFINITY;
  const deadlineMs = world.nowMs + timeoutMs;
  const { crashes } = server;
  const isConnected = () =>
    server.crashes === crashes && network.reaches(client, server) && network.reaches(server, client);
  const serve = () => {
    if (!isConnected()) return respond(unreachable(id));

    if (server.isPaused) {
      const silent: Input = { kind: 'failed', id, code: 'DEADLINE_EXCEEDED', message: 'the peer is frozen' };
      // The client takes whichever comes first.
      server.whenRunning(serve);
      return world.after(Math.min(deadlineMs - world.nowMs, FROZEN_MS), () => respond(silent));
    }
    // Like the real client, this one keeps waiting once the response has begun to arrive.
    if (world.nowMs + inbound.backlogMs + inbound.delayMs > deadlineMs) {
      const late: Input = { kind: 'failed', id, code: 'DEADLINE_EXCEEDED', message: 'no response in time' };
      return world.after(deadlineMs - world.nowMs, () => respond(late));
    }
    const response = responseOf(server, id, request);
    world.after(inbound.transmit(sizeOf(response)), () => respond(isConnected() ? response : unreachable(id)));
  };
  world.after(outbound.backlogMs + 2 * outbound.delayMs + inbound.delayMs, serve);
}

function responseOf({ disk, hooks }: SimulatedNode, id: number, request: PeerRequest): Input {
  switch (request.kind) {
    case 'fetchBlock':
      return { kind: 'block', id, block: disk.find(request.blockHash) };
    case 'fetchMetadata': {
      const [height, tipHash] = [BigInt(disk.committed.length), disk.tipHash];
      const maxHeight = hooks?.claims(height) ?? height;
      return { kind: 'metadata', id, metadata: { minHeight: 1n, maxHeight, tipHash, snapshots: [] } };
    }
    case 'fetchBlocks': {
      const first = Number(request.height) - 1;
      const blocks = disk.committed
        .slice(first, first + request.count)
        .map(({ bytes, commitQc }) => ({ block: bytes, commitQc }));
      return { kind: 'blocks', id, blocks: hooks?.serves(blocks, request) ?? blocks };
    }
    default:
      // No simulated node has a snapshot.
      return unreachable(id);
  }
}

function sizeOf(response: Input): number {
  if (response.kind === 'block') return OVERHEAD_BYTES + (response.block?.length ?? 0);
  if (response.kind !== 'blocks') return OVERHEAD_BYTES;
  return response.blocks.reduce((sum, { block, commitQc }) => sum + block.length + commitQc.length, OVERHEAD_BYTES);
}

function unreachable(id: number): Input {
  return { kind: 'failed', id, code: 'PEER_UNREACHABLE', message: 'no response' };
}
