/**
 * SHA-256 of four messages at once. One vector holds word i of all four. Callers can build their own blocks: they call
 * `begin`, then `compressFour` for each block, then one of the `end` functions.
 */
import { BLOCK_BYTES, INITIAL, ROUND } from './constants';
import { completeSchedule } from './one';

/** The eight words of the four running hashes: word i of lane j at i * 16 + j * 4. */
const STATE: usize = memory.data(128, 16);
/** The message schedule: 64 vectors. */
const SCHEDULE: usize = memory.data(1024, 16);
/**
 * Four intermediate values of each round are stored here and never read. This stops V8 from keeping them in its sixteen
 * vector registers for too long, and saves 5 % of the time.
 */
const ANCHOR: usize = memory.data(64, 16);
/** Scratch space for four digests with separate targets. */
const DIGESTS: usize = memory.data(128, 16);
/** The schedule plus round constants of the padding block of a 64-byte message, which is constant. */
const PADDING_64: usize = memory.data(256, 16);

/** The input of the rounds: the schedule, the schedule plus round constants, or PADDING_64. */
const WORDS: u32 = 0;
const COMPLETE: u32 = 1;
const PADDING: u32 = 2;

/** Starts four hashes. */
export function begin(): void {
  for (let i: usize = 0; i < 32; i += 4) v128.store(STATE + (i << 2), v128.load_splat<u32>(INITIAL + i));
}

/** Restarts the hash of one lane. */
export function beginLane(lane: usize): void {
  for (let i: usize = 0; i < 32; i += 4) store<u32>(STATE + (i << 2) + (lane << 2), load<u32>(INITIAL + i));
}

/** Writes the digest of one lane to `target`. */
export function endLane(lane: usize, target: usize): void {
  for (let i: usize = 0; i < 32; i += 4) store<u32>(target + i, bswap<u32>(load<u32>(STATE + (i << 2) + (lane << 2))));
}

/** Writes the digests of all lanes to `target`, concatenated. */
export function endFour(target: usize): void {
  transpose(v128.load(STATE), v128.load(STATE, 16), v128.load(STATE, 32), v128.load(STATE, 48), target, 32);
  transpose(v128.load(STATE, 64), v128.load(STATE, 80), v128.load(STATE, 96), v128.load(STATE, 112), target + 16, 32);
}

/** Writes the digests of the first `count` lanes to the addresses at `targets`, u32 each. */
export function endFourAt(targets: usize, count: usize): void {
  endFour(DIGESTS);
  for (let lane: usize = 0; lane < count; lane++) {
    const target = <usize>load<u32>(targets + (lane << 2));
    v128.store(target, v128.load(DIGESTS + (lane << 5)));
    v128.store(target, v128.load(DIGESTS + (lane << 5), 16), 16);
  }
}

/** Compresses one block of each message into STATE. */
export function compressFour(p0: usize, p1: usize, p2: usize, p3: usize): void {
  for (let i: usize = 0; i < BLOCK_BYTES; i += 16)
    transpose(v128.load(p0 + i), v128.load(p1 + i), v128.load(p2 + i), v128.load(p3 + i), SCHEDULE + (i << 2), 16);
  expand();
  rounds(WORDS);
}

/** Compresses the padding block of 64-byte messages into STATE, with its precomputed schedule. */
export function compressPadding64(): void {
  rounds(PADDING);
}

/**
 * Starts four hashes with the first block of a prefix byte and two 32-byte halves, without concatenating them. `pairs`
 * lists the u32 addresses of the halves. The byte before each half is read and ignored.
 */
export function beginPairs(prefix: u8, pairs: usize): void {
  const a = <usize>load<u32>(pairs);
  const b = <usize>load<u32>(pairs, 8);
  const c = <usize>load<u32>(pairs, 16);
  const d = <usize>load<u32>(pairs, 24);
  const e = <usize>load<u32>(pairs, 4);
  const f = <usize>load<u32>(pairs, 12);
  const g = <usize>load<u32>(pairs, 20);
  const h = <usize>load<u32>(pairs, 28);
  begin();
  transpose(shifted(a, prefix), shifted(b, prefix), shifted(c, prefix), shifted(d, prefix), SCHEDULE, 16);
  transpose(v128.load(a, 15), v128.load(b, 15), v128.load(c, 15), v128.load(d, 15), SCHEDULE + 64, 16);
  transpose(between(a, e), between(b, f), between(c, g), between(d, h), SCHEDULE + 128, 16);
  transpose(v128.load(e, 15), v128.load(f, 15), v128.load(g, 15), v128.load(h, 15), SCHEDULE + 192, 16);
  expand();
  rounds(WORDS);
}

