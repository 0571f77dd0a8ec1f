import type { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { flag, list, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { DONE, FOREVER, type MiniProtocol } from '../mini-protocol.ts';
import { readList } from './point.ts';

/** Maximum number of offered but unacknowledged transactions. */
export const UNACKNOWLEDGED_MAX = 10;

export interface OfferedId {
  readonly id: Uint8Array;
  readonly size: number;
}

/**
 * In this mini-protocol the client has the transactions and the server requests them. Ids and transactions are CBOR:
 * see transaction-encoding.ts.
 */
export type TxSubmissionMessage =
  | { readonly type: 'init' | 'done' }
  /** A blocking request is answered with at least one id, or with `done`. */
  | { readonly type: 'waitForIds' | 'askForIds'; readonly acknowledged: number; readonly wanted: number }
  | { readonly type: 'ids'; readonly ids: readonly OfferedId[] }
  | { readonly type: 'request'; readonly ids: readonly Uint8Array[] }
  | { readonly type: 'items'; readonly items: readonly Uint8Array[] };

const SMALL_BYTES = 5_760;
const ITEMS_BYTES = 2_500_000;
const TIMEOUT_MS = 10_000;

export const txSubmission: MiniProtocol<TxSubmissionMessage> = {
  name: 'tx-submission',
  number: 4,
  first: 'init',
  queueBytes: 721_424,
  states: {
    init: { agency: 'client', next: { init: 'idle' }, maxBytes: SMALL_BYTES, timeoutMs: FOREVER },
    idle: {
      agency: 'server',
      next: { waitForIds: 'waiting', askForIds: 'asked', request: 'requested' },
      maxBytes: SMALL_BYTES,
      timeoutMs: FOREVER,
    },
    waiting: { agency: 'client', next: { ids: 'idle', done: DONE }, maxBytes: SMALL_BYTES, timeoutMs: FOREVER },
    asked: { agency: 'client', next: { ids: 'idle' }, maxBytes: SMALL_BYTES, timeoutMs: TIMEOUT_MS },
    requested: { agency: 'client', next: { items: 'idle' }, maxBytes: ITEMS_BYTES, timeoutMs: TIMEOUT_MS },
  },
  encode(message) {
    switch (message.type) {
      case 'waitForIds':
      case 'askForIds':
        return record(uint(0), flag(message.type === 'waitForIds'), uint(message.acknowledged), uint(message.wanted));
      case 'ids':
        return record(uint(1), list(...message.ids.map(({ id, size }) => record(id, uint(size)))));
      case 'request':
        return record(uint(2), list(...message.ids));
      case 'items':
        return record(uint(3), list(...message.items));
      case 'done':
        return record(uint(4));
      case 'init':
        return record(uint(6));
    }
  },
  decode(reader, tag, length) {
    if (length === 4 && tag === 0) return readRequest(reader);
    if (length === 2 && tag === 1) return { type: 'ids', ids: readList(reader, () => readOffered(reader)) };
    if (length === 2 && tag === 2) return { type: 'request', ids: readList(reader, () => reader.value()) };
    if (length === 2 && tag === 3) return { type: 'items', items: readList(reader, () => reader.value()) };
    if (length === 1 && tag === 4) return { type: 'done' };
    if (length === 1 && tag === 6) return { type: 'init' };
    return undefined;
  },
};

function readRequest(reader: CborReader): TxSubmissionMessage {
  const type = reader.flag() ? 'waitForIds' : 'askForIds';
  return { type, acknowledged: reader.small(0xffff), wanted: reader.small(0xffff) };
}

function readOffered(reader: CborReader): OfferedId {
  reader.record(2);
  return { id: reader.value(), size: reader.small() };
}
