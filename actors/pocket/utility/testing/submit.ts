import { type ByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { joinHashes } from '#chain/encoding/hash-list.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { toArrays } from '#wasm/slices.ts';
import type { SubmitReply, SubmitResult } from '../protocol.ts';

/** The transactions in a `submit` request, for a stand-in of the actor. */
export function submitted(request: unknown): Uint8Array[] {
  return toArrays(splitByteList((request as { transactions: ByteList }).transactions));
}

/** The reply with these results. Short hashes are padded with leading zeros. */
export function submitReply(results: readonly SubmitResult[]): SubmitReply {
  return {
    hashes: joinHashes(results.map(({ hash }) => fromHex(hash.padStart(64, '0')))),
    refusals: results.flatMap(({ code, message }, index) => (code === 0 ? [] : [{ index, code, message }])),
  };
}
