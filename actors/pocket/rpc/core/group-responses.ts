import * as z from 'zod';
import { policySchema } from '../../chain/state/group-schema.ts';

/** The schemas of the group messages in transactions. */

const address = (what: string) => z.string().describe(`${what} Hex.`);

/** A proposed message, in the form that it has in a transaction of its own. */
export const proposedMessage = z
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
