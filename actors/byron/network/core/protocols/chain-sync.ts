import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { embedded, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { eraName } from '#actors/byron/chain/eras.ts';
import { chainError } from '#actors/byron/peering/peer-errors.ts';
import type { Point, StoredBlock, StoredHeader, TaggedHeader, Tip } from '#actors/byron/storage/protocol.ts';
import type { CodedError } from '#runtime/errors.ts';
import { DONE, FOREVER, type MiniProtocol, type State } from '../mini-protocol.ts';
import { encodePoint, encodeTip, readList, readPoint, readTip } from './point.ts';

/** The peer's chain will not change, so there is no hurry to dial it again. */
const LATER_ERA_BACKOFF_MS = 600_000;
/** The era index. Byron is the only era on this chain. */
const BYRON = 0;
const HEADER_BYTES_MAX = 65_535;

export type ChainSyncMessage =
  | { readonly type: 'next' | 'await' | 'done' }
  /** `content` is CBOR: a header for N2N and a block for N2C. */
  | { readonly type: 'forward'; readonly content: Uint8Array; readonly tip: Tip }
  | { readonly type: 'backward' | 'found'; readonly point: Point; readonly tip: Tip }
  | { readonly type: 'find'; readonly points: readonly Point[] }
  | { readonly type: 'notFound'; readonly tip: Tip };

interface Limits {
  readonly maxBytes: number;
  readonly idleMs: number;
  readonly answerMs: number;
}

/** The client sets the timeout for a new block, because it depends on the network's slot length. */
function states({ maxBytes, idleMs, answerMs }: Limits): Record<string, State<ChainSyncMessage>> {
  const moved = { forward: 'idle', backward: 'idle' };
  const answer = { agency: 'server', maxBytes, timeoutMs: answerMs } as const;
  return {
    idle: {
      agency: 'client',
      next: { next: 'canAwait', find: 'intersect', done: DONE },
      maxBytes,
      timeoutMs: idleMs,
    },
    canAwait: { ...answer, next: { ...moved, await: 'mustReply' } },
    mustReply: { ...answer, next: moved, timeoutMs: FOREVER },
    intersect: { ...answer, next: { found: 'idle', notFound: 'idle' } },
  };
}

const codec = {
  first: 'idle',
  encode(message: ChainSyncMessage): Uint8Array {
    switch (message.type) {
      case 'next':
        return record(uint(0));
      case 'await':
        return record(uint(1));
      case 'forward':
        return record(uint(2), message.content, encodeTip(message.tip));
      case 'backward':
        return record(uint(3), encodePoint(message.point), encodeTip(message.tip));
      case 'find':
        return record(uint(4), record(...message.points.map(encodePoint)));
      case 'found':
        return record(uint(5), encodePoint(message.point), encodeTip(message.tip));
      case 'notFound':
        return record(uint(6), encodeTip(message.tip));
      case 'done':
        return record(uint(7));
    }
  },
  decode(reader: CborReader, tag: number, length: number): ChainSyncMessage | undefined {
    if (length === 1 && tag === 0) return { type: 'next' };
    if (length === 1 && tag === 1) return { type: 'await' };
    if (length === 3 && tag === 2) return { type: 'forward', content: reader.value(), tip: readTip(reader) };
    if (length === 3 && tag === 3) return { type: 'backward', point: readPoint(reader), tip: readTip(reader) };
    if (length === 2 && tag === 4) return { type: 'find', points: readList(reader, () => readPoint(reader)) };
    if (length === 3 && tag === 5) return { type: 'found', point: readPoint(reader), tip: readTip(reader) };
    if (length === 2 && tag === 6) return { type: 'notFound', tip: readTip(reader) };
    if (length === 1 && tag === 7) return { type: 'done' };
    return undefined;
  },
};

/** Between nodes: headers. */
export const chainSync: MiniProtocol<ChainSyncMessage> = {
  ...codec,
  name: 'chain-sync',
  number: 2,
  queueBytes: 462_000,
  states: states({ maxBytes: HEADER_BYTES_MAX, idleMs: 3_373_000, answerMs: 10_000 }),
};

/** For local clients: whole blocks, no limits. */
export const localChainSync: MiniProtocol<ChainSyncMessage> = {
  ...codec,
  name: 'local chain-sync',
  number: 5,
  queueBytes: 4_000_000,
  states: states({ maxBytes: 4_000_000, idleMs: FOREVER, answerMs: FOREVER }),
};

/** Encodes a header for N2N chain-sync. `size` is the size of its block. */
export function encodeHeader({ kind, size, header }: StoredHeader): Uint8Array {
  return record(uint(BYRON), record(record(uint(kind), uint(size)), embedded(header)));
}

/** The reason to leave a peer that sent this header, if it belongs to an era after Byron. */
export function laterEraError(content: Uint8Array): CodedError | undefined {
  const reader = new CborReader(content);
  reader.record(2);
  const era = reader.small();
  if (era === BYRON) return undefined;
  return chainError(
    `the peer's chain continues in a later era (${eraName(era)}). Only Byron is supported`,
    LATER_ERA_BACKOFF_MS,
  );
}

/** Reads the kind, the announced size (some peers send 0) and the undecoded header. */
export function readHeader(content: Uint8Array): TaggedHeader & { readonly size: number } {
  const reader = new CborReader(content);
  reader.record(2);
  reader.small(BYRON);
  reader.record(2);
  reader.record(2);
  const kind = reader.small(1);
  const size = reader.small();
  reader.tag(24n);
  const header = reader.blob();
  reader.end();
  return { kind, size, header };
}

/** Encodes a block for N2C chain-sync and block-fetch. */
export function encodeBlock({ bytes }: Pick<StoredBlock, 'bytes'>): Uint8Array {
  return embedded(bytes);
}

/** @returns the stored form, [kind, block] */
export function readBlock(reader: CborReader): Uint8Array {
  reader.tag(24n);
  return reader.blob();
}
