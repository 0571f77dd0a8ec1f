import * as z from 'zod';
import { IBC_KEY, IBC_TREES, IDENTIFIER, NATIVE_DENOM, VOUCHER_DENOM } from '#chain/ibc/paths.ts';
import { decimal } from '#chain/state/record-schema.ts';
import { checkpoint } from './checkpoints.ts';
import { addressHeightRequest, hex, integer, listField, nextCursor, openEnum, optionalHeight } from './fields.ts';
import { defineRoute } from './route.ts';

/** Routes for the IBC state, its proofs, and the balances of vouchers. */

/** One transaction carries at most 64 messages. */
const MAX_PROOF_KEYS = 64;
const MAX_ITEMS = 1_000;

const NOT_A_KEY = 'must be 1 to 512 printable ASCII characters, without spaces or backslashes';
const key = z.string().regex(IBC_KEY, NOT_A_KEY);
/** One pattern, because generators cannot give a union a default. */
const keyPrefix = z.string().regex(new RegExp(`^$|${IBC_KEY.source}`), NOT_A_KEY);
const limit = z.int().min(1).max(MAX_ITEMS).default(100);
const CURSOR = 'The `next_cursor` of the previous page.';

const denom = z.string().describe('`upokt`, or the name of a voucher: `ibc/` and the hash of its path.');
const path = z.string().describe('The channels through which the token came, and its name on its own chain.');
const amount = decimal("In the token's smallest unit.");
const endState = z.string().describe('INIT, TRYOPEN or OPEN.');
const latestHeight = integer('The latest height, whose state this is.');

export const proveIbcKeys = defineRoute({
  operationId: 'proveIbcKeys',
  method: 'POST',
  path: '/v1/ibc/proofs',
  summary: 'Prove the presence or absence of keys in the IBC state.',
  request: z.strictObject({
    keys: listField(key, MAX_PROOF_KEYS, 'keys', 'ICS-24 paths, such as `connections/connection-0`.'),
    height: optionalHeight('A recent height. Default: that of the newest complete checkpoint.'),
  }),
  response: z
    .object({
      height: integer('The height whose state hash the proofs lead to.'),
      proofs: z.array(
        z
          .object({
            key: z.string(),
            value: hex('Null if the key is absent.').nullable(),
            proof: hex('An ibc.core.commitment.v1.MerkleProof of the value, or of its absence.'),
          })
          .meta({ title: 'IbcProof' }),
      ),
      checkpoint: checkpoint.optional().describe('The checkpoint of that height, if the request names none.'),
    })
    .describe('ICS-23 proofs, in the order of the keys. Extension of V1.'),
});

export const listIbcEntries = defineRoute({
  operationId: 'listIbcEntries',
  method: 'POST',
  path: '/v1/ibc/state',
  summary: 'List raw entries of the latest IBC state.',
  request: z.strictObject({
    tree: z.enum(IBC_TREES).default('ibc').describe('The trie.'),
    prefix: keyPrefix.default('').describe('Only keys that start with this text.'),
    keys: listField(key, MAX_ITEMS, 'keys', 'Only these keys. Absent ones are left out of the response.').optional(),
    cursor: key.optional().describe(CURSOR),
    limit: limit.describe('The most entries. A page also ends after 1 MB of values.'),
  }),
  response: z
    .object({
      height: latestHeight,
      entries: z.array(
        z
          .object({ key: z.string(), value: hex('The value.'), height: integer('Height of its last change.') })
          .meta({ title: 'IbcEntry' }),
      ),
      next_cursor: nextCursor,
    })
    .describe('Entries in the byte order of their keys, so sequence 10 comes before 9. Extension of V1.'),
});

export const listTokenBalances = defineRoute({
  operationId: 'listTokenBalances',
  method: 'POST',
  path: '/v1/query/token_balances',
  summary: "List an account's uPOKT and IBC vouchers.",
  request: addressHeightRequest.extend({
    cursor: z
      .string()
      .regex(VOUCHER_DENOM, 'must be the next_cursor of an earlier response')
      .optional()
      .describe(CURSOR),
    limit: limit.describe('The most vouchers.'),
  }),
  response: z
    .object({
      height: integer('Block height.'),
      balances: z.array(z.object({ denom, path, amount }).meta({ title: 'TokenBalance' })),
      next_cursor: nextCursor,
    })
    .describe('The first page starts with uPOKT. Vouchers follow, sorted by name. Extension of V1.'),
});

export type TokenBalances = z.infer<typeof listTokenBalances.response>;

