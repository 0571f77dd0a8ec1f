import * as z from 'zod';
import { IDENTIFIER } from '#chain/ibc/paths.ts';
import { MAX_NOTE_CHARACTERS, TRANSFER_DIRECTIONS, VOUCHER_REASONS } from '#chain/state/ibc-history.ts';
import { addressField, cursorFields, hex, integer, nextCursor, openEnum, pageFields, prunedBelow } from './fields.ts';
import { defineRoute } from './route.ts';

/** Routes that follow IBC transfers and vouchers through the history. */

const CURSOR = 'The `next_cursor` of another page.';
const NOT_A_CURSOR = 'must be the next_cursor of an earlier response';
const CUT = `Cut after ${MAX_NOTE_CHARACTERS} characters.`;

const channelField = z.string().regex(IDENTIFIER, 'must be an ID like channel-0');

const step = z
  .object({
    height: integer('Height of its block.'),
    timestamp_ms: integer('Time of its block, ms since the epoch.'),
    hash: hex('Its transaction. Null if the node cannot tell which.').nullable(),
  })
  .meta({ title: 'TransferStep' });
export type TransferStep = z.infer<typeof step>;

const tokens = z
  .object({
    address: hex('The sender or receiver on this chain. Null if the receiver is not an address.').nullable(),
    sender: z.string().describe(CUT),
    receiver: z.string().describe(CUT),
    denom: z.string().describe("The token's name on this chain: `upokt`, or that of a voucher."),
    path: z.string().describe("The token's path on this chain."),
    amount: z.string().describe("In the token's smallest unit, base 10."),
    memo: z.string().describe(CUT),
  })
  .meta({ title: 'TransferTokens' });

export const transfer = z
  .object({
    direction: openEnum(TRANSFER_DIRECTIONS).describe('`out` if this chain sent the packet.'),
    channel_id: z.string().describe('The channel on this chain.'),
    sequence: z.string().describe('Its number on the channel, base 10. Each direction counts for itself.'),
    state: openEnum(['pending', 'delivered', 'refused', 'timed_out', 'unknown']).describe(
      'It is `pending` until a relayer proves the outcome to this chain, and `unknown` if it has ended in a block that this node lacks or cannot read it from.',
    ),
    reason: z.string().describe(`Why it was refused, as the receiving chain wrote it. Otherwise empty. ${CUT}`),
    refunded: z
      .boolean()
      .nullable()
      .describe('True if this chain has returned the tokens to the sender. Null if the state is unknown.'),
    overdue: z
      .boolean()
      .describe("It is pending, and the latest block's time is past its timeout. It may still have arrived in time."),
    chain_id: z.string().describe("The other chain, as its client's creator named it."),
    counterparty_channel_id: z.string().describe('The channel on the other chain.'),
    timeout_ns: z.string().nullable().describe('Nanoseconds since 1970, or 0 for none. Null if the node lacks it.'),
    tokens: tokens.nullable().describe('Null if the data of the packet is invalid, or the node lacks it.'),
    sent: step.nullable().describe('Null if the other chain sent it, or the node lacks that block.'),
    settled: step
      .nullable()
      .describe(
        'Its receipt, or its acknowledgement or timeout with any refund. Null while it is pending, or if the node lacks that block.',
      ),
  })
  .meta({ title: 'IbcTransfer' });
export type Transfer = z.infer<typeof transfer>;

export const getTransfer = defineRoute({
  operationId: 'getTransfer',
  method: 'POST',
  path: '/v1/ibc/transfer',
  summary: 'Get the state of an IBC transfer, its reason and its transactions.',
  request: z.strictObject({
    channel_id: channelField.describe('The channel on this chain.'),
    sequence: z
      .string()
      .regex(/^[1-9]\d{0,19}$/, 'must be a positive number in a string')
      .describe('The number of the packet, base 10.'),
    direction: z
      .enum(TRANSFER_DIRECTIONS)
      .meta({ title: 'TransferDirection' })
      .default('out')
      .describe('`in` for a packet of the other chain. One that timed out never arrives, so only that chain knows it.'),
  }),
  response: transfer.describe('A transfer, as far as this chain sees it. Extension of V1.'),
});

export const listTransfers = defineRoute({
  operationId: 'listTransfers',
  method: 'POST',
  path: '/v1/ibc/transfers',
  summary: 'List IBC transfers with their states, newest first.',
  request: z.strictObject({
    address: addressField('Only those that this account sent or was to receive.').optional(),
    per_page: pageFields.per_page,
    cursor: z
      .string()
      .regex(/^\d{1,11}-\d{1,9}$/, NOT_A_CURSOR)
      .optional()
      .describe(CURSOR),
    reverse: cursorFields.reverse,
  }),
  response: z
    .object({
      transfers: z.array(transfer),
      next_cursor: nextCursor,
      pruned_below: prunedBelow,
      unrecorded_below: integer(
        'An earlier release stored the blocks below this height. Transfers that ended there are not listed, but /v1/ibc/transfer finds them.',
      ).optional(),
    })
    .describe('Transfers in both directions. Extension of V1.'),
});

const voucherChange = z
  .object({
    cursor: z.string().describe('Identifies the change. Send it as `cursor` to continue after it.'),
    height: integer('Height of its block.'),
    timestamp_ms: integer('Time of its block, ms since the epoch.'),
    address: hex('The account.'),
    denom: z.string().describe('The name of the voucher.'),
    path: z.string().describe('The channels through which the token came, and its name on its own chain.'),
    amount: z.string().describe("In the token's smallest unit, base 10. Negative for a debit."),
    reason: openEnum([...VOUCHER_REASONS, 'opening_balance', 'unrecorded']).describe(
      '`unrecorded` is the net change in a block that an earlier release stored.',
    ),
    counterparty: hex('The other account of a transfer on this chain. Otherwise empty.'),
    foreign_address: z.string().optional().describe('For an IBC transfer: the account on the other chain.'),
    detail: z.string().describe('The channel of an IBC transfer. Otherwise empty.'),
    memo: z.string().nullable().describe("The packet's memo, or for a transfer on this chain the transaction's."),
    hash: hex('Its transaction. Null if the node did not record it.').nullable(),
  })
  .meta({ title: 'VoucherChange' });
export type VoucherEntry = z.infer<typeof voucherChange>;

export const listVoucherChanges = defineRoute({
  operationId: 'listVoucherChanges',
  method: 'POST',
  path: '/v1/query/voucher_changes',
  summary: "List every change of an account's IBC vouchers, newest first.",
  request: z.strictObject({
    address: addressField('The account.'),
    per_page: pageFields.per_page,
    cursor: z
      .string()
      .regex(/^\d{1,11}-(?:\d{1,9}|[0-9A-F]{64})$/, NOT_A_CURSOR)
      .optional()
      .describe(CURSOR),
    reverse: cursorFields.reverse,
  }),
  response: z
    .object({ changes: z.array(voucherChange), next_cursor: nextCursor })
    .describe(
      "The changes of each voucher add up to its balance. A pruned node's list ends with opening balances. Extension of V1.",
    ),
});
