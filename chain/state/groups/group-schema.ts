import * as z from 'zod';
import { count, hex } from '../record-schema.ts';

/** The schemas of the values in group-json.ts. State proofs and the API share them. */

export const policySchema = z.strictObject({
  members: z.array(hex('Member address.')),
  threshold: count('Approvals that a proposal needs.'),
  delay_blocks: count('Blocks for which a proposal must hold the threshold before it can be executed.'),
  voting_blocks: count('A proposal expires this many blocks, plus the delay, after it was made.'),
});

export const groupSchema = z
  .strictObject({
    address: hex('Group address.'),
    ...policySchema.shape,
    last_proposal: count('ID of its latest proposal; 0 before the first.'),
    stored_proposals: z
      .array(z.int())
      .describe('IDs of its proposals in the state. Expired ones stay until its next message.'),
  })
  .describe('An account that M of N members control.')
  .meta({ title: 'Group' });

export const proposalSchema = z
  .strictObject({
    group: hex('Group address.'),
    id: count('Its number in the group.'),
    proposer: hex('The member that made it.'),
    message_type: z.string().describe('Full protobuf name of the proposed message.'),
    message_bytes: hex('Canonical bytes of the proposed message.'),
    approvals: z.array(hex('A member that approves it.')),
    executable_height: count('First height at which it can be executed; null below the threshold.').nullable(),
    last_height: count('Last height at which it can be approved or executed.'),
  })
  .describe("A group's proposal.")
  .meta({ title: 'ProposalRecord' });
