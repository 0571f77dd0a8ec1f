import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { fromHex, toHex } from '../../../chain/encoding/hex.ts';
import { ACTOR_TYPE_NAMES, type Actor } from '../../../chain/state/actor.ts';
import { actorOptionsJson } from '../../../chain/state/actor-options.ts';
import { serviceSettingsJson } from '../../../chain/state/record-json.ts';
import type { PersistenceProtocol } from '../../../persistence/protocol.ts';
import { paginate } from '../../core/paging.ts';
import { claimsRequest, sessionRequest } from '../../core/requests.ts';
import {
  type ActorResponse,
  claimsResponse,
  errorResponse,
  type SessionResponse,
  sessionResponse,
} from '../../core/responses.ts';
import type { Queries } from '../queries.ts';

const FAILURES = { 400: errorResponse, 404: errorResponse, 410: errorResponse, 503: errorResponse, 504: errorResponse };

/** Routes for relay sessions and claims. */
export function registerRelayRoutes(
  app: FastifyInstance,
  queries: Queries,
  persistence: Peer<PersistenceProtocol>,
): void {
  app.post<{ Body: z.infer<typeof sessionRequest> }>(
    '/v1/client/get_session',
    {
      schema: {
        tags: ['client'],
        summary: 'Get the session of an application. Defaults to the session of the next block.',
        body: sessionRequest,
        response: { 200: sessionResponse, ...FAILURES },
      },
    },
    async ({ body: { app_address, chain, session_height } }): Promise<SessionResponse> => {
      const request = { application: fromHex(app_address), service: chain, height: session_height };
      const session = await persistence.ask('session', request);
      return {
        session_id: toHex(session.id),
        session_number: session.number,
        session_height: session.height,
        num_session_blocks: session.blocks,
        chain,
        geozone: session.application.geoZone ?? '',
        service: serviceSettingsJson(session.settings),
        application: { ...renderActor(session.application), gateways: session.application.gateways.map(toHex) },
        servicers: session.servicers.map(renderActor),
        fishermen: session.fishermen.map(renderActor),
      };
    },
  );
  app.post<{ Body: z.infer<typeof claimsRequest> }>(
    '/v1/query/claims',
    {
      schema: {
        tags: ['query'],
        summary: 'List open relay claims.',
        body: claimsRequest,
        response: { 200: claimsResponse, ...FAILURES },
      },
    },
    async ({ body: { page, per_page, height, servicer, servicers, application } }) => {
      const filter = {
        height: await queries.resolve(height),
        servicers: servicer === undefined ? servicers : [servicer],
        application,
      };
      const totalClaims = await queries.claimCount(filter);
      const { offset, total_pages } = paginate(page, per_page, totalClaims);
      return {
        claims: await queries.claims(filter, { offset, limit: per_page }),
        total_claims: totalClaims,
        page,
        total_pages,
      };
    },
  );
}

function renderActor(actor: Actor): ActorResponse {
  return {
    address: toHex(actor.address),
    actor_type: ACTOR_TYPE_NAMES[actor.type]!,
    public_key: toHex(actor.publicKey),
    chains: actor.chains,
    service_url: actor.serviceUrl,
    staked_amount: actor.stakedAmount.toString(),
    paused_height: actor.pausedHeight,
    unstaking_height: actor.unstakingHeight,
    output_addr: toHex(actor.output),
    missed_blocks: actor.missedBlocks,
    punished_height: actor.punishedHeight,
    ...actorOptionsJson(actor),
  };
}
