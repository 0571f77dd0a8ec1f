import * as z from 'zod';
import { hex, integer, prunedBelow } from './fields.ts';
import { defineRoute } from './route.ts';

/** More matches than this need a longer term. */
export const MAX_MATCHES = 20;
/** The state holds no longer path. */
const MAX_PATH_CHARACTERS = 1_024;

export const search = defineRoute({
  operationId: 'search',
  method: 'POST',
  path: '/v1/query/search',
  summary: 'Find transactions, blocks and IBC vouchers by a part of their hash. Extension of V1.',
  request: z
    .strictObject({
      prefix: z
        .string()
        .regex(/^[0-9a-fA-F]{4,64}$/, 'must be 4 to 64 hex digits')
        .describe('The start of the hash. With fewer than 8 digits, only vouchers are searched.')
        .optional(),
      suffix: z
        .string()
        .regex(/^[0-9a-fA-F]{0,64}$/, 'must be up to 64 hex digits')
        .default('')
        .describe('The end of the hash.'),
      path: z
        .string()
        .min(1)
        .max(MAX_PATH_CHARACTERS)
        .optional()
        .describe('In place of a hash: the whole path of a voucher.'),
    })
    .refine(({ prefix, path }) => (prefix === undefined) !== (path === undefined), {
      error: 'set either prefix or path',
      path: ['prefix'],
    }),
  response: z
    .object({
      transactions: z.array(z.object({ hash: hex('Its hash.'), height: integer('Height of its block.') })),
      blocks: z.array(z.object({ hash: hex('Its hash.'), height: integer('Its height.') })),
      vouchers: z.array(
        z.object({
          denom: z.string().describe('`ibc/` and the hash of its path.'),
          path: z.string(),
          supply: z.string().describe("In the token's smallest unit, base 10."),
        }),
      ),
      truncated: z.boolean().describe(`True if a list has more than ${MAX_MATCHES} matches.`),
      pruned_below: prunedBelow,
    })
    .describe('The matches.'),
});

export type Matches = z.infer<typeof search.response>;
