/**
 * Multi-scalar multiplication for many points (Pippenger). Scalars are split into windows of signed digits. In each
 * window, every point is added to the bucket of its digit, and the buckets are summed, weighted by their digits.
 * Every point must have Z = 1, as a decompressed one does. The first is exempt, because its bucket is always empty.
 */
import * as relaxed from './generated/relaxed';
import { add, assign, assignNegated, cache, double, POINT_BYTES, setIdentity, subtract } from './point';

/** The window width in bits. */
export const WIDTH_MIN: u32 = 5;
export const WIDTH_MAX: u32 = 10;

const BUCKETS: usize = memory.data(81920, 16);
/** u8 each: 1 if the bucket has a point in this window. Otherwise its contents are undefined. */
const FILLED: usize = memory.data(512, 16);
/** u32 addresses of the cached points: two for each signature, and the base point. At most 8,193. */
const POINTS: usize = memory.data(32772, 16);
/** i16 digits, grouped by window. The narrowest width needs 51 windows. */
const DIGITS: usize = memory.data(835686, 16);

/** The result. */
export const SUM: usize = memory.data(160, 16);
/** The sum of the buckets so far, cached. */
const RUNNING: usize = memory.data(160, 16);
const WINDOW_SUM: usize = memory.data(160, 16);
const CACHED: usize = memory.data(160, 16);

let points: u32 = 0;
let capacity: u32 = 0;
let width: u32 = 0;
/** The number of points with long scalars so far, and the number of windows in a short scalar. */
let longPoints: u32 = 0;
let shortWindows: u32 = 0;

/** Starts a sum of `count` points, with digits of WIDTH_MIN to WIDTH_MAX bits. */
export function begin(count: u32, digitBits: u32): void {
  capacity = count;
  width = digitBits;
  points = 0;
  longPoints = 0;
  shortWindows = windows(128);
}

/** The number of windows in a scalar. The top window leaves room for a carry. */
function windows(bits: u32): u32 {
  return bits / width + 1;
}

/** Adds a cached point times a 253-bit scalar. All long terms must precede the short ones. */
export function addLong(cached: usize, scalar: usize): void {
  addDigits(cached, scalar, windows(253));
  longPoints = points;
}

/** Adds a cached point times a 128-bit scalar. */
export function addShort(cached: usize, scalar: usize): void {
  addDigits(cached, scalar, shortWindows);
}

function addDigits(cached: usize, scalar: usize, windows: u32): void {
  store<u32>(POINTS + ((<usize>points) << 2), <u32>cached);
  const full = 1 << width;
  const half = full >> 1;
  let at = DIGITS + ((<usize>points) << 1);
  let carry = 0;
  let bit: usize = 0;
  for (let window: u32 = 0; window < windows; window++) {
    let digit = (<i32>(load<u32>(scalar + (bit >> 3)) >> <u32>(bit & 7)) & (full - 1)) + carry;
    carry = digit > half ? 1 : 0;
    digit -= carry << width;
    store<i16>(at, <i16>digit);
    at += (<usize>capacity) << 1;
    bit += width;
  }
  points++;
}

/** Computes SUM. */
export function finish(): void {
  setIdentity(SUM);
  const buckets: u32 = 1 << (width - 1);
  for (let window = <i32>windows(253) - 1; window >= 0; window--) {
    for (let i: u32 = 0; i < width; i++) double(SUM);
    memory.fill(FILLED, 0, buckets);
    distribute(DIGITS + ((<usize>window * capacity) << 1), <u32>window < shortWindows ? points : longPoints);
    collect(buckets);
    cache(CACHED, WINDOW_SUM);
    add(SUM, CACHED);
  }
}

/** Adds each of the first `count` points to the bucket of its digit. The relaxed build adds to two buckets at once. */
function distribute(digits: usize, count: u32): void {
  // An addition that waits for one to another bucket. There is none while the bucket is 0.
  let heldBucket: usize = 0;
  let heldCached: usize = 0;
  let heldSign: usize = 0;
  let point = POINTS;
  for (const end = point + ((<usize>count) << 2); point < end; point += 4) {
    const digit = <i32>load<i16>(digits);
    digits += 2;
    if (digit === 0) continue;
    const number = <usize>(abs<i32>(digit) - 1);
    const bucket = BUCKETS + number * POINT_BYTES;
    const cached = <usize>load<u32>(point);
    const sign = <usize>(digit >>> 31);
    if (load<u8>(FILLED + number) === 0) {
      store<u8>(FILLED + number, 1);
      if (sign === 0) assign(bucket, cached);
      else assignNegated(bucket, cached);
    } else if (!ASC_FEATURE_RELAXED_SIMD || bucket === heldBucket) {
      addSigned(bucket, cached, sign);
    } else if (heldBucket === 0) {
      heldBucket = bucket;
      heldCached = cached;
      heldSign = sign;
    } else {
      relaxed.addTwo(heldBucket, heldCached, heldSign, bucket, cached, sign);
      heldBucket = 0;
    }
  }
  if (heldBucket !== 0) addSigned(heldBucket, heldCached, heldSign);
}

function addSigned(bucket: usize, cached: usize, sign: usize): void {
  if (sign === 0) add(bucket, cached);
  else subtract(bucket, cached);
}

/** Sets WINDOW_SUM to the buckets weighted by their digits. The running sum adds bucket i a total of i times. */
function collect(buckets: u32): void {
  setIdentity(WINDOW_SUM);
  let isRunning = false;
  for (let i = <i32>buckets - 1; i >= 0; i--) {
    if (load<u8>(FILLED + <usize>i) === 1) {
      // The bucket becomes the running sum, so only that sum is ever cached.
      const bucket = BUCKETS + <usize>i * POINT_BYTES;
      if (isRunning) add(bucket, RUNNING);
      cache(RUNNING, bucket);
      isRunning = true;
    }
    if (isRunning) add(WINDOW_SUM, RUNNING);
  }
}
