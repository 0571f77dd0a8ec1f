import type { StorageClient } from '#actors/byron/peering/storage-client.ts';
import type { Point } from '#actors/byron/storage/protocol.ts';
import { type ChainSyncMessage, encodeBlock, encodeHeader } from '../../core/protocols/chain-sync.ts';
import { pointFields } from '../../core/protocols/point.ts';
import type { NetworkContext } from '../context.ts';
import type { Channel } from '../mux/channel.ts';
import { Follower } from './follower.ts';

const HEADERS_AT_ONCE = 100;
const BLOCKS_AT_ONCE = 16;

/** The N2N chain-sync responder, which sends headers. */
export function serveHeaders(
  channel: Channel<ChainSyncMessage>,
  { storage, metrics, traces }: NetworkContext,
): Promise<void> {
  const follower = new Follower(storage, async (after) => {
    const { headers, ...answer } = await storage.ask('headersAfter', { after, limit: HEADERS_AT_ONCE });
    return { ...answer, entries: headers.map((one) => ({ point: one.point, content: encodeHeader(one) })) };
  });
  return serveChain(channel, storage, follower, (message) => {
    if (message.type === 'forward') metrics.servedHeaders.inc();
    traces['ChainSync.ServerHeader']?.info(describe(message, follower), 'sent a chain-sync response');
  });
}

/** The N2C chain-sync responder, which sends blocks. */
export function serveLocalChain(
  channel: Channel<ChainSyncMessage>,
  { storage, traces }: NetworkContext,
): Promise<void> {
  const follower = new Follower(storage, async (after) => {
    const { blocks, ...answer } = await storage.ask('blocksAfter', { after, limit: BLOCKS_AT_ONCE });
    return { ...answer, entries: blocks.map((one) => ({ point: one.point, content: encodeBlock(one) })) };
  });
  return serveChain(channel, storage, follower, (message) =>
    traces['ChainSync.ServerBlock']?.info(describe(message, follower), 'sent a chain-sync response'),
  );
}

async function serveChain(
  channel: Channel<ChainSyncMessage>,
  storage: StorageClient,
  follower: Follower,
  onSent: (message: ChainSyncMessage) => void,
): Promise<void> {
  for (;;) {
    const request = await channel.receive();
    if (request.type === 'done') return;
    const response =
      request.type === 'find' ? await intersect(follower, request.points) : await nextStep(channel, storage, follower);
    await channel.send(response);
    onSent(response);
  }
}

async function intersect(follower: Follower, points: readonly Point[]): Promise<ChainSyncMessage> {
  const { point, tip } = await follower.find(points);
  return point === null ? { type: 'notFound', tip } : { type: 'found', point, tip };
}

/** At the tip, this tells the client to wait, and waits for the chain to change. */
async function nextStep(
  channel: Channel<ChainSyncMessage>,
  storage: StorageClient,
  follower: Follower,
): Promise<ChainSyncMessage> {
  for (let hasWaited = false; ; hasWaited = true) {
    const { count } = storage.chain;
    const step = await follower.next();
    if (step) return step;
    if (!hasWaited) await channel.send({ type: 'await' });
    await storage.chain.after(count);
  }
}

function describe({ type }: ChainSyncMessage, { point }: Follower): object {
  return { response: type, ...pointFields(point) };
}
