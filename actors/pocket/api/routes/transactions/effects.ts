import * as z from 'zod';
import { hex, integer } from '../fields.ts';
import { balanceEntry } from '../holders/balance-changes.ts';

/** The effects of a batch take up to a few hundred rows, so a page with them is shorter. */
const MAX_WITH_EFFECTS = 100;

const unbonding = z
  .object({
    message: z.int().describe('Index of its message in the batch. 0 without a batch.'),
    validator: hex('The validator that the tokens left.'),
    amount: z.string().describe('uPOKT that began to unbond, base 10.'),
    release_height: integer('They can be withdrawn in the blocks after this height.'),
    redelegated: z
      .string()
      .optional()
      .describe(
        'Of a redelegation: the uPOKT that reached the new validator. For `all`, it comes from the state before the block. It then lacks what rounding added earlier in the block, and is absent if the delegation changed there.',
      ),
  })
  .meta({ title: 'TxUnbonding' });
export type Unbonding = z.infer<typeof unbonding>;

export const effects = z
  .object({
    balance_changes: z
      .array(
        balanceEntry
          .pick({
            address: true,
            amount: true,
            reason: true,
            counterparty: true,
            foreign_address: true,
            detail: true,
            burned: true,
          })
          .meta({ title: 'TxBalanceChange' }),
      )
      .optional()
      .describe('In order, fees included. Absent if this node executed the block before 0.6.0.'),
    unbondings: z
      .array(unbonding)
      .describe(
        'What its undelegations and redelegations took. It can lack those of a delegator with several such transactions among many others in one block.',
      ),
  })
  .meta({ title: 'TxEffects' });
export type Effects = z.infer<typeof effects>;

export const effectsField = {
  with_effects: z.boolean().optional().describe('Adds `effects`: the amounts that really moved. Extension of V1.'),
};

/** The rule for a list's request that has `effectsField`. */
export const shortWithEffects = z.refine<{ per_page: number; with_effects?: boolean | undefined }>(
  ({ per_page, with_effects }) => !with_effects || per_page <= MAX_WITH_EFFECTS,
  { error: `must be at most ${MAX_WITH_EFFECTS} if with_effects is set`, path: ['per_page'] },
);
