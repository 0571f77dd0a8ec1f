import * as z from 'zod';
import { MAX_AMOUNT } from '../encoding/amounts.ts';
import { fromHex } from '../encoding/hex.ts';
import { userHexSchema } from '../encoding/schemas.ts';

/** The field types that several parts of a genesis file use. Each message says how to fix the entry. */

export const AMOUNT = /^(?:0|[1-9][0-9]{0,38})$/;

export const address = userHexSchema(20, 'expected 40 hex digits').transform(fromHex);

const AMOUNT_FIX = `expected a whole number from 0 to ${MAX_AMOUNT} as a string, in millionths of the token`;
export const amount = z
  .string(AMOUNT_FIX)
  .refine((text) => AMOUNT.test(text) && BigInt(text) <= MAX_AMOUNT, { error: AMOUNT_FIX, abort: true })
  .transform(BigInt);

/** A 64-bit number: the earlier node writes some as strings. */
export function whole(min: number, max: number) {
  const fix = `expected a whole number from ${min} to ${max}`;
  const inRange = (value: number) => Number.isInteger(value) && value >= min && value <= max;
  return z
    .union(
      [
        z.number(),
        z
          .string()
          .regex(/^-?[0-9]{1,16}$/)
          .transform(Number),
      ],
      fix,
    )
    .refine(inRange, { error: fix });
}
