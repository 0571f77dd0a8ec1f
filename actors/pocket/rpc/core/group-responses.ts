import * as z from 'zod';
import { groupSchema, policySchema, proposalSchema } from '../../chain/state/groups/group-schema.ts';

/** The schemas of the group routes, and of the group messages in transactions. */

const address = (what: string) => z.string().describe(`${what} Hex.`);

/** A proposed message, in the form that it has in a transaction of its own. */
const proposedMessage = z
  .looseObject({})
  .describe('The proposed message, in the form of its message_type. The group is its signer.');

export const groupMessages = [
  z.strictObject({
    group: address('The new group.'),
    ...policySchema.shape,
    salt: z.int(),
    signer: address('Creator.'),
  }),
  z.strictObject({ ...policySchema.shape, signer: address('The group.') }),
  z.strictObject({
    group: address('The group.'),
    proposal: z.int().optional().describe('ID of the proposal. Omitted in MessageGroupPropose.'),
    message_type: z.string().describe('Full protobuf name of the proposed message.'),
    message: proposedMessage,
    signer: address('The member.'),
  }),
] as const;

/** Repeated from responses.ts, which imports this file. */
const paged = { page: z.int().describe('The requested page.'), total_pages: z.int().describe('Number of pages.') };

export const groupsResponse = z
  .strictObject({ groups: z.array(groupSchema), total_groups: z.int(), ...paged })
  .describe('Groups, sorted by address. Extension of V1.');

export const proposalResponse = proposalSchema
  .extend({ message: proposedMessage })
  .describe('An open proposal. Extension of V1.');

export const proposalsResponse = z
  .strictObject({ proposals: z.array(proposalResponse), total_proposals: z.int(), ...paged })
  .describe("A group's open proposals, sorted by ID. Extension of V1.");

export type ProposalResponse = z.infer<typeof proposalResponse>;
