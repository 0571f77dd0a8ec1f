import { record, uint } from '#actors/byron/chain/cbor-writer.ts';
import type { Point } from '#actors/byron/storage/protocol.ts';
import { DONE, FOREVER, type MiniProtocol } from '../mini-protocol.ts';
import { encodeBlock, readBlock } from './chain-sync.ts';
import { encodePoint, readPoint } from './point.ts';

export type BlockFetchMessage =
  /** Both ends are inclusive. */
  | { readonly type: 'range'; readonly from: Point; readonly to: Point }
  | { readonly type: 'done' | 'start' | 'none' | 'end' }
  /** The pair of kind and block. */
  | { readonly type: 'block'; readonly bytes: Uint8Array };

const TIMEOUT_MS = 60_000;
const SMALL_BYTES = 65_535;
const BLOCK_BYTES = 2_500_000;

export const blockFetch: MiniProtocol<BlockFetchMessage> = {
  name: 'block-fetch',
  number: 3,
  first: 'idle',
  queueBytes: 23_068_694,
  states: {
    idle: { agency: 'client', next: { range: 'busy', done: DONE }, maxBytes: SMALL_BYTES, timeoutMs: FOREVER },
    busy: {
      agency: 'server',
      next: { start: 'streaming', none: 'idle' },
      maxBytes: SMALL_BYTES,
      timeoutMs: TIMEOUT_MS,
    },
    streaming: {
      agency: 'server',
      next: { block: 'streaming', end: 'idle' },
      maxBytes: BLOCK_BYTES,
      timeoutMs: TIMEOUT_MS,
    },
  },
  encode(message) {
    switch (message.type) {
      case 'range':
        return record(uint(0), encodePoint(message.from), encodePoint(message.to));
      case 'done':
        return record(uint(1));
      case 'start':
        return record(uint(2));
      case 'none':
        return record(uint(3));
      case 'block':
        return record(uint(4), encodeBlock(message));
      case 'end':
        return record(uint(5));
    }
  },
  decode(reader, tag, length) {
    if (length === 3 && tag === 0) return { type: 'range', from: readPoint(reader), to: readPoint(reader) };
    if (length === 1 && tag === 1) return { type: 'done' };
    if (length === 1 && tag === 2) return { type: 'start' };
    if (length === 1 && tag === 3) return { type: 'none' };
    if (length === 2 && tag === 4) return { type: 'block', bytes: readBlock(reader) };
    if (length === 1 && tag === 5) return { type: 'end' };
    return undefined;
  },
};
