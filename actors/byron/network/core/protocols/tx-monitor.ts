import type { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { flag, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { DONE, FOREVER, type MiniProtocol } from '../mini-protocol.ts';

/** Mempool capacity and usage, in bytes and transactions. */
export interface MempoolSizes {
  readonly capacity: number;
  readonly bytes: number;
  readonly count: number;
}

/** Lets a local client inspect a snapshot of the mempool. */
export type TxMonitorMessage =
  | { readonly type: 'done' | 'acquire' | 'release' | 'next' | 'sizes' }
  | { readonly type: 'acquired'; readonly slot: bigint }
  /** Ids and transactions are CBOR. An absent transaction marks the end of the snapshot. */
  | { readonly type: 'transaction'; readonly content: Uint8Array | undefined }
  | { readonly type: 'has'; readonly id: Uint8Array }
  | { readonly type: 'hasIt'; readonly has: boolean }
  | { readonly type: 'sizesAre'; readonly sizes: MempoolSizes };

const MAX_BYTES = 4_000_000;
const unlimited = { maxBytes: MAX_BYTES, timeoutMs: FOREVER };

export const txMonitor: MiniProtocol<TxMonitorMessage> = {
  name: 'local tx-monitor',
  number: 9,
  first: 'idle',
  queueBytes: MAX_BYTES,
  states: {
    idle: { ...unlimited, agency: 'client', next: { acquire: 'acquiring', done: DONE } },
    acquiring: { ...unlimited, agency: 'server', next: { acquired: 'acquired' } },
    acquired: {
      ...unlimited,
      agency: 'client',
      next: { acquire: 'acquiring', release: 'idle', next: 'asked next', has: 'asked has', sizes: 'asked sizes' },
    },
    'asked next': { ...unlimited, agency: 'server', next: { transaction: 'acquired' } },
    'asked has': { ...unlimited, agency: 'server', next: { hasIt: 'acquired' } },
    'asked sizes': { ...unlimited, agency: 'server', next: { sizesAre: 'acquired' } },
  },
  encode(message) {
    switch (message.type) {
      case 'acquired':
        return record(uint(2), uint(message.slot));
      case 'transaction':
        return message.content === undefined ? record(uint(6)) : record(uint(6), message.content);
      case 'has':
        return record(uint(7), message.id);
      case 'hasIt':
        return record(uint(8), flag(message.has));
      case 'sizesAre': {
        const { capacity, bytes, count } = message.sizes;
        return record(uint(10), record(uint(capacity), uint(bytes), uint(count)));
      }
      default:
        return record(uint(PLAIN.indexOf(message.type)));
    }
  },
  decode(reader, tag, length) {
    if (length === 1) {
      if (tag === 6) return { type: 'transaction', content: undefined };
      const type = PLAIN[tag];
      if (type !== undefined) return { type };
    } else if (length === 2) {
      if (tag === 2) return { type: 'acquired', slot: reader.uint() };
      if (tag === 6) return { type: 'transaction', content: reader.value() };
      if (tag === 7) return { type: 'has', id: reader.value() };
      if (tag === 8) return { type: 'hasIt', has: reader.flag() };
      if (tag === 10) return { type: 'sizesAre', sizes: readSizes(reader) };
    }
    return undefined;
  },
};

/** Messages without fields, by tag. */
const PLAIN = [
  'done',
  'acquire',
  undefined,
  'release',
  undefined,
  'next',
  undefined,
  undefined,
  undefined,
  'sizes',
] as const;

function readSizes(reader: CborReader): MempoolSizes {
  reader.record(3);
  return { capacity: reader.small(), bytes: reader.small(), count: reader.small() };
}
