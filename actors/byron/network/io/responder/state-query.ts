import type { LedgerView } from '#actors/byron/storage/protocol.ts';
import type { StateQueryMessage } from '../../core/protocols/state-query.ts';
import { answerQuery } from '../../core/state-queries.ts';
import type { NetworkContext } from '../context.ts';
import type { Channel } from '../mux/channel.ts';

/** Serves state queries. An acquired state stays valid while the chain changes. @param version the N2C version */
export async function serveState(
  channel: Channel<StateQueryMessage>,
  { storage, calendar }: NetworkContext,
  version: number,
): Promise<void> {
  let state: LedgerView | null = null;
  for (;;) {
    const message = await channel.receive();
    if (message.type === 'done') return;
    if (message.type === 'acquire' || message.type === 'reacquire') {
      const { target } = message;
      const { view, isTooOld } = await storage.ask('ledgerAt', {
        at: target.at === 'point' ? target.point : target.at,
      });
      state = view;
      await channel.send(view ? { type: 'acquired' } : { type: 'failed', reason: isTooOld ? 'tooOld' : 'notOnChain' });
    } else if (message.type === 'query' && state) {
      await channel.send({ type: 'result', content: answerQuery(message.content, state, calendar, version) });
    }
  }
}
