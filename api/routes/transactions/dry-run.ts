import * as z from 'zod';
import { integer } from '../fields.ts';
import { defineRoute } from '../route.ts';
import { HEX, NOT_HEX } from './broadcast.ts';
import { cost } from './cost.ts';
import { paymentFields } from './payments.ts';

const dryRunResult = z
  .object({
    height: integer('Height of the state. The transaction ran as the first of the next block.'),
    accepted: z.boolean().describe('False if it could not enter a block. It would then cost nothing.'),
    result_code: z.int().describe('0 on success, otherwise the code of its rejection or failure.'),
    error: z.string().describe('Error message. Empty on success.'),
    cost: cost.describe('All that the signer would pay, apart from amounts, stakes and deposits.'),
    balance_before: z.string().describe("The signer's uPOKT, base 10."),
    balance_after: z.string().describe('The same after the cost, and after all that the message moves.'),
    created: z.array(z.string()).describe('As in a committed transaction.'),
    execution: z
      .object({ result_code: z.int(), error: z.string() })
      .optional()
      .describe(
        "For a referendum's submission or execution: the result of its messages on this state, as if it had passed.",
      ),
    ...paymentFields,
  })
  .describe('What the transaction would do.')
  .meta({ title: 'DryRunResult' });
export type DryRunResult = z.infer<typeof dryRunResult>;

export const dryRunTx = defineRoute({
  operationId: 'dryRunTx',
  method: 'POST',
  path: '/v1/client/dry_run',
  summary: 'Execute an unsigned transaction on the latest state, and keep nothing. Extension of V1.',
  request: z.strictObject({
    sign_bytes: z
      .string()
      .regex(HEX, NOT_HEX)
      .describe('Canonical bytes of the transaction without its signature, hex.'),
  }),
  response: dryRunResult,
  errors: [400, 413, 415, 503, 504],
});