/** Compresses one block of each message, given as a precomputed schedule of 64 words plus round constants. */
export function compressScheduled(p0: usize, p1: usize, p2: usize, p3: usize): void {
  for (let i: usize = 0; i < 256; i += 16) {
    const a = v128.load(p0 + i);
    const b = v128.load(p1 + i);
    const c = v128.load(p2 + i);
    const d = v128.load(p3 + i);
    columns(a, b, c, d, SCHEDULE + (i << 2), 16);
  }
  rounds(COMPLETE);
}

/** One byte and the first 15 of a half. */
function shifted(half: usize, first: u8): v128 {
  return v128.replace_lane<u8>(v128.load(half - 1), 0, first);
}

/** The last byte of one half and the first 15 of the next. */
function between(half: usize, next: usize): v128 {
  return shifted(next, load<u8>(half, 31));
}

/** Transposes rows into columns, `stride` bytes apart, and swaps the byte order of each word. */
function transpose(a: v128, b: v128, c: v128, d: v128, target: usize, stride: usize): void {
  columns(swapBytes(a), swapBytes(b), swapBytes(c), swapBytes(d), target, stride);
}

/** Transposes rows into columns, `stride` bytes apart. */
function columns(a: v128, b: v128, c: v128, d: v128, target: usize, stride: usize): void {
  const ab = v128.shuffle<u32>(a, b, 0, 4, 1, 5);
  const cd = v128.shuffle<u32>(c, d, 0, 4, 1, 5);
  v128.store(target, v128.shuffle<u64>(ab, cd, 0, 2));
  v128.store(target + stride, v128.shuffle<u64>(ab, cd, 1, 3));
  const ef = v128.shuffle<u32>(a, b, 2, 6, 3, 7);
  const gh = v128.shuffle<u32>(c, d, 2, 6, 3, 7);
  v128.store(target + 2 * stride, v128.shuffle<u64>(ef, gh, 0, 2));
  v128.store(target + 3 * stride, v128.shuffle<u64>(ef, gh, 1, 3));
}

/** Extends the first 16 words by 48, eight in each iteration. */
function expand(): void {
  for (let w: usize = SCHEDULE; w < SCHEDULE + 768; w += 128) {
    extend(w);
    extend(w + 16);
    extend(w + 32);
    extend(w + 48);
    extend(w + 64);
    extend(w + 80);
    extend(w + 96);
    extend(w + 112);
  }
}

function extend(w: usize): void {
  const far = i32x4.add(v128.load(w), v128.load(w, 144));
  v128.store(w, i32x4.add(far, i32x4.add(sigma0(v128.load(w, 16)), sigma1(v128.load(w, 224)))), 256);
}

