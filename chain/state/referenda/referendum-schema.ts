import * as z from 'zod';
import { count, decimal, hex } from '../record-schema.ts';

/** The schemas of the values in referendum-json.ts. */

export const tallySchema = z.strictObject({
  yes: decimal('The uPOKT in favour.'),
  no: decimal('The uPOKT against.'),
  abstain: decimal('The uPOKT that abstained.'),
  total: decimal('The self-stakes and delegated tokens of all staked validators.'),
});

const periodSchema = z
  .strictObject({
    id: count('Referenda are numbered from 1.'),
    height: count('The block that submitted it.'),
    validator_end_height: count("The last block for a validator's vote."),
    end_height: count("The last block for a delegator's vote. The votes are counted at its end."),
    executable_height: count('The first block that can execute it, if it passes.'),
    expiry_height: count('The last block that can execute it.'),
  })
  .meta({ title: 'ReferendumPeriod' });

export const referendumSchema = periodSchema
  .extend({
    submitter: hex('Paid the deposit.'),
    deposit: decimal('uPOKT. It is returned if the vote reaches the quorum, and burned otherwise.'),
    title: z.string().describe("The submitter's text. It need not describe the messages."),
    messages: z
      .array(z.strictObject({ message_type: z.string(), message_bytes: hex('Its canonical encoding.') }))
      .describe('The governance messages that it executes. Empty for a poll.'),
    quorum: count('The percentage of all stake that must vote yes.'),
    threshold: count('Yes must exceed this percentage of yes and no together.'),
    result: tallySchema.nullable().describe('Null until the vote has ended.'),
  })
  .meta({ title: 'ReferendumRecord' });

export const referendumIndexSchema = z
  .strictObject({
    last_id: count('The ID of the latest referendum.'),
    open: z.array(periodSchema).describe('Those that are being voted on, or have passed and await execution.'),
  })
  .meta({ title: 'ReferendumIndex' });
