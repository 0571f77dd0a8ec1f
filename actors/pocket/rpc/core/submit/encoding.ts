import type { SubmitReply } from '#actors/pocket/utility/protocol.ts';
import type { SearchedHeights } from '#api/routes/fields.ts';
import { MAX_BATCH, NOT_HEX, type SubmitResult } from '#api/routes/transactions/broadcast.ts';
import { type ByteList, LENGTH_BYTES } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { RESULT_COMMITTED, RESULT_EXPIRED, RESULT_OK } from '#chain/transactions/submission-codes.ts';
import { CodedError } from '#runtime/errors.ts';

/** Decodes the items of `raw_hex_bytes` into one buffer. @throws HEX_INVALID */
export function packHex(texts: readonly unknown[]): ByteList {
  let length = 0;
  for (const text of texts) length += LENGTH_BYTES + (typeof text === 'string' ? text.length >> 1 : 0);
  const list = Buffer.allocUnsafe(length);
  let at = 0;
  for (const [index, text] of texts.entries()) {
    const written = typeof text === 'string' ? writeHex(text, list, at + LENGTH_BYTES) : 0;
    if (written === 0) throw new CodedError('HEX_INVALID', `raw_hex_bytes.${index}: ${NOT_HEX}`);
    at = list.writeUInt32BE(written, at) + written;
  }
  return list;
}

/** Returns the number of bytes, or 0 if the text is not hex. */
function writeHex(text: string, target: Buffer, at: number): number {
  const written = target.write(text, at, 'hex');
  // Decoding stops at an invalid digit. It reads only the low byte of a character, so the length is that in UTF-8.
  return 2 * written === Buffer.byteLength(text) ? written : 0;
}

/** Validates the binary body of a batch. Returns null if it is a list of 1 to MAX_BATCH items, none of them empty. */
export function findListError(body: Buffer): CodedError | null {
  for (let index = 0, at = 0; index < MAX_BATCH; index++) {
    const length = at + LENGTH_BYTES <= body.length ? body.readUInt32BE(at) : 0;
    at += LENGTH_BYTES + length;
    if (length === 0 || at > body.length) {
      const advice = 'Send each transaction after its length as 4 big-endian bytes.';
      return new CodedError('INVALID_REQUEST', `Transaction ${index} of the body is empty or truncated. ${advice}`);
    }
    if (at === body.length) return null;
  }
  return new CodedError('INVALID_REQUEST', `Submit at most ${MAX_BATCH} transactions at once.`);
}

/** The result of looking up hex hashes in the committed blocks. */
export interface Search {
  readonly committed: ReadonlySet<string>;
  readonly searched: SearchedHeights;
}

/** The hex hashes of the transactions that were refused as expired. */
export function expiredHashes({ hashes, refusals }: SubmitReply): string[] {
  return refusals
    .filter(({ code }) => code === RESULT_EXPIRED)
    .map(({ index }) => toHex(hashes.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES)));
}

/** The mempool forgets a transaction once it expires, so only the blocks can tell whether it was committed. */
function refusalOf({ code, message }: SubmitReply['refusals'][number], hash: string, search?: Search): SubmitResult {
  if (code !== RESULT_EXPIRED || search === undefined) return { code, hash, message };
  if (search.committed.has(hash))
    return { code: RESULT_COMMITTED, hash, message: 'The transaction is already committed.' };
  return { code, hash, message, searched: search.searched };
}

/** The result of a single transaction. */
export function resultOf({ hashes, refusals: [refusal] }: SubmitReply, search?: Search): SubmitResult {
  const hash = toHex(hashes);
  return refusal === undefined ? { code: RESULT_OK, hash, message: '' } : refusalOf(refusal, hash, search);
}

/** The JSON objects of the results, separated by commas. @param search for the expired transactions */
export function resultsJson({ hashes, refusals }: SubmitReply, search?: Search): string {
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
        : JSON.stringify(refusalOf(refusal, hash, search));
  }
  return json;
}
