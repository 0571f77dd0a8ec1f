import * as z from 'zod';
import { hex } from '../fields.ts';
import { defineRoute } from '../route.ts';

/** Several times the longest address. A longer text is refused before it is decoded. */
const MAX_TEXT_LENGTH = 200;

export const checkRecipient = defineRoute({
  operationId: 'checkRecipient',
  method: 'POST',
  path: '/v1/query/recipient',
  summary: 'Check an address before you pay it. Extension of V1.',
  request: z.strictObject({
    text: z.string().max(MAX_TEXT_LENGTH).describe('The address exactly as its owner gave it, in hex or Bech32.'),
  }),
  response: z
    .object({
      address: hex('20 bytes.'),
      problem: z
        .string()
        .nullable()
        .describe('Why tokens that are sent there may be lost, in words for a person. Pay only if it is null.'),
    })
    .describe('The address, and what its text and the latest state show to be wrong with it.'),
});
