import { decodeHeader, type Header } from '#actors/byron/chain/block.ts';
import { STORED_BLOCK_BYTES } from '#actors/byron/chain/block-stream.ts';
import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { blob, list, record, text, uint } from '#actors/byron/chain/cbor-writer.ts';
import { HASH_BYTES } from '#actors/byron/chain/hashes.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { hasCode } from '#runtime/errors.ts';

/** cardano-sl's limit on the headers in one message, and on the blocks of one GetBlocks request. */
export const RANGE_MAX = 2_200;
/** cardano-sl sends up to 13 checkpoints, and the proxy of 2019 about 20. */
const CHECKPOINTS_MAX = 128;

/** Also holds `RANGE_MAX` headers, which have about 650 bytes each. */
export const BLOCK_MESSAGE_BYTES = STORED_BLOCK_BYTES + 2;
/** Mainnet's highest limit for a transaction was 65,536 bytes. */
export const TRANSACTION_MESSAGE_BYTES = 66_000;
/** Storage indexes headers of up to 65,535 bytes. */
export const HEADER_MESSAGE_BYTES = 66_000;
/** Holds `CHECKPOINTS_MAX` hashes. */
export const REQUEST_BYTES = 5_000;

/** One message type. `read` throws BYRON_MALFORMED; use `decode`. */
export interface Codec<T> {
  readonly name: string;
  encode(message: T): Uint8Array;
  read(reader: CborReader): T;
}

/** @throws PEER_PROTOCOL */
export function decode<T>({ name, read }: Omit<Codec<T>, 'encode'>, bytes: Uint8Array): T {
  try {
    const reader = new CborReader(bytes);
    const message = read(reader);
    reader.end();
    return message;
  } catch (error) {
    if (!hasCode(error, 'BYRON_MALFORMED')) throw error;
    throw protocolViolation(`a malformed ${name} message. ${(error as Error).message}`);
  }
}

/** Without checkpoints it requests the single header `to`, or the tip. */
export interface HeadersRequest {
  readonly checkpoints: readonly Uint8Array[];
  readonly to: Uint8Array | undefined;
}

export const getHeadersMessage: Codec<HeadersRequest> = {
  name: 'GetHeaders',
  encode: ({ checkpoints, to }) => record(list(...checkpoints.map(blob)), optionalHash(to)),
  read(reader) {
    reader.record(2);
    return { checkpoints: readCheckpoints(reader), to: readOptionalHash(reader) };
  },
};

/** Headers, newest first. An empty list travels as a refusal. */
export const headersMessage = {
  name: 'Headers',
  encode(headers: readonly Pick<Header, 'isBoundary' | 'bytes'>[]): Uint8Array {
    if (headers.length === 0) return refusal('no such headers');
    return record(uint(0), list(...headers.map(({ isBoundary, bytes }) => record(uint(isBoundary ? 0 : 1), bytes))));
  },
  read(reader: CborReader): Header[] {
    if (readTag(reader, 1) === 1) return skipReason(reader, []);
    return readList(reader, RANGE_MAX, () => decodeHeader(readTag(reader, 1), reader.value()));
  },
};

/** Both ends are included. */
export const getBlocksMessage: Codec<{ readonly from: Uint8Array; readonly to: Uint8Array }> = {
  name: 'GetBlocks',
  encode: ({ from, to }) => record(blob(from), blob(to)),
  read(reader) {
    reader.record(2);
    return { from: reader.blob(HASH_BYTES), to: reader.blob(HASH_BYTES) };
  },
};

/** A response to GetBlocks or Stream. `bytes` is [kind, block]. Only a stream has an `end`. */
type BlockMessage = { readonly type: 'block'; readonly bytes: Uint8Array } | { readonly type: 'none' | 'end' };

export const blockMessage: Codec<BlockMessage> = {
  name: 'Block',
  encode(message) {
    if (message.type === 'block') return record(uint(0), message.bytes);
    return message.type === 'none' ? refusal('no known checkpoint') : record(uint(2), uint(0));
  },
  read(reader) {
    const tag = readTag(reader, 2);
    if (tag === 0) return { type: 'block', bytes: reader.value() };
    return skipReason(reader, { type: tag === 1 ? 'none' : 'end' });
  },
};

