import * as z from 'zod';
import { NATIVE_DENOM } from '../../../actors/pocket/chain/ibc/packet.ts';

const tokens = z.object({ amount: z.string().optional(), denom: z.string().default(NATIVE_DENOM) });

/** Turns a message from the API into its amount, if it has one. A bare number is always uPOKT. */
export const messageAmount = tokens.extend({ voucher: tokens.optional() }).transform((message) => {
  const { amount, denom } = message.voucher ?? message;
  return amount === undefined || denom === NATIVE_DENOM ? amount : `${amount} ${denom}`;
});
