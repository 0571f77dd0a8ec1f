import { CodedError } from '#runtime/errors.ts';
import { fromHex, toHex } from '../encoding/hex.ts';

/**
 * The arithmetic of relay mining: the difficulty for a relay to count, and how many relays the counted ones represent.
 * It uses exact integers throughout (relay mining, B2 to B6), so every node gets the same results.
 */

const TARGET_BYTES = 32;
/** The easiest target: every digest except the highest counts. */
export const BASE_TARGET = 2n ** 256n - 1n;
/** The counts in a claim are u64. */
const COUNT_BITS = 64;

/** The weight of a new count in the moving average: the double 0.1, which is ALPHA / 2^55 exactly. */
const ALPHA = 3_602_879_701_896_397n;
const SHIFT = 55n;
/** The weight of the previous average: exactly 1 minus that weight. */
const REST = 2n ** SHIFT - ALPHA;
/** Products and their sum are rounded to the nearest value with this many bits, to match the published chain. */
const MANTISSA_BITS = 64;

/** @throws CodedError RELAY_TARGET_INVALID if it is not 32 bytes, or is 0 so that no relay would count */
export function decodeTarget(target: Uint8Array): bigint {
  const value = target.length === TARGET_BYTES ? BigInt(`0x${toHex(target)}`) : 0n;
  if (value > 0n) return value;
  throw new CodedError('RELAY_TARGET_INVALID', `a relay target is a number of ${TARGET_BYTES} bytes above 0`, {
    length: target.length,
  });
}

export function encodeTarget(target: bigint): Uint8Array {
  return fromHex(target.toString(16).padStart(2 * TARGET_BYTES, '0'));
}

/** The share of relays that count, for display. */
export function relayProbability(target: bigint): number {
  return Number(target) / Number(BASE_TARGET);
}

/**
 * The target at which `wanted` of `estimated` relays count, given that all of them count at `previous`.
 * @throws CodedError RELAY_ESTIMATE_INVALID if a count is not positive
 */
export function nextTarget(previous: bigint, wanted: bigint, estimated: bigint): bigint {
  requireCount(wanted);
  requireCount(estimated);
  const scaled = (previous * wanted) / estimated;
  return scaled > BASE_TARGET ? BASE_TARGET : scaled;
}

/**
 * The moving average of counted relays: one tenth of the new count plus nine tenths of the previous average. It is
 * computed in floating point with a 64-bit mantissa and truncated to an integer.
 */
export function nextAverage(previous: bigint, count: bigint): bigint {
  const scaled = toMantissa(toMantissa(ALPHA * count) + toMantissa(REST * previous));
  return BigInt.asUintN(COUNT_BITS, scaled >> SHIFT);
}

/** The whole compute units that the claimed units represent. */
export function estimatedComputeUnits(claimed: bigint, target: bigint): bigint {
  return (claimed * BASE_TARGET) / target;
}

/** The value of a claim in uPOKT, computed as one exact fraction and truncated only at the end. */
export function claimedAmount(
  claimed: bigint,
  target: bigint,
  rate: { readonly multiplier: bigint; readonly granularity: bigint },
): bigint {
  return (claimed * BASE_TARGET * rate.multiplier) / (target * rate.granularity);
}

/** Rounds to the highest 64 bits, with ties to even. */
function toMantissa(value: bigint): bigint {
  const excess = BigInt(Math.max(0, value.toString(2).length - MANTISSA_BITS));
  if (excess === 0n) return value;
  const unit = 1n << excess;
  const floor = value >> excess;
  const rest = value & (unit - 1n);
  const isUp = rest * 2n > unit || (rest * 2n === unit && (floor & 1n) === 1n);
  return (isUp ? floor + 1n : floor) << excess;
}

function requireCount(count: bigint): void {
  if (count > 0n) return;
  throw new CodedError('RELAY_ESTIMATE_INVALID', 'the target and estimated numbers of relays must be positive', {
    count,
  });
}
