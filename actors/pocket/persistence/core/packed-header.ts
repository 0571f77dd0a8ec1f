/**
 * The stored form of a header. Most of a header is hashes in hex, which PostgreSQL's compression does not shrink.
 * Packing halves it. Read headers from `v_blocks`, which restores the canonical bytes (`io/schema/blocks.ts`).
 *
 * A packed header is the byte 0, with which no protobuf begins, and then parts. The first byte of a part is a tag:
 * - 0: 32 bytes follow, which stand for their hex.
 * - 1 to 127: that many bytes follow.
 * - From 128 on: it stands for one of `HEADER_WORDS`.
 */

import { HASH_BYTES } from '#chain/encoding/sizes.ts';

export const PACKED_MARK = 0;
export const HEX_TAG = 0;
export const FIRST_WORD_TAG = 128;

/** Stored rows depend on this order, so add only at the end. A trie that is missing here just takes more room. */
const TRIES = `account app bond card claim delegator epoch fish flags gateway group ibc params pool profile proposal
  referendum replay report service servicer session token transactions val`.split(/\s+/);

const byte = String.fromCharCode;

/** In Latin-1: the roots of an empty trie and an empty body, and what precedes the root of each trie. */
export const HEADER_WORDS: readonly string[] = [
  '0'.repeat(64),
  byte(0).repeat(32),
  ...TRIES.map((name) => byte(0x42, name.length + 68, 0x0a, name.length) + name + byte(0x12, 64)),
];

/** No word has a character that is special in a pattern. */
const PACKABLE = new RegExp(`(${HEADER_WORDS.join('|')}|[0-9a-f]{64})`);
const LITERAL = new RegExp(`.{1,${FIRST_WORD_TAG - 1}}`, 'gs');

/** Lossless for any bytes. */
export function packHeader(header: Uint8Array): Uint8Array {
  const parts = Buffer.from(header).toString('latin1').split(PACKABLE);
  const packed = parts.map((part, index) => (index % 2 === 0 ? packLiteral(part) : packMatch(part)));
  return Buffer.from(byte(PACKED_MARK) + packed.join(''), 'latin1');
}

/** Reverses `packHeader`, many times as fast as the SQL function. Damaged bytes give a wrong header and no error. */
export function unpackHeader(stored: Uint8Array): Uint8Array {
  if (stored[0] !== PACKED_MARK) return stored;
  const packed = Buffer.from(stored.buffer, stored.byteOffset, stored.length);
  let text = '';
  for (let at = 1; at < packed.length;) {
    const tag = packed[at++]!;
    if (tag >= FIRST_WORD_TAG) text += HEADER_WORDS[tag - FIRST_WORD_TAG] ?? '';
    else {
      const end = at + (tag === HEX_TAG ? HASH_BYTES : tag);
      text += packed.toString(tag === HEX_TAG ? 'hex' : 'latin1', at, end);
      at = end;
    }
  }
  return Buffer.from(text, 'latin1');
}

function packLiteral(text: string): string {
  return text.replace(LITERAL, (run) => byte(run.length) + run);
}

function packMatch(text: string): string {
  const word = HEADER_WORDS.indexOf(text);
  return word < 0 ? byte(HEX_TAG) + Buffer.from(text, 'hex').toString('latin1') : byte(FIRST_WORD_TAG + word);
}
