import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { fromHex } from '../../../chain/encoding/hex.ts';
import { claimKey } from '../../../chain/state/claim.ts';
import { proposalKey } from '../../../chain/state/groups/proposal.ts';
import { type StateProofJson, stateProofJson } from '../../../chain/state/proofs/state-proof-json.ts';
import { stateProofJsonSchema } from '../../../chain/state/proofs/state-proof-schema.ts';
import { reportKey } from '../../../chain/state/report.ts';
import { serviceKey } from '../../../chain/state/service.ts';
import { sessionKey } from '../../../chain/state/session-start.ts';
import { ACTOR_KINDS } from '../../../chain/state/state-values.ts';
import type { PersistenceProtocol, ProofRequest } from '../../../persistence/protocol.ts';
import type { Limiter } from '../../core/limiter.ts';
import {
  actorHeightRequest,
  addressHeightRequest,
  claimHeightRequest,
  paramHeightRequest,
  proposalRequest,
  reportHeightRequest,
  serviceRequest,
  servicerHeightRequest,
  sessionHeightRequest,
  validatorChangesRequest,
} from '../../core/requests.ts';
import { errorResponse } from '../../core/responses.ts';
import { renderValidatorChange, validatorChangesResponse } from '../../core/validator-changes.ts';

const FAILURES = { 400: errorResponse, 404: errorResponse, 410: errorResponse, 503: errorResponse, 504: errorResponse };

/** Schema of a proof route. */
function about(summary: string, body: z.ZodType) {
  const text = `${summary} \`potoroo verify\` verifies the response offline. Extension of V1.`;
  return { schema: { tags: ['proof'], summary: text, body, response: { 200: stateProofJsonSchema, ...FAILURES } } };
}

/** Routes that prove a value of the state, or its absence, at one of the latest heights, and the changes of the validator set. */
export function registerProofRoutes(app: FastifyInstance, persistence: Peer<PersistenceProtocol>, gate: Limiter): void {
  const prove = (request: ProofRequest): Promise<StateProofJson> =>
    gate.run(async () => {
      const { tree, key } = request;
      return stateProofJson({ tree, key, ...(await persistence.ask('prove', request)) });
    });

  app.post<{ Body: z.infer<typeof addressHeightRequest> }>(
    '/v1/proof/account',
    about('Get an account at a height, with its proof.', addressHeightRequest),
    ({ body }) => prove({ height: body.height, tree: 'account', key: fromHex(body.address) }),
  );
  app.post<{ Body: z.infer<typeof actorHeightRequest> }>(
    '/v1/proof/actor',
    about('Get a staked actor at a height, with its proof.', actorHeightRequest),
    ({ body }) => {
      const { tree } = ACTOR_KINDS.find(({ name }) => name === body.actor_type)!;
      return prove({ height: body.height, tree, key: fromHex(body.address) });
    },
  );
  app.post<{ Body: z.infer<typeof claimHeightRequest> }>(
    '/v1/proof/claim',
    about('Get an open claim at a height, with its proof.', claimHeightRequest),
    ({ body: { servicer, application, service, session_height: sessionHeight, height } }) => {
      const place = { servicer: fromHex(servicer), application: fromHex(application), service, sessionHeight };
      return prove({ height, tree: 'claim', key: claimKey(place) });
    },
  );
  app.post<{ Body: z.infer<typeof serviceRequest> }>(
    '/v1/proof/service',
    about('Get a service at a height, with its proof.', serviceRequest),
    ({ body }) => prove({ height: body.height, tree: 'service', key: serviceKey(body.id) }),
  );
  app.post<{ Body: z.infer<typeof reportHeightRequest> }>(
    '/v1/proof/report',
    about('Get an unsettled report at a height, with its proof.', reportHeightRequest),
    ({ body: { fisherman, servicer, application, service, session_height: sessionHeight, height } }) => {
      const parties = { fisherman: fromHex(fisherman), servicer: fromHex(servicer), application: fromHex(application) };
      return prove({ height, tree: 'report', key: reportKey({ ...parties, service, sessionHeight }) });
    },
  );
  app.post<{ Body: z.infer<typeof servicerHeightRequest> }>(
    '/v1/proof/report_cards',
    about("Get a servicer's report cards at a height, with their proof.", servicerHeightRequest),
    ({ body }) => prove({ height: body.height, tree: 'card', key: fromHex(body.servicer) }),
  );
  app.post<{ Body: z.infer<typeof addressHeightRequest> }>(
    '/v1/proof/group',
    about('Get a group account at a height, with its proof.', addressHeightRequest),
    ({ body }) => prove({ height: body.height, tree: 'group', key: fromHex(body.address) }),
  );
  app.post<{ Body: z.infer<typeof proposalRequest> }>(
    '/v1/proof/proposal',
    about("Get a group's proposal at a height, with its proof. It may have expired.", proposalRequest),
    ({ body: { group, id, height } }) =>
      prove({ height, tree: 'proposal', key: proposalKey({ group: fromHex(group), id: BigInt(id) }) }),
  );
  app.post<{ Body: z.infer<typeof sessionHeightRequest> }>(
    '/v1/proof/session',
    about('Get an unsettled session at a height, with its proof.', sessionHeightRequest),
    ({ body }) => prove({ height: body.height, tree: 'session', key: sessionKey(body.session_height) }),
  );
  app.post<{ Body: z.infer<typeof paramHeightRequest> }>(
    '/v1/proof/param',
    about('Get a governance parameter at a height, with its proof.', paramHeightRequest),
    ({ body }) => prove({ height: body.height, tree: 'params', key: new TextEncoder().encode(body.param_name) }),
  );
  app.post<{ Body: z.infer<typeof validatorChangesRequest> }>(
    '/v1/proof/validator_changes',
    {
      schema: {
        tags: ['proof'],
        summary: 'List the headers that changed the validator set, with their certificates. Extension of V1.',
        body: validatorChangesRequest,
        response: { 200: validatorChangesResponse, ...FAILURES },
      },
    },
    ({ body }) =>
      gate.run(async () => {
        const { headers, next } = await persistence.ask('changes', { from: body.from });
        return { changes: headers.map(renderValidatorChange), next };
      }),
  );
}
