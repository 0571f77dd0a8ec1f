import * as z from 'zod';
import { referendumSchema, tallySchema } from '#chain/state/referenda/referendum-schema.ts';
import {
  continued,
  heightRequest,
  hex,
  integer,
  listRequest,
  nextCursor,
  openEnum,
  pageFields,
  prunedBelow,
} from '../fields.ts';
import { defineRoute } from '../route.ts';
import { nestedMessage, voteOption } from '../transactions/messages.ts';

/** A referendum can take 40 kB of JSON. */
export const MAX_REFERENDA_PER_PAGE = 100;

const STATUSES = ['voting', 'passed', 'rejected', 'no_quorum', 'executed', 'expired'] as const;

const { height, expiry_height, messages, result: _, ...terms } = referendumSchema.shape;

const referendum = z
  .object({
    ...terms,
    status: openEnum(STATUSES)
      .meta({ title: 'ReferendumStatus' })
      .describe('A passed one awaits its execution, unless it is a poll.'),
    submit_height: height,
    last_height: expiry_height,
    closed_height: integer(
      'The block of its execution or expiry, or of a tally that left nothing to execute. Absent while it is open.',
    ).optional(),
    messages: z
      .array(z.object({ ...messages.element.shape, ...nestedMessage.shape }).meta({ title: 'ReferendumMessage' }))
      .describe(messages.description!),
    tally: z
      .object({ ...tallySchema.shape, has_quorum: z.boolean(), passes: z.boolean() })
      .meta({ title: 'Tally' })
      .describe('The result. During the vote, the result if it ended at the requested height.'),
  })
  .meta({ title: 'Referendum' });
export type Referendum = z.infer<typeof referendum>;

const validatorVote = z
  .object({
    validator: hex('20 bytes.'),
    name: z.string().describe('From its profile, or empty.'),
    option: voteOption,
  })
  .meta({ title: 'ValidatorVote' });
export type ValidatorVote = z.infer<typeof validatorVote>;

export const getReferendum = defineRoute({
  operationId: 'getReferendum',
  method: 'POST',
  path: '/v1/query/referendum',
  summary: 'Get an open or ended referendum, with its tally. Extension of V1.',
  request: heightRequest.extend({ id: z.int().min(1).describe('Referendum ID.') }),
  response: referendum
    .extend({
      validator_votes: z
        .array(validatorVote)
        .optional()
        .describe(
          'The validators that have voted, by address. Absent after the tally: request the height before `end_height`.',
        ),
    })
    .meta({ title: 'ReferendumWithVotes' })
    .describe('A referendum.'),
});

export const listReferenda = defineRoute({
  operationId: 'listReferenda',
  method: 'POST',
  path: '/v1/query/referenda',
  summary: 'List open and ended referenda, newest first. Extension of V1.',
  request: listRequest.extend({
    per_page: z.int().min(1).max(MAX_REFERENDA_PER_PAGE).default(30).describe('Items per page.'),
    status: z
      .enum(['open', ...STATUSES])
      .optional()
      .describe('Only those with this status. `open` selects those that await their tally or execution.'),
  }),
  response: z
    .object({ referenda: z.array(referendum), total_referenda: z.int(), pruned_below: prunedBelow, ...continued })
    .describe('Referenda, newest first.'),
});

const castVote = z
  .object({
    height: integer('Height of its block.'),
    index: z.int().describe('Counts the votes of that block.'),
    voter: hex('The signer.'),
    validator: hex("The validator for which it voted. Empty for a delegator's vote."),
    option: voteOption,
    replaced: z.boolean().describe('True if a later vote has replaced it.'),
  })
  .meta({ title: 'CastVote' });
export type CastVote = z.infer<typeof castVote>;

export const listReferendumVotes = defineRoute({
  operationId: 'listReferendumVotes',
  method: 'POST',
  path: '/v1/query/referendum_votes',
  summary: 'List the votes on an open or ended referendum. Extension of V1.',
  request: z.strictObject({
    id: z.int().min(1).describe('Referendum ID.'),
    per_page: pageFields.per_page,
    cursor: z
      .string()
      .regex(/^\d{1,18}-\d{1,9}$/, 'must be the next_cursor of an earlier response')
      .optional()
      .describe('The `next_cursor` of the previous page.'),
  }),
  response: z
    .object({ votes: z.array(castVote), next_cursor: nextCursor, pruned_below: prunedBelow })
    .describe('The votes of validators and delegators, newest first.'),
});
