import * as z from 'zod';
import { IBC_KEY, IBC_TREES } from '../../../chain/ibc/entries.ts';
import { VOUCHER_DENOM } from '../../../chain/ibc/packet.ts';
import { addressHeightRequest, heightRequest } from '../requests.ts';
import { hex, integer } from '../responses.ts';
import { checkpointResponse } from './checkpoints.ts';

/** One transaction carries at most 64 messages. */
const MAX_PROOF_KEYS = 64;
const MAX_ITEMS = 1_000;

const key = z.string().regex(IBC_KEY, 'must be 1 to 512 printable ASCII characters, without spaces or backslashes');
const limit = z.int().min(1).max(MAX_ITEMS).default(100);
const CURSOR = 'The `next_cursor` of the previous page.';
const nextCursor = z.string().optional().describe('Send it as `cursor` to get the next page. Absent on the last page.');

/** The length is checked first, because an item schema would collect an issue for each item of a huge list. */
const keyList = (most: number, description: string) =>
  z
    .custom<string[]>((value) => Array.isArray(value) && value.length >= 1 && value.length <= most, {
      error: `must be an array of 1 to ${most} keys`,
    })
    .pipe(z.array(key))
    .meta({ type: 'array', items: { type: 'string' }, minItems: 1, maxItems: most, description });

export const proofsRequest = z.strictObject({
  keys: keyList(MAX_PROOF_KEYS, 'ICS-24 paths, such as `connections/connection-0`.'),
  height: heightRequest.shape.height.describe('A recent height. 0 means that of the newest complete checkpoint.'),
});

export const stateRequest = z.strictObject({
  tree: z.enum(IBC_TREES).default('ibc').describe('The trie.'),
  prefix: key.or(z.literal('')).default('').describe('Only keys that start with this text.'),
  keys: keyList(MAX_ITEMS, 'Only these keys. Absent ones are left out of the response.').optional(),
  cursor: key.optional().describe(CURSOR),
  limit: limit.describe('The most entries. A page also ends after 1 MB of values.'),
});
export type StateRequest = z.infer<typeof stateRequest>;

export const summaryRequest = z.strictObject({ limit: limit.describe('The most items of each list.') });

export const tokenBalancesRequest = addressHeightRequest.extend({
  cursor: z.string().regex(VOUCHER_DENOM, 'must be the next_cursor of an earlier response').optional().describe(CURSOR),
  limit: limit.describe('The most vouchers.'),
});

const decimal = (what: string) => z.string().describe(`${what} Base 10.`);
const denom = z.string().describe('`upokt`, or the name of a voucher: `ibc/` and the hash of its path.');
const path = z.string().describe('The channels through which the token came, and its name on its own chain.');
const amount = decimal("In the token's smallest unit.");
const endState = z.string().describe('INIT, TRYOPEN or OPEN.');
const latestHeight = integer('The latest height, whose state this is.');

export const proofsResponse = z
  .strictObject({
    height: integer('The height whose state hash the proofs lead to.'),
    proofs: z.array(
      z.strictObject({
        key: z.string(),
        value: hex('Null if the key is absent.').nullable(),
        proof: hex('An ibc.core.commitment.v1.MerkleProof of the value, or of its absence.'),
      }),
    ),
    checkpoint: checkpointResponse.optional().describe('The checkpoint of that height, if the request names none.'),
  })
  .describe('ICS-23 proofs, in the order of the keys. Extension of V1.');

export const stateResponse = z
  .strictObject({
    height: latestHeight,
    entries: z.array(
      z.strictObject({ key: z.string(), value: hex('The value.'), height: integer('Height of its last change.') }),
    ),
    next_cursor: nextCursor,
  })
  .describe('Entries in the byte order of their keys, so sequence 10 comes before 9. Extension of V1.');
export type StateResponse = z.infer<typeof stateResponse>;

export const tokenBalancesResponse = z
  .strictObject({
    height: integer('Block height.'),
    balances: z.array(z.strictObject({ denom, path, amount })),
    next_cursor: nextCursor,
  })
  .describe('The first page starts with uPOKT. Vouchers follow, sorted by name. Extension of V1.');
export type TokenBalancesResponse = z.infer<typeof tokenBalancesResponse>;

const client = z.strictObject({
  client_id: z.string(),
  chain_id: z.string().describe('As its creator gave it. Anyone can create a client with any chain ID.'),
  status: z.enum(['active', 'expired', 'frozen', 'replaced']).describe('At the time of the latest block.'),
  substitute: z.string().nullable().describe('The client that replaced it.'),
  latest_revision: decimal('Revision of its newest consensus state.'),
  latest_height: decimal('Height of its newest consensus state.'),
  trusting_period_ms: z.int(),
  expires_at_ms: z.int().describe('When it expires without an update, in ms since 1970.'),
});

const connection = z.strictObject({
  connection_id: z.string(),
  client_id: z.string(),
  state: endState,
  counterparty_client_id: z.string(),
  counterparty_connection_id: z.string().describe('Empty in state INIT.'),
});

const channel = z.strictObject({
  channel_id: z.string(),
  state: endState,
  connection_id: z.string(),
  client_id: z.string().describe('The client in use: that of the connection, or its substitute.'),
  chain_id: z.string(),
  counterparty_port_id: z.string(),
  counterparty_channel_id: z.string().describe('Empty in state INIT.'),
  open_packets: z.int().describe('Sent, and neither acknowledged nor timed out.'),
});

const packet = z.strictObject({
  channel_id: z.string(),
  sequence: decimal('Its number on the channel.'),
  sender: z.string(),
  receiver: z.string(),
  denom,
  path,
  amount,
  timeout_ns: decimal("Nanoseconds since 1970, by the other chain's clock."),
  height: integer('The height at which it was sent, or that of a later snapshot that this node started from.'),
});

export const summaryResponse = z
  .strictObject({
    height: latestHeight,
    time_ms: integer('The time of the latest block, in ms since 1970.'),
    truncated: z.boolean().describe('True if a list has more than `limit` items. /v1/ibc/state lists all.'),
    clients: z.array(client),
    connections: z.array(connection),
    channels: z.array(channel),
    packets: z.array(packet).describe('The open packets, oldest first.'),
    escrows: z.array(z.strictObject({ channel_id: z.string(), denom, path, amount })),
    denoms: z.array(z.strictObject({ denom, path, supply: amount })).describe('The vouchers.'),
  })
  .describe('The IBC state in readable form. All lists are empty on a network without IBC. Extension of V1.');
export type SummaryResponse = z.infer<typeof summaryResponse>;
