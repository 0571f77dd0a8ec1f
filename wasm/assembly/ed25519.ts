/**
 * Ed25519 verification under ZIP-215, by pointer. The host writes up to ITEMS_MAX signatures and keys, has their
 * messages hashed (or writes the challenges itself), and calls `prepare`. It can then verify any of them, singly or in
 * batches. All memory is static. ECVRF is in this kernel because it shares the curve arithmetic and tables.
 */
import { copyShort } from './copy';
import { decompressNegated } from './ed25519/decompress';
import { challenge, key, signature } from './ed25519/items';
import { FACTORS } from './ed25519/signers';
import { setBase } from './ed25519/straus';
import * as sha512 from './sha512';
import { endOf, gapOf, startOf } from './slices';

export * from './ecvrf/ecvrf';
export { CHALLENGES, COEFFICIENTS, ITEMS_MAX, KEYS, SIGNATURES, WELL_FORMED } from './ed25519/items';
/** The host writes four secret odd u64 values here, once. */
export { FACTORS } from './ed25519/signers';
export { prepare, verifyOne, verifyPlain, verifyTogether } from './ed25519/verify';
export { SLICES } from './slices';

/** The host writes the messages here, concatenated. */
export const MESSAGES_BYTES: usize = 1048576;
export const MESSAGES: usize = memory.data(1048576, 16);
/** The u32 offset of each message, followed by the end of the last. */
export const OFFSETS: usize = memory.data(16388, 16);
/** The host writes the u32 indices of the items to verify as a batch here. */
export const SELECTED: usize = memory.data(16384, 16);

/** Computes the challenges of `count` items, starting at `first`. Their messages are in MESSAGES. */
export function hashMessages(first: u32, count: u32): void {
  for (let i: u32 = 0; i < count; i++) {
    const from = load<u32>(OFFSETS + ((<usize>i) << 2));
    const to = load<u32>(OFFSETS + ((<usize>i) << 2), 4);
    beginChallenge(first + i);
    sha512.update(MESSAGES + from, to - from);
    sha512.end(challenge(first + i));
  }
}

/** Like `hashMessages` for slices in MESSAGES. It takes the keys and signatures from these offsets in their gaps. */
export function readSlices(first: u32, count: u32, gapBytes: usize, keyAt: usize, signatureAt: usize): void {
  for (let i: u32 = 0; i < count; i++) {
    copyShort(key(first + i), gapOf(i) + keyAt, 32);
    copyShort(signature(first + i), gapOf(i) + signatureAt, 64);
    beginChallenge(first + i);
    sha512.update(startOf(i), gapOf(i) - startOf(i));
    sha512.update(gapOf(i) + gapBytes, endOf(i) - gapOf(i) - gapBytes);
    sha512.end(challenge(first + i));
  }
}

function beginChallenge(item: u32): void {
  sha512.begin();
  sha512.update(signature(item), 32);
  sha512.update(key(item), 32);
}

/** The base point has y = 4/5. The sign bit is set because decompression negates the point. */
function setBasePoint(): void {
  const encoding: usize = memory.data(32, 16);
  const cached: usize = memory.data(160, 16);
  const pointers: usize = memory.data(16, 16);
  memory.fill(encoding, 0x66, 32);
  store<u8>(encoding, 0x58);
  store<u8>(encoding, 0xe6, 31);
  store<u32>(pointers, <u32>encoding);
  store<u32>(pointers, <u32>cached, 4);
  decompressNegated(pointers, pointers + 4, 1);
  setBase(cached);
}

setBasePoint();
for (let i: usize = 0; i < 32; i += 8) store<u64>(FACTORS + i, 0x9e3779b97f4a7c15);
