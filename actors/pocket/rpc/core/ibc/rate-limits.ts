import * as z from 'zod';
import { IBC_KEY } from '../../../chain/ibc/entries.ts';
import { NATIVE_DENOM, VOUCHER_DENOM } from '../../../chain/ibc/packet.ts';
import { IDENTIFIER } from '../../../chain/ibc/paths.ts';
import { availableOf, type Direction, decodeRateLimit, rateLimitAt, usedOf } from '../../../chain/ibc/rate-limit.ts';
import { decodeDenom } from '../../../chain/ibc/values.ts';
import { integer } from '../responses.ts';

const CURSOR = 'the `next_cursor` of the previous page';

export const rateLimitsRequest = z.strictObject({
  channel_id: z.string().regex(IDENTIFIER, 'must be an ID like channel-0').optional().describe('Only this channel.'),
  denom: z
    .string()
    .refine(
      (text) => text === NATIVE_DENOM || VOUCHER_DENOM.test(text),
      'must be upokt, or ibc/ and 64 upper-case hex digits',
    )
    .optional()
    .describe('Only this token.'),
  cursor: z.string().regex(IBC_KEY, `must be ${CURSOR}`).optional().describe(`For the next page, ${CURSOR}.`),
  limit: z.int().min(1).max(1_000).default(100).describe('The most rate limits.'),
});
export type RateLimitsRequest = z.infer<typeof rateLimitsRequest>;

const quota = z.strictObject({
  max: z.string().nullable().describe('The largest net flow in a window. Null for no limit.'),
  used: z.string().describe('What counts against `max`. For outflow, it includes `pending`.'),
  available: z.string().nullable().describe('The largest transfer that fits now. Null for no limit.'),
  releases: z
    .array(z.strictObject({ time_ms: integer('Block time, in ms since 1970.'), amount: z.string() }))
    .describe('When parts of `used` leave the window, earliest first.'),
});

const rateLimit = z.strictObject({
  channel_id: z.string(),
  denom: z.string(),
  path: z.string().nullable().describe('Null for a voucher that has no supply on this chain.'),
  window_ms: integer('The length of the sliding window.'),
  inflow: quota,
  outflow: quota,
  pending: z.string().describe('The tokens in open packets. They reserve outflow.'),
});

export const rateLimitsResponse = z
  .strictObject({
    height: integer('The latest height, whose state this is.'),
    time_ms: integer('The time of the latest block, in ms since 1970.'),
    rate_limits: z.array(rateLimit),
    next_cursor: z.string().optional().describe('Send it as `cursor` to get the next page. Absent on the last page.'),
  })
  .describe("Amounts are in base 10, in the token's smallest unit. Extension of V1.");
export type RateLimitsResponse = z.infer<typeof rateLimitsResponse>;

export interface RateLimitRow {
  readonly channel_id: string;
  readonly denom: string;
  readonly value: Uint8Array;
  /** The token's entry in the trie, if it has one. */
  readonly voucher: Uint8Array | null;
}

export function renderRateLimit(row: RateLimitRow, nowMs: bigint): z.infer<typeof rateLimit> {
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
    path: denom === NATIVE_DENOM ? denom : voucher && decodeDenom(voucher).path,
    window_ms: limit.windowMs,
    inflow: renderQuota('inflow'),
    outflow: renderQuota('outflow'),
    pending: String(limit.pending),
  };
}
