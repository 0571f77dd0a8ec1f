/** IBC keeps times and durations to the nanosecond, as bigint. */

export const NS_PER_MS = 1_000_000n;
export const NS_PER_SECOND = 1_000_000_000n;

/** Go holds times and durations as nanoseconds in an int64. */
const MAX_NS = 2n ** 63n - 1n;

/** A protobuf Timestamp or Duration. */
export interface ProtoTime {
  seconds: bigint;
  nanos: number;
}

/** Nanoseconds since 1970, or the length of a duration. A missing value is 0. */
export function toNs(time: ProtoTime | undefined): bigint {
  return time ? time.seconds * NS_PER_SECOND + BigInt(time.nanos) : 0n;
}

/** @param ns not negative */
export function fromNs(ns: bigint): ProtoTime {
  return { seconds: ns / NS_PER_SECOND, nanos: Number(ns % NS_PER_SECOND) };
}

/** True for a time after 1970, or a duration above zero, in its one valid form. */
export function isPositiveTime(time: ProtoTime | undefined): time is ProtoTime {
  if (!time || time.nanos < 0 || time.nanos >= Number(NS_PER_SECOND)) return false;
  return toNs(time) > 0n && toNs(time) <= MAX_NS;
}
