import * as z from 'zod';
import { serviceSettingsSchema } from '#chain/state/record-schema.ts';
import { stakedActor } from '../actors.ts';
import {
  addressField,
  amount,
  continued,
  hex,
  integer,
  lenient,
  listField,
  listRequest,
  optionalHeight,
  paged,
  pageFields,
  serviceField,
} from '../fields.ts';
import { defineRoute } from '../route.ts';

/** Routes for relay sessions and claims. */

/** Servicers in one request for claims. */
export const MAX_SERVICERS = 1_000;

const sessionHeight = optionalHeight(
  'Any height within the session, such as 1 for the first session. Default: the next block.',
);

const session = z
  .object({
    session_id: hex('32 bytes.'),
    session_number: integer('Session number, starting at 0.'),
    session_height: integer('First block.'),
    num_session_blocks: integer('Session length in blocks.'),
    chain: z.string().describe('Relay chain.'),
    geozone: z.string().describe('Geo zone of the application, or empty.'),
    service: lenient(serviceSettingsSchema).describe('Prices and difficulty in this session. Extension of V1.'),
    application: stakedActor,
    servicers: z.array(stakedActor).describe('Servicers assigned to the application.'),
    fishermen: z.array(stakedActor),
  })
  .describe('A session. Chains, stakes, gateways and zones are as of its first block.');
export type Session = z.infer<typeof session>;

export const getSession = defineRoute({
  operationId: 'getSession',
  method: 'POST',
  path: '/v1/client/get_session',
  summary: 'Get the session of an application. Defaults to the session of the next block.',
  request: z.strictObject({
    app_address: addressField('Address of the application.'),
    chain: serviceField,
    geozone: z
      .literal('', "must be empty: a session uses the geo zone of the application's stake")
      .default('')
      .describe("Must be empty: a session uses the geo zone of the application's stake."),
    session_height: sessionHeight,
  }),
  response: session,
});

export const listFishermanSessions = defineRoute({
  operationId: 'listFishermanSessions',
  method: 'POST',
  path: '/v1/client/get_fisherman_sessions',
  summary: 'List the sessions that a fisherman samples. Defaults to those of the next block.',
  request: z.strictObject({
    address: addressField('Address of the fisherman.'),
    session_height: sessionHeight,
    ...pageFields,
  }),
  response: z
    .object({
      session_height: integer('First block.'),
      num_session_blocks: integer('Session length in blocks.'),
      sessions: z.array(
        z.object({ application: hex('Application address.'), service: z.string() }).meta({ title: 'FishermanSession' }),
      ),
      total_sessions: z.int(),
      ...paged,
    })
    .describe('The sessions that a fisherman samples, sorted by application and service. Extension of V1.'),
});

const claim = z
  .object({
    servicer: hex('Servicer address.'),
    application: hex('Application address.'),
    service: z.string().describe('Relay chain.'),
    session_height: integer('First block of the session.'),
    root: hex('48 bytes: root hash of the relay trie, total compute units, and number of relays.'),
    amount,
    proved: z.boolean(),
    settle_height: integer('The claim is settled at the end of this block.'),
  })
  .meta({ title: 'Claim' });
export type Claim = z.infer<typeof claim>;

export const listClaims = defineRoute({
  operationId: 'listClaims',
  method: 'POST',
  path: '/v1/query/claims',
  summary: 'List open relay claims.',
  request: z
    .strictObject({
      servicer: addressField('Only claims of this servicer.').optional(),
      servicers: listField(
        addressField('Servicer address.'),
        MAX_SERVICERS,
        'addresses',
        'Only claims of these servicers. Use instead of `servicer`.',
      ).optional(),
      application: addressField('Only claims against this application.').optional(),
      ...listRequest.shape,
    })
    .refine(({ servicer, servicers }) => servicer === undefined || servicers === undefined, {
      error: 'set either servicer or servicers, not both',
      path: ['servicers'],
    }),
  response: z
    .object({ claims: z.array(claim), total_claims: z.int(), ...continued })
    .describe('Open claims, in order of settlement. Extension of V1.'),
});
