import type { Point, StorageProtocol, StoredBlock } from '#actors/byron/storage/protocol.ts';
import type { ReplyOf } from '#runtime/messaging/protocol.ts';
import type { BlockFetchMessage } from '../../core/protocols/block-fetch.ts';
import { pointFields } from '../../core/protocols/point.ts';
import type { NetworkContext } from '../context.ts';
import type { Channel } from '../mux/channel.ts';

const BLOCKS_AT_ONCE = 100;

/** The block-fetch responder. */
export async function serveBlocks(channel: Channel<BlockFetchMessage>, shared: NetworkContext): Promise<void> {
  for (;;) {
    const message = await channel.receive();
    if (message.type !== 'range') return;
    await sendRange(channel, shared, message);
  }
}

async function sendRange(
  channel: Channel<BlockFetchMessage>,
  { storage, metrics, traces }: NetworkContext,
  { from, to }: { from: Point; to: Point },
): Promise<void> {
  for (let after: Point | null = null; ;) {
    const { blocks, isEnd }: ReplyOf<StorageProtocol['ask']['range']> = await storage.ask('range', {
      from,
      to,
      after,
      limit: BLOCKS_AT_ONCE,
    });
    const last: StoredBlock | undefined = blocks?.at(-1);
    if (!blocks || !last) {
      // Blocks on a fork may be garbage-collected while they are being sent.
      return channel.send({ type: after === null ? 'none' : 'end' });
    }
    if (after === null) await channel.send({ type: 'start' });
    for (const { bytes } of blocks) await channel.send({ type: 'block', bytes });
    metrics.blocks.inc({ direction: 'out' }, blocks.length);
    metrics.servedBlocks.inc(blocks.length);
    traces['BlockFetch.Server']?.info({ blocks: blocks.length, ...pointFields(last.point) }, 'sent blocks');
    if (isEnd) return channel.send({ type: 'end' });
    after = last.point;
  }
}
