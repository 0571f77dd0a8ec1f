import { record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { DONE, type MiniProtocol } from '../mini-protocol.ts';

export type KeepAliveMessage = { readonly type: 'ping' | 'pong'; readonly cookie: number } | { readonly type: 'done' };

const MAX_BYTES = 1_408;

export const keepAlive: MiniProtocol<KeepAliveMessage> = {
  name: 'keep-alive',
  number: 8,
  first: 'idle',
  queueBytes: MAX_BYTES,
  states: {
    idle: { agency: 'client', next: { ping: 'asked', done: DONE }, maxBytes: 97, timeoutMs: 97_000 },
    asked: { agency: 'server', next: { pong: 'idle' }, maxBytes: 97, timeoutMs: 60_000 },
  },
  encode(message) {
    if (message.type === 'done') return record(uint(2));
    return record(uint(message.type === 'ping' ? 0 : 1), uint(message.cookie));
  },
  decode(reader, tag, length) {
    if (length === 2 && tag < 2) return { type: tag === 0 ? 'ping' : 'pong', cookie: reader.small(0xffff) };
    if (length === 1 && tag === 2) return { type: 'done' };
    return undefined;
  },
};
