import type { Tip } from '../../../storage/protocol.ts';
import { isSamePoint } from '../../core/protocols/point.ts';
import type { StateQueryMessage, Target } from '../../core/protocols/state-query.ts';
import { answerQuery, type SlotConfig } from '../../core/state-queries.ts';
import type { Channel } from '../mux/channel.ts';
import type { StorageClient } from '../storage-client.ts';

/** The local state-query responder. */
export async function serveState(
  channel: Channel<StateQueryMessage>,
  storage: StorageClient,
  calendar: SlotConfig,
): Promise<void> {
  let state: Tip | undefined;
  for (;;) {
    const message = await channel.receive();
    if (message.type === 'done') return;
    if (message.type === 'acquire' || message.type === 'reacquire') {
      const found = await acquire(message.target, storage);
      state = typeof found === 'string' ? undefined : found;
      await channel.send(typeof found === 'string' ? { type: 'failed', reason: found } : { type: 'acquired' });
    } else if (message.type === 'query' && state) {
      await channel.send({ type: 'result', content: answerQuery(message.content, state, calendar) });
    }
  }
}

/** Only the states at the tip and at the immutable tip can be acquired. */
async function acquire(target: Target, storage: StorageClient): Promise<Tip | 'tooOld' | 'notOnChain'> {
  const { tip, immutable } = await storage.ask('tips', {});
  if (target.at !== 'point') return target.at === 'tip' ? tip : immutable;
  const known = [tip, immutable].find(({ point }) => isSamePoint(point, target.point));
  if (known) return known;
  const { point } = await storage.ask('intersect', { points: [target.point] });
  return point === null ? 'notOnChain' : 'tooOld';
}
