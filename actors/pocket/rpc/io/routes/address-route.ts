import type { FastifyInstance } from 'fastify';
import * as z from 'zod';
import { toBech32 } from '../../../chain/encoding/address-text.ts';
import { addressRequest } from '../../core/requests.ts';
import { about } from './service-routes.ts';

const addressResponse = z
  .strictObject({
    address: z.string().describe('40 hex digits, as in all other responses.'),
    bech32: z.string().describe('The same address in Bech32, with the prefix of this network.'),
  })
  .describe('Both forms of an address.');

export function registerAddressRoute(app: FastifyInstance, prefix: string): void {
  app.post<{ Body: z.infer<typeof addressRequest> }>(
    '/v1/query/address',
    about('query', 'Check an address, and get it in hex and in Bech32.', addressRequest, addressResponse),
    ({ body: { address } }) => ({ address, bech32: toBech32(address, prefix) }),
  );
}
