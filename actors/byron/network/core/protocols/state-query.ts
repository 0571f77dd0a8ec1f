import { record, uint } from '#actors/byron/chain/cbor-writer.ts';
import type { Point } from '#actors/byron/storage/protocol.ts';
import { DONE, FOREVER, type MiniProtocol } from '../mini-protocol.ts';
import { encodePoint, readPoint } from './point.ts';

/** The state to acquire: at a point, at the tip, or at the immutable tip. */
type Target = { readonly at: 'point'; readonly point: Point } | { readonly at: 'tip' | 'immutable' };

export type StateQueryMessage =
  | { readonly type: 'acquire' | 'reacquire'; readonly target: Target }
  | { readonly type: 'acquired' | 'release' | 'done' }
  | { readonly type: 'failed'; readonly reason: 'tooOld' | 'notOnChain' }
  /** A query, and its result, as CBOR. */
  | { readonly type: 'query' | 'result'; readonly content: Uint8Array };

const MAX_BYTES = 4_000_000;
const unlimited = { maxBytes: MAX_BYTES, timeoutMs: FOREVER };

export const stateQuery: MiniProtocol<StateQueryMessage> = {
  name: 'local state-query',
  number: 7,
  first: 'idle',
  queueBytes: MAX_BYTES,
  states: {
    idle: { ...unlimited, agency: 'client', next: { acquire: 'acquiring', done: DONE } },
    acquiring: { ...unlimited, agency: 'server', next: { acquired: 'acquired', failed: 'idle' } },
    acquired: { ...unlimited, agency: 'client', next: { query: 'querying', reacquire: 'acquiring', release: 'idle' } },
    querying: { ...unlimited, agency: 'server', next: { result: 'acquired' } },
  },
  encode(message) {
    switch (message.type) {
      case 'acquire':
        return encodeTarget(message.target, ACQUIRE);
      case 'reacquire':
        return encodeTarget(message.target, REACQUIRE);
      case 'acquired':
        return record(uint(1));
      case 'failed':
        return record(uint(2), uint(message.reason === 'tooOld' ? 0 : 1));
      case 'query':
        return record(uint(3), message.content);
      case 'result':
        return record(uint(4), message.content);
      case 'release':
        return record(uint(5));
      case 'done':
        return record(uint(7));
    }
  },
  decode(reader, tag, length) {
    if (length === 1) {
      const plain = WITHOUT_FIELDS[tag];
      if (plain !== undefined) return plain;
    } else if (length === 2) {
      if (tag === ACQUIRE.point) return { type: 'acquire', target: { at: 'point', point: readPoint(reader) } };
      if (tag === REACQUIRE.point) return { type: 'reacquire', target: { at: 'point', point: readPoint(reader) } };
      if (tag === 2) return { type: 'failed', reason: reader.small(1) === 0 ? 'tooOld' : 'notOnChain' };
      if (tag === 3) return { type: 'query', content: reader.value() };
      if (tag === 4) return { type: 'result', content: reader.value() };
    }
    return undefined;
  },
};

const ACQUIRE = { point: 0, tip: 8, immutable: 10 };
const REACQUIRE = { point: 6, tip: 9, immutable: 11 };
const WITHOUT_FIELDS: Readonly<Record<number, StateQueryMessage>> = {
  1: { type: 'acquired' },
  5: { type: 'release' },
  7: { type: 'done' },
  8: { type: 'acquire', target: { at: 'tip' } },
  9: { type: 'reacquire', target: { at: 'tip' } },
  10: { type: 'acquire', target: { at: 'immutable' } },
  11: { type: 'reacquire', target: { at: 'immutable' } },
};

function encodeTarget(target: Target, tags: typeof ACQUIRE): Uint8Array {
  const tag = uint(tags[target.at]);
  return target.at === 'point' ? record(tag, encodePoint(target.point)) : record(tag);
}