const client = z
  .object({
    client_id: z.string(),
    chain_id: z.string().describe('As its creator gave it. Anyone can create a client with any chain ID.'),
    status: openEnum(['active', 'expired', 'frozen', 'replaced']).describe('At the time of the latest block.'),
    substitute: z.string().nullable().describe('The client that replaced it.'),
    latest_revision: decimal('Revision of its newest consensus state.'),
    latest_height: decimal('Height of its newest consensus state.'),
    trusting_period_ms: z.int(),
    expires_at_ms: z.int().describe('When it expires without an update, in ms since 1970.'),
  })
  .meta({ title: 'IbcClient' });

const connection = z
  .object({
    connection_id: z.string(),
    client_id: z.string(),
    state: endState,
    counterparty_client_id: z.string(),
    counterparty_connection_id: z.string().describe('Empty in state INIT.'),
  })
  .meta({ title: 'IbcConnection' });

const channel = z
  .object({
    channel_id: z.string(),
    state: endState,
    connection_id: z.string(),
    client_id: z.string().describe('The client in use: that of the connection, or its substitute.'),
    chain_id: z.string(),
    counterparty_port_id: z.string(),
    counterparty_channel_id: z.string().describe('Empty in state INIT.'),
    open_packets: z.int().describe('Sent, and neither acknowledged nor timed out.'),
  })
  .meta({ title: 'IbcChannel' });

const packet = z
  .object({
    channel_id: z.string(),
    sequence: decimal('Its number on the channel.'),
    sender: z.string(),
    receiver: z.string(),
    denom,
    path,
    amount,
    timeout_ns: decimal("Nanoseconds since 1970, by the other chain's clock."),
    height: integer('The height at which it was sent, or that of a later snapshot that this node started from.'),
  })
  .meta({ title: 'OpenPacket' });

export const getIbcSummary = defineRoute({
  operationId: 'getIbcSummary',
  method: 'POST',
  path: '/v1/ibc/summary',
  summary: 'List clients, connections, channels, open packets and escrows.',
  request: z.strictObject({ limit: limit.describe('The most items of each list.') }),
  response: z
    .object({
      height: latestHeight,
      time_ms: integer('The time of the latest block, in ms since 1970.'),
      truncated: z.boolean().describe('True if a list has more than `limit` items. /v1/ibc/state lists all.'),
      clients: z.array(client),
      connections: z.array(connection),
      channels: z.array(channel),
      packets: z.array(packet).describe('The open packets, oldest first.'),
      escrows: z.array(z.object({ channel_id: z.string(), denom, path, amount })),
      denoms: z.array(z.object({ denom, path, supply: amount })).describe('The vouchers.'),
    })
    .describe('The IBC state in readable form. All lists are empty on a network without IBC. Extension of V1.'),
});

export type IbcSummary = z.infer<typeof getIbcSummary.response>;

const quota = z
  .object({
    max: z.string().nullable().describe('The largest net flow in a window. Null for no limit.'),
    used: z.string().describe('What counts against `max`. For outflow, it includes `pending`.'),
    available: z.string().nullable().describe('The largest transfer that fits now. Null for no limit.'),
    releases: z
      .array(z.object({ time_ms: integer('Block time, in ms since 1970.'), amount: z.string() }))
      .describe('When parts of `used` leave the window, earliest first.'),
  })
  .meta({ title: 'RateLimitQuota' });

const rateLimit = z
  .object({
    channel_id: z.string(),
    denom: z.string(),
    path: z.string().nullable().describe('Null for a voucher that has no supply on this chain.'),
    window_ms: integer('The length of the sliding window.'),
    inflow: quota,
    outflow: quota,
    pending: z.string().describe('The tokens in open packets. They reserve outflow.'),
  })
  .meta({ title: 'RateLimit' });
export type RateLimit = z.infer<typeof rateLimit>;

export const listRateLimits = defineRoute({
  operationId: 'listRateLimits',
  method: 'POST',
  path: '/v1/ibc/rate_limits',
  summary: 'List the rate limits of channels, with their current flow.',
  request: z.strictObject({
    channel_id: z.string().regex(IDENTIFIER, 'must be an ID like channel-0').optional().describe('Only this channel.'),
    denom: z
      .string()
      .refine(
        (text) => text === NATIVE_DENOM || VOUCHER_DENOM.test(text),
        'must be upokt, or ibc/ and 64 upper-case hex digits',
      )
      .optional()
      .describe('Only this token.'),
    cursor: z.string().regex(IBC_KEY, 'must be the `next_cursor` of the previous page').optional().describe(CURSOR),
    limit: limit.describe('The most rate limits.'),
  }),
  response: z
    .object({
      height: latestHeight,
      time_ms: integer('The time of the latest block, in ms since 1970.'),
      rate_limits: z.array(rateLimit),
      next_cursor: nextCursor,
    })
    .describe("Amounts are in base 10, in the token's smallest unit. Extension of V1."),
});
