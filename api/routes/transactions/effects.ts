import * as z from 'zod';
import { hex, integer } from '../fields.ts';
import { balanceEntry } from '../holders/balance-changes.ts';
import { transfer } from '../ibc-transfers.ts';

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
    transfers: z
      .array(transfer)
      .optional()
      .describe(
        "The IBC transfers that it sent or settled, in their latest states. Absent if there are none. In a list, also absent for a relayer's transaction that this node executed before 2.0.0.",
      ),
  })
  .meta({ title: 'TxEffects' });
export type Effects = z.infer<typeof effects>;
