import * as z from 'zod';

export const cost = z
  .object({
    total: z.string().describe('The sum of the other fields. All are uPOKT, base 10.'),
    fee: z.string().describe('The fixed fee of its messages and its size.'),
    state_growth: z.string().describe('The price of the bytes that it adds to the state.'),
    service_fee: z.string().describe('`add_service_fee`, if the signer adds a service.'),
  })
  .meta({ title: 'Cost' });
export type Cost = z.infer<typeof cost>;
