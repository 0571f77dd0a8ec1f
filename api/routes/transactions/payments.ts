import * as z from 'zod';
import { hex } from '../fields.ts';

const payment = z
  .object({
    from: hex('The account, group or pool that paid.'),
    to: hex('The account that was paid.'),
    amount: z.string().describe('In the smallest unit, base 10.'),
    denom: z.string().describe('upokt, or the name of an IBC voucher.'),
  })
  .meta({ title: 'Payment' });
export type Payment = z.infer<typeof payment>;

/** The recipients, in a committed transaction and in its event. */
export const paymentFields = {
  payments: z
    .array(payment)
    .optional()
    .describe(
      'The transfers and treasury payments that it made on this chain, in order, also inside a batch or an executed proposal or referendum. Absent if it made none or failed.',
    ),
  payees: z
    .array(hex('20 bytes.'))
    .optional()
    .describe('The accounts that its inner messages paid. It is in their histories too. Absent if there are none.'),
};
