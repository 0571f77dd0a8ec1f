import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import { fromHex } from '../../../chain/encoding/hex.ts';
import type { ProposalJson } from '../../../chain/state/groups/group-json.ts';
import { groupSchema } from '../../../chain/state/groups/group-schema.ts';
import { decodeMessage, messageJson } from '../../../chain/transactions/message-codecs.ts';
import {
  groupsResponse,
  type ProposalResponse,
  proposalResponse,
  proposalsResponse,
} from '../../core/group-responses.ts';
import { addressHeightRequest, groupsRequest, proposalRequest, proposalsRequest } from '../../core/requests.ts';
import type { Queries } from '../queries.ts';
import { about, pageOf, rangeOf } from './service-routes.ts';

/** Routes for group accounts and their open proposals. */
export function registerGroupRoutes(app: FastifyInstance, queries: Queries): void {
  app.post<{ Body: z.infer<typeof addressHeightRequest> }>(
    '/v1/query/group',
    about('query', 'Get a group account.', addressHeightRequest, groupSchema),
    async ({ body }) => queries.group(body.address, await queries.resolve(body.height)),
  );
  app.post<{ Body: z.infer<typeof groupsRequest> }>(
    '/v1/query/groups',
    about('query', 'List the group accounts.', groupsRequest, groupsResponse),
    async ({ body }) =>
      pageOf('groups', body, await queries.groups(await queries.resolve(body.height), body.member, rangeOf(body))),
  );
  app.post<{ Body: z.infer<typeof proposalRequest> }>(
    '/v1/query/proposal',
    about('query', "Get a group's open proposal.", proposalRequest, proposalResponse),
    async ({ body }) => renderProposal(await queries.proposal(body.group, body.id, await queries.resolve(body.height))),
  );
  app.post<{ Body: z.infer<typeof proposalsRequest> }>(
    '/v1/query/proposals',
    about('query', "List a group's open proposals.", proposalsRequest, proposalsResponse),
    async ({ body }) => {
      const { items, total } = await queries.proposals(body.group, await queries.resolve(body.height), rangeOf(body));
      return pageOf('proposals', body, { items: items.map(renderProposal), total });
    },
  );
}

function renderProposal(proposal: ProposalJson): ProposalResponse {
  return { ...proposal, message: messageJson(decodeMessage(proposal.message_type, fromHex(proposal.message_bytes))) };
}
