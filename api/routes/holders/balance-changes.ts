import * as z from 'zod';
import { BALANCE_REASONS } from '#chain/state/balance-changes.ts';
import {
  addressField,
  blockHeight,
  hex,
  integer,
  nextCursor,
  openEnum,
  pageFields,
  prunedBelow,
  sortField,
} from '../fields.ts';
import { defineRoute } from '../route.ts';
import { CURSOR_PATTERN, fromCursor } from './change-position.ts';

/** The ledger's reasons, and the two that a node derives. */
export const CHANGE_REASONS: readonly string[] = [...Object.keys(BALANCE_REASONS), 'opening_balance', 'unrecorded'];

/** The end of the year 9999, after which no block can be. */
const MAX_TIME_MS = 253_402_300_799_999;

/** No recorded memo or account of another chain is longer. */
const MAX_TEXT = 2_048;

export const changeCursorField = (what: string) =>
  z
    .string()
    .regex(CURSOR_PATTERN, 'must be the cursor of a balance change')
    .transform(fromCursor)
    .meta({ type: 'string', description: what })
    .optional();

const bound = (description: string, maximum = Number.MAX_SAFE_INTEGER) =>
  z
    .int()
    .min(0)
    .max(maximum)
    .transform(BigInt)
    .meta({ type: 'integer', format: 'int64', minimum: 0, description })
    .optional();

const balanceAfter = z
  .string()
  .optional()
  .describe("With `with_balances`: the account's uPOKT at the end of the block at `height`.");

export const balanceEntry = z
  .object({
    cursor: z
      .string()
      .regex(CURSOR_PATTERN)
      .describe('Identifies the change. Send it as `cursor` to continue after it.'),
    height: integer('Height of its block.'),
    timestamp_ms: integer('Time of its block, ms since the epoch.'),
    address: hex('The account.'),
    amount: z.string().describe('uPOKT, base 10. Negative for a debit.'),
    reason: openEnum(CHANGE_REASONS),
    counterparty: hex('The other account or the actor, depending on the reason. May be empty.'),
    foreign_address: z.string().optional().describe('For an IBC transfer: the account on the other chain.'),
    detail: z.string().describe('The service, channel, actor type, offence or referendum. May be empty.'),
    burned: z.string().describe('uPOKT of stake that a slash destroyed, base 10.'),
    memo: z
      .string()
      .nullable()
      .describe(
        "The transaction's memo, or empty. For an IBC transfer, the packet's: null if the node did not record it.",
      ),
    hash: hex('Its transaction. Null if the block itself caused the change.').nullable(),
    index: z.int().nullable().describe('Index of that transaction in the block.'),
    message_type: z.string().nullable().describe("Full protobuf name of that transaction's message."),
    balance: balanceAfter,
  })
  .meta({ title: 'BalanceChange' });
export type BalanceEntry = z.infer<typeof balanceEntry>;

const rewardDay = z
  .object({
    first_height: integer('Height of the earliest.'),
    height: integer('Height of the latest.'),
    timestamp_ms: integer('Time of the latest, ms since the epoch.'),
    address: hex('The account. Empty if there are several.'),
    count: z.int().describe('The number of changes.'),
    amount: z.string().describe('Their sum in uPOKT, base 10.'),
    balance: balanceAfter,
  })
  .meta({ title: 'RewardDay' });
export type RewardDay = z.infer<typeof rewardDay>;

export const listBalanceChanges = defineRoute({
  operationId: 'listBalanceChanges',
  method: 'POST',
  path: '/v1/query/balance_changes',
  summary: 'List every change of a uPOKT balance with its reason, by account or by block. Extension of V1.',
  request: z
    .strictObject({
      address: addressField('Only this account.').optional(),
      height: blockHeight('Only this block.').optional(),
      from_height: bound('The first block. Default: 0, the genesis.'),
      to_height: blockHeight('The last block. Default: the latest.').optional(),
      from_time_ms: bound('Only blocks at or after this time, ms since the epoch.', MAX_TIME_MS),
      to_time_ms: bound('Only blocks before this time. The chain must have reached it.', MAX_TIME_MS),
      reason: z
        .enum(CHANGE_REASONS)
        .meta({ title: 'BalanceReason' })
        .optional()
        .describe('Only changes with this reason.'),
      type: z.string().max(100).optional().describe('Only changes by transactions of this type, such as MessageSend.'),
      direction: z.enum(['in', 'out']).optional().describe('Only credits, or only debits.'),
      counterparty: addressField('Only changes with this `counterparty`.').optional(),
      foreign_address: z.string().min(1).max(MAX_TEXT).optional().describe('Only changes with this `foreign_address`.'),
      memo: z.string().min(1).max(MAX_TEXT).optional().describe('Only changes with exactly this `memo`.'),
      sort: sortField,
      per_page: pageFields.per_page,
      cursor: changeCursorField('Continues after this cursor, in the order of `sort`.'),
      allow_pruned: z.boolean().default(false).describe("Begins the range where a pruned node's history begins."),
      fold_rewards: z
        .boolean()
        .optional()
        .describe(
          'Moves the changes with the reason `block_reward` to `reward_days`, unless `reason`, a party or a memo is set.',
        ),
      with_balances: z.boolean().optional().describe('Adds `balance`. It needs an `address`.'),
      with_opening_balances: z
        .boolean()
        .optional()
        .describe('Adds the opening balances to a list without an `address`, so that it adds up to all balances.'),
    })
    .refine(({ with_balances, address }) => !with_balances || address !== undefined, {
      error: 'needs an address',
      path: ['with_balances'],
    })
    .refine(({ height, from_height, to_height }) => height === undefined || (from_height ?? to_height) === undefined, {
      error: 'set either height, or from_height and to_height',
      path: ['height'],
    })
    .refine(({ from_height = 0n, to_height }) => to_height === undefined || from_height <= to_height, {
      error: 'must not be below from_height',
      path: ['to_height'],
    })
    .refine(({ from_time_ms = 0n, to_time_ms }) => to_time_ms === undefined || from_time_ms <= to_time_ms, {
      error: 'must not be before from_time_ms',
      path: ['to_time_ms'],
    }),
  response: z
    .object({
      changes: z.array(balanceEntry),
      reward_days: z
        .array(rewardDay)
        .optional()
        .describe(
          'With `fold_rewards`: the rewards that this page has passed, by day in UTC. A page passes at most 20,000, so a day can continue on the next.',
        ),
      to_height: integer('The last block of the range.'),
      next_cursor: nextCursor,
      resume_cursor: z
        .string()
        .optional()
        .describe(
          'With `sort` asc: how far this page has read. Store it, and send it as `cursor` to get what follows.',
        ),
      pruned_below: prunedBelow,
    })
    .describe('Balance changes. A page can be short or empty: the list ends only where `next_cursor` is absent.'),
});
