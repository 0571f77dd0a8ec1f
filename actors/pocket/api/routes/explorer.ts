import * as z from 'zod';
import { addressField, amount, heightField, hex, integer, nextCursor } from './fields.ts';
import { defineRoute } from './route.ts';

/** Summaries of the whole chain, for explorers. */

export const TOP_ACCOUNTS = 100;
export const ACTIVITY_MINUTES = [10, 60, 1_440, 10_080, 43_200] as const;
export type ActivityMinutes = (typeof ACTIVITY_MINUTES)[number];

const cachedHeight = integer('Height of the state that was read. The response is cached, so it may not be the latest.');

export const listTopAccounts = defineRoute({
  method: 'GET',
  path: '/v1/query/top_accounts',
  summary: 'List the accounts with the largest balances. Extension of V1.',
  response: z
    .object({ height: cachedHeight, accounts: z.array(z.object({ address: hex('20 bytes.'), amount })) })
    .describe(`Up to ${TOP_ACCOUNTS} accounts, largest first. Stakes, delegations and pools do not count.`),
});

export const listVotingPowers = defineRoute({
  method: 'GET',
  path: '/v1/query/voting_powers',
  summary: 'List the validator set with its names and voting powers. Extension of V1.',
  response: z
    .object({
      height: cachedHeight,
      validators: z.array(
        z.object({
          address: hex('20 bytes.'),
          name: z.string().describe('From its profile, or empty. Names are not unique: show the address too.'),
          voting_power: z.string().describe('Base 10.'),
        }),
      ),
    })
    .describe('The validators of the next block, sorted by address.'),
});

export const getValidatorStake = defineRoute({
  method: 'GET',
  path: '/v1/query/validator_stake',
  summary: 'Get the own and delegated stake of all validators together. Extension of V1.',
  response: z
    .object({
      height: cachedHeight,
      total: amount.describe('The uPOKT of the validators in any status.'),
      active: amount.describe('The uPOKT of those that are neither paused nor unstaking.'),
    })
    .describe('Sums of stake. Nodes up to version 0.7.0 respond with 404.'),
});

const period = z.object({
  timestamp_ms: integer('Time of its last block, ms since the epoch.'),
  duration_ms: integer('Time since the block before its first.'),
  blocks: integer('Number of blocks.'),
  transactions: integer('Number of transactions.'),
  estimated: z.boolean().describe('True if `transactions` is extrapolated from evenly spaced blocks.'),
});
export type ActivityPeriod = z.infer<typeof period>;

export const getActivity = defineRoute({
  method: 'POST',
  path: '/v1/query/activity',
  summary: 'Count blocks and transactions over time. Extension of V1.',
  request: z.strictObject({
    minutes: z.literal(ACTIVITY_MINUTES).default(60).describe('The time before the latest block to cover.'),
  }),
  response: z
    .object({ periods: z.array(period) })
    .describe(
      'Up to 60 consecutive periods, oldest first, as far as this node has their blocks. The response is cached.',
    ),
});

const groupSummary = z.object({
  address: hex('20 bytes.'),
  members: z.int().describe('Number of members.'),
  threshold: z.int(),
  balance: amount,
  proposals: z
    .array(
      z.object({
        id: z.int(),
        message_type: z.string().describe('Full protobuf name.'),
        approvals: z.int().describe('Number of approvals.'),
        executable_height: z.int().nullable().describe('Null while it needs more approvals.'),
        last_height: z.int().describe('It expires after this block.'),
      }),
    )
    .describe('Its open proposals, sorted by ID.'),
});
export type GroupSummary = z.infer<typeof groupSummary>;

export const listGroupSummaries = defineRoute({
  method: 'POST',
  path: '/v1/query/group_summaries',
  summary: 'List the groups with their balances and open proposals. Extension of V1.',
  request: z.strictObject({
    height: heightField,
    has_proposals: z.literal(true).optional().describe('Only the groups that have an open proposal.'),
    per_page: z.int().min(1).max(100).default(30).describe('Groups per page.'),
    cursor: addressField('The `next_cursor` of the previous page.').optional(),
  }),
  response: z
    .object({ groups: z.array(groupSummary), next_cursor: nextCursor })
    .describe(
      'Groups, sorted by address. A page can be short or empty: the list ends only where `next_cursor` is absent.',
    ),
});
