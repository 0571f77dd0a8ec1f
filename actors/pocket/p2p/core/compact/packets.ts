/**
 * The packets of consensus protocol 1.4. They travel among the consensus messages, and so share their order, fragments
 * and limits. Each starts with MARK, a kind u8 and the SHA-256 of the proposal. Numbers are big-endian.
 *
 *   COMPACT  number of runs u16, the runs, and all bytes of the proposal that are in no run
 *   MISSING  one bit for each run, lowest bit first
 *   FILL     the bytes of the missing runs
 *
 * PREVIEW is like COMPACT, but has a height u64 in place of the hash, and stands for a draft block.
 *
 * A run is: batch id, first u16, count u16, offset u32, length u32.
 */

import { encodeUint64 } from '#chain/encoding/bigint.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { CodedError } from '#runtime/errors.ts';
import { concatBytes, equalRanges, viewOf } from '#wasm/slices.ts';

/** A zero, with which no protobuf message starts, and "REF". */
const MARK = Uint8Array.of(0, 0x52, 0x45, 0x46);
const KINDS = ['compact', 'missing', 'fill', 'preview'] as const;
const SUBJECT_AT = MARK.length + 1;
const HEIGHT_BYTES = 8;
const COUNT_BYTES = 2;
/** Half of a SHA-256 is enough, because the restored proposal is checked against its full hash. */
export const BATCH_ID_BYTES = 16;
export const RUN_BYTES = BATCH_ID_BYTES + 12;
/** One for each transaction of a full block. */
export const MAX_RUNS = 10_000;

/** Consecutive transactions of a gossip batch that are also consecutive in a proposal. */
export interface Run {
  /** The id of the batch, hex. */
  readonly batch: string;
  /** Their indexes in the batch. */
  readonly first: number;
  readonly count: number;
  /** Their bytes in the proposal. */
  readonly offset: number;
  readonly length: number;
}

/** A proposal or a draft block, with runs in place of its transactions. */
interface Shortened {
  /** Bytes of the whole. */
  readonly size: number;
  /** By ascending offset, without overlaps. */
  readonly runs: readonly Run[];
  readonly literals: Uint8Array;
}

export interface Compact extends Shortened {
  readonly kind: 'compact';
  readonly id: string;
}

export interface Preview extends Shortened {
  readonly kind: 'preview';
  readonly height: bigint;
}

/** The packets that carry a proposal. */
export type Packet = Compact | { readonly kind: 'missing' | 'fill'; readonly id: string; readonly payload: Uint8Array };

export function isPacket(message: Uint8Array): boolean {
  return equalRanges(message, 0, MARK, 0, MARK.length);
}

export function encodeCompact(id: string, proposal: Uint8Array, runs: readonly Run[]): Uint8Array {
  return encodePacket('compact', fromHex(id), shorten(proposal, runs));
}

export function encodePreview(height: bigint, draft: Uint8Array, runs: readonly Run[]): Uint8Array {
  return encodePacket('preview', encodeUint64(height), shorten(draft, runs));
}

function shorten(whole: Uint8Array, runs: readonly Run[]): Uint8Array[] {
  const table = new Uint8Array(COUNT_BYTES + runs.length * RUN_BYTES);
  const view = viewOf(table);
  view.setUint16(0, runs.length);
  const literals: Uint8Array[] = [];
  let end = 0;
  for (const [index, { batch, first, count, offset, length }] of runs.entries()) {
    const at = COUNT_BYTES + index * RUN_BYTES + BATCH_ID_BYTES;
    table.set(fromHex(batch), at - BATCH_ID_BYTES);
    view.setUint16(at, first);
    view.setUint16(at + 2, count);
    view.setUint32(at + 4, offset);
    view.setUint32(at + 8, length);
    literals.push(whole.subarray(end, offset));
    end = offset + length;
  }
  return [table, ...literals, whole.subarray(end)];
}

