import { BASE_TARGET } from '#chain/pricing/relay-mining.ts';
import { sha256 } from '#wasm/hash/hash.ts';

/** The rules of poktroll that the vectors cover, but that Potoroo's ledger does not use. */

const INT32_MAX = 2n ** 31n - 1n;
/** The seed that Go substitutes for 0. */
const ZERO_SEED = 89_482_311n;
/** Values thrown away before the state of the generator is filled. */
const DISCARDED = 20;
/** Each word of the state is made of three values of the seeding generator. */
const VALUES_PER_WORD = 3;
/**
 * The generator adds two of its 607 state words. These are the first two, with the constants mixed into them, which are
 * words of its own state after 7.8 * 10^12 steps.
 */
const FIRST = { index: 333, mixed: 0xbfb2f4d968b759c3n };
const SECOND = { index: 606, mixed: 0x39a00a3a31c025c6n };
/** The bits in a number that Go draws. As a fraction, it is rounded to the nearest double. */
const DRAWN_BITS = 63;
/** If the fraction rounds to 1 (probability 2^-54), Go draws again. This code uses this value instead. */
const MOST = 1 - Number.EPSILON / 2;
/** The maximum length of a 64-bit varint. */
const VARINT_BYTES = 10;

/**
 * The number in [0, 1) that decides whether a claim needs a proof: the first from Go's math/rand, seeded with a varint
 * read from a digest. The draw is only as fine as that seed, and half of all seeds come from a single byte.
 */
export function seededFraction(bytes: Uint8Array): number {
  const seed = seedOf(sha256(bytes));
  const drawn = BigInt.asUintN(DRAWN_BITS, wordOf(seed, FIRST) + wordOf(seed, SECOND));
  return Math.min(Number(drawn) / 2 ** DRAWN_BITS, MOST);
}

/** The leading zig-zag varint, or 0 if it does not fit 64 bits. */
function seedOf(digest: Uint8Array): bigint {
  let value = 0n;
  for (let i = 0; i < VARINT_BYTES; i++) {
    const byte = BigInt(digest[i] as number);
    value |= (byte & 0x7fn) << BigInt(7 * i);
    if (byte >= 0x80n) continue;
    if (value >> 64n !== 0n) return 0n;
    return (value >> 1n) ^ -(value & 1n);
  }
  return 0n;
}

function wordOf(seed: bigint, { index, mixed }: { index: number; mixed: bigint }): bigint {
  let x = seed % INT32_MAX;
  if (x < 0n) x += INT32_MAX;
  if (x === 0n) x = ZERO_SEED;
  for (let i = 0; i < DISCARDED + VALUES_PER_WORD * index; i++) x = nextValue(x);
  const a = nextValue(x);
  const b = nextValue(a);
  const c = nextValue(b);
  return BigInt.asUintN(64, (a << 40n) ^ (b << 20n) ^ c) ^ mixed;
}

/** The multiplicative generator that seeds the main one: 48271 x modulo 2^31 - 1. */
function nextValue(x: bigint): bigint {
  return (48_271n * x) % INT32_MAX;
}

/** The number of relays that one counted relay represents: the reciprocal of the probability of counting. */
export function relayMultiplier(target: bigint): { numerator: bigint; denominator: bigint } {
  const divisor = greatestCommonDivisor(BASE_TARGET, target);
  return { numerator: BASE_TARGET / divisor, denominator: target / divisor };
}

function greatestCommonDivisor(a: bigint, b: bigint): bigint {
  return b === 0n ? a : greatestCommonDivisor(b, a % b);
}

/**
 * The path whose closest leaf a claim must prove.
 * @param blockHash the hash of the block before the proof window opens
 */
export function proofPath(blockHash: Uint8Array, sessionId: string): Uint8Array {
  return sha256(Buffer.concat([blockHash, Buffer.from(sessionId)]));
}
