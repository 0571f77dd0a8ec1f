import * as z from 'zod';
import {
  addressField,
  addressHeightRequest,
  amount,
  heightField,
  hex,
  integer,
  nextCursor,
  openEnum,
} from '../fields.ts';
import { defineRoute } from '../route.ts';

/** Summaries of the whole chain, for explorers. */

export const TOP_ACCOUNTS = 100;
export const ACTIVITY_MINUTES = [10, 60, 1_440, 10_080, 43_200] as const;
export type ActivityMinutes = (typeof ACTIVITY_MINUTES)[number];

const cachedHeight = integer(
  'Height of the state that was read. The response is cached for up to 50 times as long as it took to read, so it may not be the latest.',
);

export const listTopAccounts = defineRoute({
  operationId: 'listTopAccounts',
  method: 'GET',
  path: '/v1/query/top_accounts',
  summary: 'List the accounts with the largest balances. Extension of V1.',
  response: z
    .object({
      height: cachedHeight,
      accounts: z.array(z.object({ address: hex('20 bytes.'), amount }).meta({ title: 'TopAccount' })),
    })
    .describe(`Up to ${TOP_ACCOUNTS} accounts, largest first. Stakes, delegations and pools do not count.`),
});

export const listVotingPowers = defineRoute({
  operationId: 'listVotingPowers',
  method: 'GET',
  path: '/v1/query/voting_powers',
  summary: 'List the validator set with its names and voting powers. Extension of V1.',
  response: z
    .object({
      height: cachedHeight,
      validators: z.array(
        z
          .object({
            address: hex('20 bytes.'),
            name: z.string().describe('From its profile, or empty. Names are not unique: show the address too.'),
            voting_power: z.string().describe('Base 10.'),
          })
          .meta({ title: 'VotingPower' }),
      ),
      inactive: z
        .array(
          z
            .object({
              address: hex('20 bytes.'),
              name: z.string().describe('From its profile, or empty.'),
              status: openEnum(['paused', 'unstaking', 'waiting']).describe('`waiting`: too small for a full set.'),
            })
            .meta({ title: 'InactiveValidator' }),
        )
        .optional()
        .describe(
          'The staked validators without voting power, sorted by address: at least the 1,000 largest. Absent if there are none.',
        ),
    })
    .describe('The validators of the next block, sorted by address.'),
});

export const getValidatorStake = defineRoute({
  operationId: 'getValidatorStake',
  method: 'GET',
  path: '/v1/query/validator_stake',
  summary: 'Get the own and delegated stake of all validators together. Extension of V1.',
  response: z
    .object({
      height: cachedHeight,
      total: amount.describe('The uPOKT of the validators in any status.'),
      active: amount.describe('The uPOKT of those that are neither paused nor unstaking.'),
    })
    .describe('Sums of stake.'),
});

export const PERFORMANCE_DAYS = 7;

const validatorPerformance = z
  .object({
    address: hex('20 bytes.'),
    uptime: z
      .number()
      .nullable()
      .describe(
        'From 0 to 1: the share of the blocks in which it was neither paused nor counted as missing. Blocks before its stake and during its unstaking are left out, and so are the two after a stake or an unpause, in which it cannot be counted as missing. If it waited for a place in a full validator set, which is checked at 29 heights, only the blocks after that count. Null if none remains.',
      ),
    uptime_estimated: z
      .boolean()
      .describe(
        'True if it missed so many blocks that `uptime` is from a sample of 100 to 2,000 blocks. The smallest can be off by 0.1.',
      ),
    annual_yield: z
      .number()
      .nullable()
      .describe(
        'The growth of a delegation after commission and before slashes, scaled to 365 days without compounding: 0.05 is 5 %. The period has 28 parts, and those with a slash or without delegations are left out. If none remains, it is what a small delegation would have earned at the current commission, from the latest 50 to 1,000 balance changes of the output address. Null without a profile or blocks.',
      ),
    yield_duration_ms: integer('The time that `annual_yield` covers.'),
    slashes: z.int().describe("How often it was slashed in the period, among the chain's latest 10,000 slashes."),
    last_pause: z
      .object({
        height: integer('The block that paused it.'),
        end_height: z.int().nullable().describe('The block that unpaused it. Null while it is paused.'),
        offence: z.string().nullable().describe('Of the slash in that block. Null if this node has recorded none.'),
      })
      .meta({ title: 'ValidatorPause' })
      .optional()
      .describe('Its latest pause that reaches into the period. It can be absent if it has missed many blocks since.'),
  })
  .meta({ title: 'ValidatorPerformance' });
export type ValidatorPerformance = z.infer<typeof validatorPerformance>;

export const listValidatorPerformance = defineRoute({
  operationId: 'listValidatorPerformance',
  method: 'GET',
  path: '/v1/query/validator_performance',
  summary: 'List the recent uptime and yield of the validators. Extension of V1.',
  response: z
    .object({
      height: cachedHeight,
      after_height: integer('The period begins after this block.'),
      duration_ms: integer(`The length of the period: ${PERFORMANCE_DAYS} days, or as much of them as this node has.`),
      validators: z.array(validatorPerformance),
    })
    .describe('Up to 1,000 validators, sorted by address: the validator set, and the largest of the others.'),
});

/** The most balance changes that are read for a sum of rewards. */
export const REWARD_CHANGES = 2_000;

const rewards = z
  .object({
    amount: z.string().describe('uPOKT, base 10. Negative for a loss.'),
    after_height: integer(
      `It covers the blocks after this one; 0 is the whole chain. It is higher if the node lacks earlier blocks, or if the sum would need more than ${REWARD_CHANGES} of the account's balance changes. Request this height for the period before.`,
    ),
    after_time_ms: integer('Time of that block, ms since the epoch.'),
  })
  .meta({ title: 'Rewards' });
export type Rewards = z.infer<typeof rewards>;

export const getHolding = defineRoute({
  operationId: 'getHolding',
  method: 'POST',
  path: '/v1/query/holding',
  summary: "Get an account's total holding and its rewards at a height. Extension of V1.",
  request: addressHeightRequest,
  response: z
    .object({
      height: integer('Height of the state that was read.'),
      total: amount.describe('The sum of the next five fields. All are uPOKT, base 10.'),
      balance: amount,
      delegated: amount.describe('The value of its delegations, rewards included.'),
      unbonding: amount.describe('What its unbonding entries will pay, or can pay already.'),
      staked: amount.describe(
        'The stakes that have it as their output address: of any validator, and of other actors at this same address.',
      ),
      deposits: amount.describe('Its deposits for referenda that are not tallied yet.'),
      delegation_rewards: rewards.describe(
        'What its delegations have gained, after commission and slashes, whether withdrawn or not.',
      ),
      proposer_rewards: rewards.describe("What its balance has received for validators' blocks, commission included."),
    })
    .describe('What an account owns in uPOKT, and what staking has earned it.'),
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
  operationId: 'getActivity',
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

const groupSummary = z
  .object({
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
  })
  .meta({ title: 'GroupSummary' });
export type GroupSummary = z.infer<typeof groupSummary>;

export const listGroupSummaries = defineRoute({
  operationId: 'listGroupSummaries',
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