/** After eight rounds every word is back in its own variable. Unrolling further only makes V8 spill registers. */
function rounds(source: u32): void {
  let a = v128.load(STATE, 0);
  let b = v128.load(STATE, 16);
  let c = v128.load(STATE, 32);
  let d = v128.load(STATE, 48);
  let e = v128.load(STATE, 64);
  let f = v128.load(STATE, 80);
  let g = v128.load(STATE, 96);
  let h = v128.load(STATE, 112);
  let bc = v128.xor(b, c);
  let ab: v128;
  for (let i: usize = 0; i < 256; i += 32) {
    h = first(h, e, f, g, word(i, source));
    d = i32x4.add(d, h);
    ab = v128.xor(a, b);
    h = second(h, a, b, ab, bc);
    g = first(g, d, e, f, word(i + 4, source));
    c = i32x4.add(c, g);
    bc = v128.xor(h, a);
    g = second(g, h, a, bc, ab);
    f = first(f, c, d, e, word(i + 8, source));
    b = i32x4.add(b, f);
    ab = v128.xor(g, h);
    f = second(f, g, h, ab, bc);
    e = first(e, b, c, d, word(i + 12, source));
    a = i32x4.add(a, e);
    bc = v128.xor(f, g);
    e = second(e, f, g, bc, ab);
    d = first(d, a, b, c, word(i + 16, source));
    h = i32x4.add(h, d);
    ab = v128.xor(e, f);
    d = second(d, e, f, ab, bc);
    c = first(c, h, a, b, word(i + 20, source));
    g = i32x4.add(g, c);
    bc = v128.xor(d, e);
    c = second(c, d, e, bc, ab);
    b = first(b, g, h, a, word(i + 24, source));
    f = i32x4.add(f, b);
    ab = v128.xor(c, d);
    b = second(b, c, d, ab, bc);
    a = first(a, f, g, h, word(i + 28, source));
    e = i32x4.add(e, a);
    bc = v128.xor(b, c);
    a = second(a, b, c, bc, ab);
  }
  add(0, a);
  add(16, b);
  add(32, c);
  add(48, d);
  add(64, e);
  add(80, f);
  add(96, g);
  add(112, h);
}

/** T1 of a round: h + Sigma1(e) + choose(e, f, g) + constant + schedule. */
function first(h: v128, e: v128, f: v128, g: v128, word: v128): v128 {
  const sigma = SIGMA1(e);
  v128.store(ANCHOR, sigma);
  const sum = i32x4.add(i32x4.add(i32x4.add(h, word), v128.xor(g, v128.and(e, v128.xor(f, g)))), sigma);
  v128.store(ANCHOR, sum, 16);
  return sum;
}

/** T1 + T2, where T2 = Sigma0(a) + majority(a, b, c). The majority reuses b xor c from the previous round. */
function second(t1: v128, a: v128, b: v128, ab: v128, bc: v128): v128 {
  const sigma = SIGMA0(a);
  v128.store(ANCHOR, sigma, 32);
  const sum = i32x4.add(i32x4.add(t1, sigma), v128.xor(v128.and(ab, bc), b));
  v128.store(ANCHOR, sum, 48);
  return sum;
}

function word(i: usize, source: u32): v128 {
  if (source === PADDING) return v128.load_splat<u32>(PADDING_64 + i);
  const scheduled = v128.load(SCHEDULE + (i << 2));
  return source === COMPLETE ? scheduled : i32x4.add(scheduled, v128.load_splat<u32>(ROUND + i));
}

function add(i: usize, value: v128): void {
  v128.store(STATE + i, i32x4.add(value, v128.load(STATE + i)));
}

function rotate(x: v128, bits: i32): v128 {
  return v128.or(i32x4.shr_u(x, bits), i32x4.shl(x, 32 - bits));
}

function SIGMA0(x: v128): v128 {
  return v128.xor(v128.xor(rotate(x, 2), rotate(x, 13)), rotate(x, 22));
}

function SIGMA1(x: v128): v128 {
  return v128.xor(v128.xor(rotate(x, 6), rotate(x, 11)), rotate(x, 25));
}

function sigma0(x: v128): v128 {
  return v128.xor(v128.xor(rotate(x, 7), rotate(x, 18)), i32x4.shr_u(x, 3));
}

function sigma1(x: v128): v128 {
  return v128.xor(v128.xor(rotate(x, 17), rotate(x, 19)), i32x4.shr_u(x, 10));
}

function swapBytes(x: v128): v128 {
  return v128.shuffle<u8>(x, x, 3, 2, 1, 0, 7, 6, 5, 4, 11, 10, 9, 8, 15, 14, 13, 12);
}

/** Precomputes PADDING_64 from a one bit, zeros, and the length of 512 bits. */
function fillPadding64(): void {
  store<u32>(PADDING_64, 0x80000000);
  store<u32>(PADDING_64, 512, 60);
  completeSchedule(PADDING_64);
}

if (ASC_FEATURE_SIMD) fillPadding64();
