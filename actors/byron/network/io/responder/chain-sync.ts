import { type ChainSyncMessage, encodeBlock, encodeHeader } from '../../core/protocols/chain-sync.ts';
import type { Channel } from '../mux/channel.ts';
import type { StorageClient } from '../storage-client.ts';
import { Follower } from './follower.ts';

const HEADERS_AT_ONCE = 100;
const BLOCKS_AT_ONCE = 16;

/** Follows headers, for N2N. */
export function followChainHeaders(storage: StorageClient): Follower {
  return new Follower(storage, async (after) => {
    const { headers, ...answer } = await storage.ask('headersAfter', { after, limit: HEADERS_AT_ONCE });
    return { ...answer, entries: headers.map((one) => ({ point: one.point, content: encodeHeader(one) })) };
  });
}

/** Follows blocks, for N2C. */
export function followChainBlocks(storage: StorageClient): Follower {
  return new Follower(storage, async (after) => {
    const { blocks, ...answer } = await storage.ask('blocksAfter', { after, limit: BLOCKS_AT_ONCE });
    return { ...answer, entries: blocks.map((one) => ({ point: one.point, content: encodeBlock(one) })) };
  });
}

/** The chain-sync responder. */
export async function serveChain(
  channel: Channel<ChainSyncMessage>,
  storage: StorageClient,
  follower: Follower,
): Promise<void> {
  for (;;) {
    const message = await channel.receive();
    if (message.type === 'done') return;
    if (message.type === 'find') {
      const { point, tip } = await follower.find(message.points);
      await channel.send(point === null ? { type: 'notFound', tip } : { type: 'found', point, tip });
    } else {
      await sendNext(channel, storage, follower);
    }
  }
}

async function sendNext(channel: Channel<ChainSyncMessage>, storage: StorageClient, follower: Follower): Promise<void> {
  for (let hasWaited = false; ; hasWaited = true) {
    const { count } = storage.chain;
    const step = await follower.next();
    if (step) return channel.send(step);
    if (!hasWaited) await channel.send({ type: 'await' });
    await storage.chain.after(count);
  }
}