/** The inverse of `encodeCompact` and `encodePreview`. @param parts the bytes of each run */
export function expandCompact({ runs, literals }: Shortened, parts: readonly Uint8Array[]): Uint8Array {
  const pieces: Uint8Array[] = [];
  let [end, taken] = [0, 0];
  for (const [index, { offset, length }] of runs.entries()) {
    pieces.push(literals.subarray(taken, taken + offset - end), parts[index]!);
    taken += offset - end;
    end = offset + length;
  }
  return concatBytes([...pieces, literals.subarray(taken)]);
}

/** @param indexes of runs, ascending and not empty */
export function encodeMissing(id: string, indexes: readonly number[]): Uint8Array {
  const bits = new Uint8Array((indexes.at(-1)! >> 3) + 1);
  for (const index of indexes) bits[index >> 3]! |= 1 << (index & 7);
  return encodePacket('missing', fromHex(id), [bits]);
}

/** @param bits the payload of the request */
export function encodeFill(id: string, proposal: Uint8Array, runs: readonly Run[], bits: Uint8Array): Uint8Array {
  const missing = runs.filter((_, index) => (bits[index >> 3] ?? 0) & (1 << (index & 7)));
  const parts = missing.map(({ offset, length }) => proposal.subarray(offset, offset + length));
  return encodePacket('fill', fromHex(id), parts);
}

/** The result has views of `bytes`. @throws FRAME_MALFORMED */
export function decodePacket(bytes: Uint8Array, maxMessageBytes: number): Packet | Preview {
  const kind = KINDS[bytes[MARK.length] ?? KINDS.length];
  const payloadAt = SUBJECT_AT + (kind === 'preview' ? HEIGHT_BYTES : HASH_BYTES);
  if (kind === undefined || bytes.length < payloadAt) throw malformed('an unknown or truncated packet');
  const payload = bytes.subarray(payloadAt);
  if (kind === 'preview') {
    return { kind, height: viewOf(bytes).getBigUint64(SUBJECT_AT), ...readShortened(payload, maxMessageBytes) };
  }
  const id = toHex(bytes.subarray(SUBJECT_AT, payloadAt));
  return kind === 'compact' ? { kind, id, ...readShortened(payload, maxMessageBytes) } : { kind, id, payload };
}

function readShortened(payload: Uint8Array, maxMessageBytes: number): Shortened {
  const runs = readRuns(payload);
  const literals = payload.subarray(COUNT_BYTES + runs.length * RUN_BYTES);
  const size = runs.reduce((sum, { length }) => sum + length, literals.length);
  if (size > maxMessageBytes) throw malformed(`a proposal larger than ${maxMessageBytes} bytes`);
  const fits = ({ offset, length }: Run, index: number): boolean =>
    offset + length <= (runs[index + 1]?.offset ?? size);
  if (!runs.every(fits)) throw malformed('runs that overlap or lie outside their proposal');
  return { size, runs, literals };
}

function encodePacket(kind: (typeof KINDS)[number], subject: Uint8Array, parts: readonly Uint8Array[]): Uint8Array {
  return concatBytes([MARK, Uint8Array.of(KINDS.indexOf(kind)), subject, ...parts]);
}

function readRuns(payload: Uint8Array): Run[] {
  const view = viewOf(payload);
  const length = payload.length < COUNT_BYTES ? 0 : view.getUint16(0);
  if (length > MAX_RUNS || payload.length < COUNT_BYTES + length * RUN_BYTES) {
    throw malformed('a truncated or oversized list of runs');
  }
  return Array.from({ length }, (_, index) => {
    const at = COUNT_BYTES + index * RUN_BYTES + BATCH_ID_BYTES;
    return {
      batch: toHex(payload.subarray(at - BATCH_ID_BYTES, at)),
      first: view.getUint16(at),
      count: view.getUint16(at + 2),
      offset: view.getUint32(at + 4),
      length: view.getUint32(at + 8),
    };
  });
}

function malformed(what: string): CodedError {
  return new CodedError('FRAME_MALFORMED', `a peer sent ${what}`);
}
