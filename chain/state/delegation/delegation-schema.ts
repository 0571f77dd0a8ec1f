import * as z from 'zod';
import { count, decimal, hex } from '../record-schema.ts';
import { VOTE_OPTIONS } from './vote-option.ts';

/** The schemas of the values in delegation-json.ts. */

export const profileSchema = z
  .strictObject({
    validator: hex('Its address.'),
    name: z.string().describe('Chosen by the validator, and not unique.'),
    website: z.string().describe('Chosen by the validator, and not verified.'),
    commission: count("Its part of the delegators' rewards in basis points, until `pending` applies."),
    pending: z
      .strictObject({ commission: count('Basis points.'), height: count('The first block that it applies to.') })
      .nullable()
      .describe('A rise of the commission. It may already apply.'),
  })
  .meta({ title: 'ProfileRecord' });

const entrySchema = z
  .strictObject({
    amount: decimal('uPOKT.'),
    at_risk: decimal('The part that a slash for evidence burns.'),
    slashes: count('The number of slashes that the bond had before this entry.'),
    release: count('It can be withdrawn after this height.'),
  })
  .meta({ title: 'UnbondingRecord' });

export const delegatorSchema = z
  .strictObject({
    address: hex('The delegator.'),
    positions: z.array(
      z.strictObject({
        validator: hex('Its address.'),
        shares: decimal("Shares of the validator's bond."),
        entries: z.array(entrySchema).describe('Unbonding tokens, oldest first.'),
      }),
    ),
    votes: z.array(
      z.strictObject({
        id: count('A referendum. It may have ended.'),
        option: z.enum(VOTE_OPTIONS).meta({ title: 'VoteOption' }),
      }),
    ),
  })
  .meta({ title: 'DelegatorRecord' });