/** `window` is the number of further blocks that the server may send. Checkpoints are oldest first. */
type StreamMessage = { readonly window: number } & (
  | { readonly type: 'start'; readonly checkpoints: readonly Uint8Array[]; readonly to: Uint8Array }
  | { readonly type: 'update' }
);

export const streamMessage: Codec<StreamMessage> = {
  name: 'Stream',
  encode(message) {
    if (message.type === 'update') return record(uint(1), record(uint(message.window)));
    return record(uint(0), record(list(...message.checkpoints.map(blob)), blob(message.to), uint(message.window)));
  },
  read(reader) {
    const isStart = readTag(reader, 1) === 0;
    reader.record(isStart ? 3 : 1);
    if (!isStart) return { type: 'update', window: reader.small() };
    return { type: 'start', checkpoints: readCheckpoints(reader), to: reader.blob(HASH_BYTES), window: reader.small() };
  },
};

const SUBSCRIBE = 42;
const KEEP_ALIVE = 43;

export const subscribeMessage: Codec<'subscribe' | 'keepAlive'> = {
  name: 'Subscribe',
  encode: (message) => uint(message === 'subscribe' ? SUBSCRIBE : KEEP_ALIVE),
  read(reader) {
    const number = reader.small();
    if (number !== SUBSCRIBE && number !== KEEP_ALIVE) throw reader.fault(`${SUBSCRIBE} or ${KEEP_ALIVE}`, 0);
    return number === SUBSCRIBE ? 'subscribe' : 'keepAlive';
  },
};

/** Sent by the side that has a transaction. `bytes` includes the witnesses. */
type OfferMessage =
  { readonly type: 'offer'; readonly id: Uint8Array } | { readonly type: 'transaction'; readonly bytes: Uint8Array };

export const offerMessage: Codec<OfferMessage> = {
  name: 'InvOrData',
  encode: (message) => (message.type === 'offer' ? record(uint(0), blob(message.id)) : record(uint(1), message.bytes)),
  read: (reader) =>
    readTag(reader, 1) === 0
      ? { type: 'offer', id: reader.blob(HASH_BYTES) }
      : { type: 'transaction', bytes: reader.value() },
};

/** Sent by the side that lacks a transaction. A request without an id declines the offer. */
type RequestMessage =
  | { readonly type: 'request'; readonly id: Uint8Array | undefined }
  | { readonly type: 'result'; readonly id: Uint8Array; readonly isAccepted: boolean };

export const requestMessage: Codec<RequestMessage> = {
  name: 'ReqOrRes',
  encode(message) {
    if (message.type === 'request') return record(uint(0), optionalHash(message.id));
    return record(uint(1), record(blob(message.id), Uint8Array.of(message.isAccepted ? 0xf5 : 0xf4)));
  },
  read(reader) {
    if (readTag(reader, 1) === 0) return { type: 'request', id: readOptionalHash(reader) };
    reader.record(2);
    return { type: 'result', id: reader.blob(HASH_BYTES), isAccepted: reader.flag() };
  },
};

/** Reads the start of [tag, value]. */
function readTag(reader: CborReader, max: number): number {
  reader.record(2);
  return reader.small(max);
}

function refusal(reason: string): Uint8Array {
  return record(uint(1), text(reason));
}

/** A refusal's reason is untrusted text, and some peers send another type, so it is ignored. */
function skipReason<const T>(reader: CborReader, message: T): T {
  reader.skip();
  return message;
}

function optionalHash(hash: Uint8Array | undefined): Uint8Array {
  return hash === undefined ? record() : record(blob(hash));
}

function readOptionalHash(reader: CborReader): Uint8Array | undefined {
  const start = reader.at;
  const count = reader.array();
  if (count > 1) throw reader.fault('at most one hash', start);
  return count === 0 ? undefined : reader.blob(HASH_BYTES);
}

function readCheckpoints(reader: CborReader): Uint8Array[] {
  return readList(reader, CHECKPOINTS_MAX, () => reader.blob(HASH_BYTES));
}

function readList<T>(reader: CborReader, max: number, read: () => T): T[] {
  let count = 0;
  return reader.list(() => {
    if (++count > max) throw reader.fault(`the end of a list of at most ${max} elements`, reader.at);
    return read();
  });
}
