import * as z from 'zod';
import { groupSchema, proposalSchema } from '#chain/state/groups/group-schema.ts';
import { addressField, addressHeightRequest, continued, heightField, lenient, listRequest } from '../fields.ts';
import { defineRoute } from '../route.ts';
import { proposedMessage } from '../transactions/messages.ts';

const group = lenient(groupSchema);

export const getGroup = defineRoute({
  operationId: 'getGroup',
  method: 'POST',
  path: '/v1/query/group',
  summary: 'Get a group account.',
  request: addressHeightRequest,
  response: group,
});

export const listGroups = defineRoute({
  operationId: 'listGroups',
  method: 'POST',
  path: '/v1/query/groups',
  summary: 'List the group accounts.',
  request: listRequest.extend({
    member: addressField('Only the groups of this member.').optional(),
  }),
  response: z
    .object({ groups: z.array(group), total_groups: z.int(), ...continued })
    .describe('Groups, sorted by address. Extension of V1.'),
});

const proposal = lenient(proposalSchema)
  .extend({ message: proposedMessage })
  .describe('An open proposal. Extension of V1.')
  .meta({ title: 'Proposal' });
export type Proposal = z.infer<typeof proposal>;

export const proposalRequest = z
  .strictObject({
    group: addressField('Group address.'),
    id: z.int().min(1).describe('Proposal ID.'),
    height: heightField,
  })
  .meta({ title: 'ProposalRequest' });

export const getProposal = defineRoute({
  operationId: 'getProposal',
  method: 'POST',
  path: '/v1/query/proposal',
  summary: "Get a group's open proposal.",
  request: proposalRequest,
  response: proposal,
});

export const listProposals = defineRoute({
  operationId: 'listProposals',
  method: 'POST',
  path: '/v1/query/proposals',
  summary: "List a group's open proposals.",
  request: listRequest.extend({ group: addressField('Group address.') }),
  response: z
    .object({ proposals: z.array(proposal), total_proposals: z.int(), ...continued })
    .describe("A group's open proposals, sorted by ID. Extension of V1."),
});
