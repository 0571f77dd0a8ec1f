import type { RateLimit } from '#api/routes/ibc.ts';
import { NATIVE_DENOM, nativePath } from '#chain/ibc/packet.ts';
import { availableOf, type Direction, decodeRateLimit, rateLimitAt, usedOf } from '#chain/ibc/rate-limit.ts';
import { decodeDenom } from '#chain/ibc/values.ts';
import type { Serializable } from '../json.ts';

export interface RateLimitRow {
  readonly channel_id: string;
  readonly denom: string;
  readonly value: Uint8Array;
  /** The token's entry in the trie, if it has one. */
  readonly voucher: Uint8Array | null;
}

export function renderRateLimit(row: RateLimitRow, nowMs: bigint, token: string): Serializable<RateLimit> {
  const { channel_id, denom, value, voucher } = row;
  const limit = rateLimitAt(decodeRateLimit(value), nowMs);
  const renderQuota = (direction: Direction) => ({
    max: limit[direction].max?.toString() ?? null,
    used: String(usedOf(limit, direction)),
    available: availableOf(limit, direction)?.toString() ?? null,
    releases: limit[direction].slots.map(({ endMs, amount }) => ({
      time_ms: endMs + limit.windowMs,
      amount: String(amount),
    })),
  });
  return {
    channel_id,
    denom,
    path: denom === NATIVE_DENOM ? nativePath(token) : voucher && decodeDenom(voucher).path,
    window_ms: limit.windowMs,
    inflow: renderQuota('inflow'),
    outflow: renderQuota('outflow'),
    pending: String(limit.pending),
  };
}
