import type { Genesis } from '#actors/byron/chain/genesis.ts';
import type { LedgerState } from '#actors/byron/ledger/core/ledger.ts';
import { loadState, saveState } from '#actors/byron/ledger/core/state-json.ts';
import type { UtxoEntry } from '#actors/byron/ledger/core/utxo.ts';
import { crc32 } from '#wasm/hash/hash.ts';

/**
 * The snapshot format: a marker, the format version, and the length-prefixed JSON of the state without its UTxO set.
 * Then each output as transaction id, index u16, lovelace u64, address length u16 and address. Last, the CRC-32 of all
 * preceding bytes.
 */
const MARK = Buffer.from('potoroo byron ledger');
const VERSION = 1;
const HEAD_BYTES = MARK.length + 8;
const HASH_BYTES = 32;
const OUTPUT_BYTES = HASH_BYTES + 12;
export const CHECKSUM_BYTES = 4;
/** Outputs are written in chunks of this size, yielding to the event loop in between. */
const PIECE_BYTES = 1_000_000;

/** @param state its UTxO set is not included */
export function encodeHead(genesis: Genesis, state: LedgerState): Uint8Array {
  const text = Buffer.from(saveState({ genesis, state: { ...state, outputs: new Map() } }));
  const head = Buffer.alloc(HEAD_BYTES);
  MARK.copy(head);
  head.writeUInt32BE(VERSION, MARK.length);
  head.writeUInt32BE(text.length, MARK.length + 4);
  return Buffer.concat([head, text]);
}

/** Encodes the outputs lazily, in chunks. The caller must handle changes made during iteration. */
export function* encodeOutputs(outputs: Iterable<readonly [string, UtxoEntry]>): Generator<Uint8Array> {
  let piece = Buffer.allocUnsafe(PIECE_BYTES);
  let at = 0;
  for (const [key, { address, lovelace }] of outputs) {
    if (at + OUTPUT_BYTES + address.length > piece.length) {
      yield piece.subarray(0, at);
      piece = Buffer.allocUnsafe(Math.max(PIECE_BYTES, OUTPUT_BYTES + address.length));
      at = 0;
    }
    at += piece.write(key, at, HASH_BYTES, 'latin1');
    at = piece.writeUInt16BE(key.charCodeAt(HASH_BYTES), at);
    at = piece.writeBigUInt64BE(lovelace, at);
    at = piece.writeUInt16BE(address.length, at);
    piece.set(address, at);
    at += address.length;
  }
  yield piece.subarray(0, at);
}

/**
 * Decodes a snapshot, or returns `undefined` if it is corrupt or has another version.
 * @throws CodedError BYRON_STATE if it belongs to another network
 */
export function decodeSnapshot(bytes: Buffer, genesis: Genesis): LedgerState | undefined {
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < HEAD_BYTES || Buffer.compare(bytes.subarray(0, MARK.length), MARK) !== 0) return undefined;
  if (bytes.readUInt32BE(MARK.length) !== VERSION || crc32(bytes.subarray(0, end)) !== bytes.readUInt32BE(end))
    return undefined;
  let at = HEAD_BYTES + bytes.readUInt32BE(MARK.length + 4);
  const state = loadState(bytes.toString('utf8', HEAD_BYTES, at), genesis);
  const { outputs } = state;
  while (at < end) {
    const key =
      bytes.toString('latin1', at, at + HASH_BYTES) + String.fromCharCode(bytes.readUInt16BE(at + HASH_BYTES));
    const lovelace = bytes.readBigUInt64BE(at + HASH_BYTES + 2);
    const from = at + OUTPUT_BYTES;
    at = from + bytes.readUInt16BE(from - 2);
    outputs.set(key, { address: new Uint8Array(bytes.buffer, bytes.byteOffset + from, at - from), lovelace });
  }
  return state;
}
