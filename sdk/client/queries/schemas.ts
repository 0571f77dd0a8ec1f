import * as z from 'zod';
import { ADDRESS_PREFIX, DEFAULT_ADDRESS_PREFIX } from '../../../actors/pocket/chain/encoding/address-text.ts';
import { fromHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { decodeMessage } from '../../../actors/pocket/chain/transactions/message-codecs.ts';
import type * as types from './types.ts';

/** Validates the node's responses and converts them to the types in types.ts. Unknown fields are ignored. */

type CamelCase<Key> = Key extends `${infer Head}_${infer Tail}` ? `${Head}${Capitalize<CamelCase<Tail>>}` : Key;
type CamelKeys<T> = { [Key in keyof T as CamelCase<Key>]: T[Key] };

function camelKeys<T extends object>(value: T): CamelKeys<T> {
  const rename = (key: string): string => key.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [rename(key), inner])) as CamelKeys<T>;
}

/** An object whose keys are converted to camel case. */
const object = <Shape extends z.ZodRawShape>(shape: Shape) => z.object(shape).transform(camelKeys);

const text = z.string();
const hex = z.string().regex(/^(?:[0-9a-f]{2})*$/);
const integer = z.int().transform(BigInt);
const heightOrNull = z.int().transform((height) => (height < 0 ? null : BigInt(height)));
/** The amount of an IBC transfer can have 256 bits. */
const amount = z
  .string()
  .regex(/^\d{1,78}$/)
  .transform(BigInt);
const coin = z.object({ amount }).transform((one) => one.amount);

const stateSize = object({ bytes: z.int(), max_bytes: z.int(), byte_price: amount }).optional();

export const health: z.ZodType<types.Health> = object({
  ready: z.boolean(),
  reasons: z.array(text),
  height: integer,
  state_size: stateSize,
});

/** A node that reports none predates the setting. */
export const addressPrefix: z.ZodType<string> = z
  .object({ address_prefix: z.string().regex(ADDRESS_PREFIX).default(DEFAULT_ADDRESS_PREFIX) })
  .transform((health) => health.address_prefix);

export const retention: z.ZodType<types.Retention> = object({
  pruned: z.boolean(),
  state_from: integer,
  blocks_from: integer,
  latest: integer,
});

export const balance: z.ZodType<bigint> = z.object({ coins: z.array(coin) }).transform(({ coins }) => coins[0] ?? 0n);

export const balanceChange: z.ZodType<types.BalanceChange> = object({ height: integer, amount });

export const tokenBalance: z.ZodType<types.TokenBalance> = object({ denom: text, path: text, amount });

export const supply: z.ZodType<types.Supply> = object({
  pools: z.array(object({ name: text, address: hex, amount })),
  accounts: coin,
});

export const params: z.ZodType<Map<string, string>> = z
  .array(z.object({ parameter_name: text, parameter_value: text }))
  .transform((list) => new Map(list.map((one) => [one.parameter_name, one.parameter_value])));

const header = object({
  height: integer,
  network_id: text.min(1),
  block_hash: hex,
  parent_hash: hex,
  state_hash: hex,
  proposer_addr: hex,
  timestamp: text,
});

export const block: z.ZodType<types.Block> = z
  .object({ block: z.object({ block_header: header, transactions: z.array(text) }) })
  .transform(({ block: { block_header, transactions } }) => ({ ...block_header, transactions }));

const voucher = object({ denom: text, amount });
const message = z
  .looseObject({ amount: amount.exactOptional(), denom: text.exactOptional(), voucher: voucher.exactOptional() })
  .transform(camelKeys);

export const transaction: z.ZodType<types.CommittedTransaction> = object({
  height: integer,
  index: z.int(),
  timestamp_ms: z.int().exactOptional(),
  result_code: z.int(),
  error: text.default(''),
  signer_addr: hex,
  recipient_addr: hex,
  message_type: text,
  created: z.array(text).default([]),
  tx: z.object({
    hash: hex,
    txMsg: object({ fee: coin, message, nonce: text, memo: text.exactOptional(), max_fee: coin.exactOptional() }),
  }),
}).transform(({ tx, ...rest }) => ({ hash: tx.hash, ...rest, ...tx.txMsg }));

export const actor: z.ZodType<types.Actor> = object({
  address: hex,
  actor_type: z.enum(['application', 'servicer', 'fisherman', 'validator', 'gateway']),
  public_key: hex,
  chains: z.array(text),
  service_url: text,
  staked_amount: amount,
  paused_height: heightOrNull,
  unstaking_height: heightOrNull,
  output_addr: hex,
  missed_blocks: z.int(),
  punished_height: integer,
  gateways: z.array(hex).default([]),
  geo_zone: text.default(''),
  revenue_shares: z.array(object({ address: hex, basis_points: z.int() })).default([]),
});

const prices = { compute_units: integer, methods: z.array(object({ name: text, units: integer })) };

export const service: z.ZodType<types.Service> = object({ id: text, name: text, owner: hex, ...prices });

export const group: z.ZodType<types.Group> = object({
  address: hex,
  members: z.array(hex),
  threshold: z.int(),
  delay_blocks: integer,
  voting_blocks: integer,
  last_proposal: integer,
});

/** @throws TX_* if the message cannot be decoded */
export const proposal: z.ZodType<types.Proposal> = object({
  group: hex,
  id: integer,
  proposer: hex,
  message_type: text,
  message_bytes: hex,
  approvals: z.array(hex),
  executable_height: integer.nullable(),
  last_height: integer,
}).transform(({ messageType, messageBytes, ...rest }) => ({
  ...rest,
  message: decodeMessage(messageType, fromHex(messageBytes)),
}));

export const session: z.ZodType<types.Session> = object({
  session_id: hex,
  session_height: integer,
  num_session_blocks: integer,
  application: actor,
  servicers: z.array(actor),
  fishermen: z.array(actor).default([]),
  // Nodes of protocol version 1 report no service, and a call costs one unit.
  service: object(prices).prefault({ compute_units: 1, methods: [] }),
});

export const claim: z.ZodType<types.Claim> = object({
  servicer: hex,
  application: hex,
  service: text,
  session_height: integer,
  root: hex,
  amount,
  proved: z.boolean(),
  settle_height: integer,
});

export const governance: z.ZodType<types.Governance> = object({
  height: integer,
  protocol_version: z.int(),
  upgrade: object({ version: z.int(), height: integer }).nullable(),
  features: z.array(object({ name: text, enabled: z.boolean(), switch_height: integer.nullable() })),
  state_size: stateSize,
  parameters: z.array(object({ name: text, value: text, height: integer, owner: hex.nullable() })),
});

const stakes = z.array(object({ address: hex, staked_amount: amount }));

export const event: z.ZodType<types.ChainEvent> = z.discriminatedUnion('event', [
  object({
    event: z.literal('block'),
    height: integer,
    block_hash: hex,
    state_hash: hex,
    timestamp_ms: z.int(),
    proposer: hex,
    transactions: z.int(),
  }),
  object({
    event: z.literal('transaction'),
    height: integer,
    index: z.int(),
    timestamp_ms: z.int().exactOptional(),
    hash: hex,
    type: text,
    sender: hex,
    recipient: hex,
    amount: amount.nullable(),
    voucher: voucher.nullable().default(null),
    memo: text.exactOptional(),
    code: z.int(),
    error: text,
  }),
  object({ event: z.literal('validators'), height: integer, joined: stakes, left: z.array(hex), changed: stakes }),
  object({ event: z.literal('consensus'), height: integer, round: z.int(), step: z.int(), leader: hex }),
]);
