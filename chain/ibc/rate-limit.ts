import { fromBinary } from '@bufbuild/protobuf';
import { encodeCanonical } from '../encoding/canonical.ts';
import { type RateLimit_Quota, RateLimitSchema } from '../gen/ibc/transfer_pb.ts';

/** The rate limit of one token on one channel, as the state holds it. See docs/protocol/ibc.md. */

const MIN_WINDOW_MS = 1_000n;
const MAX_WINDOW_MS = 366n * 86_400_000n;

export type Direction = 'inflow' | 'outflow';

/** The flow of a short period. It counts until a window after the period's end. */
export interface Slot {
  readonly endMs: bigint;
  readonly amount: bigint;
}

interface Quota {
  /** Null for no limit. The flow is counted all the same, so that a later limit sees it. */
  readonly max: bigint | null;
  /** Oldest first. Flow in the other direction has been taken from the newest ones. */
  readonly slots: readonly Slot[];
}

export interface RateLimit extends Readonly<Record<Direction, Quota>> {
  readonly windowMs: bigint;
  /** The tokens in open packets. They reserve outflow until they are acknowledged or refunded. */
  readonly pending: bigint;
  /** Earlier packets were sent before the limit, and are not in `pending`. */
  readonly firstSequence: bigint;
}

/** The limit without the flow that has left its window. */
export function rateLimitAt(limit: RateLimit, nowMs: bigint): RateLimit {
  const recent = ({ max, slots }: Quota): Quota => ({
    max,
    slots: slots.filter(({ endMs }) => nowMs < endMs + limit.windowMs),
  });
  return { ...limit, inflow: recent(limit.inflow), outflow: recent(limit.outflow) };
}

/** What counts against the maximum of a direction. @param limit a result of `rateLimitAt` */
export function usedOf(limit: RateLimit, direction: Direction): bigint {
  return limit[direction].slots.reduce((sum, { amount }) => sum + amount, direction === 'outflow' ? limit.pending : 0n);
}

/** The largest transfer that fits. Null if the direction has no limit. @param limit a result of `rateLimitAt` */
export function availableOf(limit: RateLimit, direction: Direction): bigint | null {
  const { max } = limit[direction];
  if (max === null) return null;
  const used = usedOf(limit, direction);
  return used < max ? max - used : 0n;
}

export function encodeRateLimit({ windowMs, inflow, outflow, pending, firstSequence }: RateLimit): Uint8Array {
  const wire = ({ max, slots }: Quota) => ({
    max: String(max ?? ''),
    slots: slots.map(({ endMs, amount }) => ({ endMs, amount: String(amount) })),
  });
  const quotas = { inflow: wire(inflow), outflow: wire(outflow) };
  return encodeCanonical(RateLimitSchema, { windowMs, ...quotas, pending: String(pending), firstSequence });
}

/** Throws for a value that the ledger cannot use, which only a genesis file or a forged snapshot can hold. */
export function decodeRateLimit(bytes: Uint8Array): RateLimit {
  const { windowMs, inflow, outflow, pending, firstSequence } = fromBinary(RateLimitSchema, bytes);
  if (!isWindow(windowMs)) throw new RangeError('the window of a rate limit is out of range');
  return { windowMs, inflow: readQuota(inflow), outflow: readQuota(outflow), pending: readSum(pending), firstSequence };
}

export function isWindow(windowMs: bigint): boolean {
  return windowMs >= MIN_WINDOW_MS && windowMs <= MAX_WINDOW_MS;
}

function readQuota({ max = '', slots = [] }: Partial<RateLimit_Quota> = {}): Quota {
  return {
    max: max === '' ? null : readSum(max),
    slots: slots.map(({ endMs, amount }) => ({ endMs, amount: readSum(amount) })),
  };
}

/** Unlike an amount, a sum of transfers has no upper bound. */
function readSum(text: string): bigint {
  if (!/^[0-9]+$/.test(text)) throw new RangeError('an amount of a rate limit is not a whole number');
  return BigInt(text);
}
