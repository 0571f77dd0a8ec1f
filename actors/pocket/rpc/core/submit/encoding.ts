import { type ByteList, LENGTH_BYTES } from '../../../chain/encoding/byte-list.ts';
import { HASH_BYTES } from '../../../chain/encoding/sizes.ts';
import type { SubmitReply } from '../../../utility/protocol.ts';

/** Decodes validated hex strings into one buffer. */
export function packHex(texts: readonly string[]): ByteList {
  let length = 0;
  for (const text of texts) length += LENGTH_BYTES + text.length / 2;
  const list = Buffer.allocUnsafe(length);
  let at = 0;
  for (const text of texts) {
    at = list.writeUInt32BE(text.length / 2, at);
    at += list.write(text, at, 'hex');
  }
  return list;
}

/** The JSON objects of the results, separated by commas. */
export function resultsJson({ hashes, refusals }: SubmitReply): string {
  const all = Buffer.from(hashes.buffer, hashes.byteOffset, hashes.length);
  let json = '';
  let refused = 0;
  for (let index = 0; index * HASH_BYTES < all.length; index++) {
    const hash = all.toString('hex', index * HASH_BYTES, (index + 1) * HASH_BYTES);
    const refusal = refusals[refused]?.index === index ? refusals[refused++] : undefined;
    if (index > 0) json += ',';
    json +=
      refusal === undefined
        ? `{"code":0,"hash":"${hash}","message":""}`
        : JSON.stringify({ code: refusal.code, hash, message: refusal.message });
  }
  return json;
}

/** The part of a reply that concerns `count` transactions from position `start` on. */
export function sliceReply({ hashes, refusals }: SubmitReply, start: number, count: number): SubmitReply {
  return {
    hashes: hashes.subarray(start * HASH_BYTES, (start + count) * HASH_BYTES),
    refusals: refusals
      .filter(({ index }) => index >= start && index < start + count)
      .map((refusal) => ({ ...refusal, index: refusal.index - start })),
  };
}
