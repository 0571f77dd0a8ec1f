import * as z from 'zod';
import { addressField, amount, heightRequest, hex, integer, nextCursor, openEnum, pageFields } from '../fields.ts';
import { defineRoute } from '../route.ts';
import { voteOption } from '../transactions/messages.ts';

const entry = z
  .object({
    amount,
    at_risk: amount.describe('The uPOKT of it that a slash for evidence burns.'),
    release_height: integer('It can be withdrawn after this block.'),
    slashed: z.boolean().describe('True if such a slash has happened, so that a withdrawal pays amount less at_risk.'),
  })
  .meta({ title: 'Unbonding' });

const delegation = z
  .object({
    delegator: hex('20 bytes.'),
    validator: hex('20 bytes.'),
    validator_name: z.string().optional().describe('From its profile. Names are not unique.'),
    validator_status: openEnum(['active', 'paused', 'unstaking', 'retired']).describe(
      'A retired validator has been paid out. Everything that is delegated to it can be withdrawn at once.',
    ),
    shares: z.string().describe("Shares of the validator's bond, base 10."),
    value: amount.describe('The uPOKT that the shares are worth, rewards included.'),
    withdrawable: amount.describe('The uPOKT that a withdrawal in the next block pays.'),
    entries: z.array(entry).describe('Unbonding tokens, oldest first.'),
    votes: z
      .array(z.object({ id: z.int(), option: voteOption }))
      .describe("The delegator's own votes on the referenda that are not tallied yet."),
  })
  .meta({ title: 'Delegation' });
export type Delegation = z.infer<typeof delegation>;

export const listDelegations = defineRoute({
  operationId: 'listDelegations',
  method: 'POST',
  path: '/v1/query/delegations',
  summary: 'List the delegations of an account, or those to a validator. Extension of V1.',
  request: heightRequest
    .extend({
      delegator: addressField('Only the delegations of this account.').optional(),
      validator: addressField('Only the delegations to this validator.').optional(),
      per_page: pageFields.per_page,
      cursor: z
        .string()
        .regex(/^[0-9a-f]{80}$/, 'must be the next_cursor of an earlier response')
        .optional()
        .describe("The `next_cursor` of the previous page. Send that page's `height` too."),
    })
    .refine(({ delegator, validator }) => (delegator ?? validator) !== undefined, 'set delegator, validator or both'),
  response: z
    .object({
      height: integer('Height of the state that was read.'),
      delegations: z.array(delegation),
      next_cursor: nextCursor,
    })
    .describe(
      'Delegations, sorted by delegator and validator. A page can be short or empty: the list ends only where `next_cursor` is absent.',
    ),
});
