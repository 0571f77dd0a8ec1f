import * as z from 'zod';
import { addressField } from './routes/fields.ts';
import { defineRoute } from './routes/route.ts';
import { broadcastTxSync } from './routes/transactions/broadcast.ts';

/** Small beside a local validator's stake, so that any one of four can still fail after it was delegated. */
export const TEST_FUNDS_UPOKT = 1_000_000_000n;

/** Only the page calls it, so it is in neither the route table nor the OpenAPI document. */
export const sendTestFunds = defineRoute({
  operationId: 'sendTestFunds',
  method: 'POST',
  path: '/test-funds',
  summary: 'Pay test funds on a local network.',
  request: z.strictObject({ address: addressField('The recipient.') }),
  response: broadcastTxSync.response,
});

/** True for the IDs that `potoroo localnet` generates, except in a rehearsal. */
export function isLocalNetwork(networkId: string): boolean {
  return /^localnet-[0-9a-f]{8}$/.test(networkId);
}

export function isLocalOrigin(origin: string): boolean {
  return /^http:\/\/(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?$/.test(origin);
}
