/** SHA3-256 (FIPS 202) of many messages: two at a time with SIMD, and otherwise one at a time. */
import { permute } from './keccak';

/** The bytes absorbed in each permutation: 1,600 bits minus twice the digest's 256. */
const RATE: i32 = 136;
const LANES: u32 = ASC_FEATURE_SIMD ? 2 : 1;
/** The states of the lanes are interleaved. This is the distance between two words of one. */
const STRIDE: usize = 8 * LANES;
const STATE: usize = memory.data(400, 16);

/** Hashes messages that are laid out as for hashSpans. Up to 8 bytes after a message are read and ignored. */
export function sha3Spans(source: usize, spans: usize, spanBytes: u32, count: u32, target: usize): void {
  for (let first: u32 = 0; first < count; first += LANES) {
    hashTogether(source, spans + first * spanBytes, spanBytes, min<u32>(LANES, count - first), target + (first << 5));
  }
}

/** The lane of the shorter message idles. Two lanes cost about as much as one without SIMD, so that loses nothing. */
function hashTogether(source: usize, spans: usize, spanBytes: u32, count: u32, target: usize): void {
  memory.fill(STATE, 0, 25 * STRIDE);
  for (let done = 0, unfinished = count; unfinished > 0; done += RATE) {
    for (let lane: u32 = 0; lane < count; lane++) {
      const rest = lengthOf(spans + lane * spanBytes) - done;
      if (rest >= 0) absorb(STATE + (lane << 3), source + load<u32>(spans + lane * spanBytes) + done, rest);
    }
    if (ASC_FEATURE_SIMD) permute<v128>(STATE);
    else permute<u64>(STATE);
    for (let lane: u32 = 0; lane < count; lane++) {
      const rest = lengthOf(spans + lane * spanBytes) - done;
      if (rest < 0 || rest >= RATE) continue;
      squeeze(STATE + (lane << 3), target + (lane << 5));
      unfinished--;
    }
  }
}

function lengthOf(span: usize): i32 {
  return load<i32>(span, 4) - load<i32>(span);
}

/** Absorbs the next block of a message that has `rest` bytes left, with the padding if they do not fill it. */
function absorb(state: usize, block: usize, rest: i32): void {
  let word = state;
  for (const end = block + (min<i32>(rest, RATE) & ~7); block < end; block += 8) {
    flip(word, load<u64>(block));
    word += STRIDE;
  }
  if (rest >= RATE) return;
  // The last bytes, the SHA-3 domain bits and the first padding bit. Then the last padding bit.
  const above = (<u64>1) << (<u64>((rest & 7) << 3));
  flip(word, (load<u64>(block) & (above - 1)) | (above * 0x06));
  flip(state + 16 * STRIDE, (<u64>1) << 63);
}

function flip(word: usize, bits: u64): void {
  store<u64>(word, load<u64>(word) ^ bits);
}

function squeeze(state: usize, digest: usize): void {
  for (let i: usize = 0; i < 4; i++) store<u64>(digest + (i << 3), load<u64>(state + i * STRIDE));
}
