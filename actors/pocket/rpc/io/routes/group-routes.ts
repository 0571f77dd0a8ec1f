import type { FastifyInstance } from 'fastify';
import { getGroup, getProposal, listGroups, listProposals, type Proposal } from '#api/routes/governance/groups.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import type { ProposalJson } from '#chain/state/groups/group-json.ts';
import { decodeMessage, messageJson } from '#chain/transactions/message-codecs.ts';
import { keyRangeOf } from '../../core/cursor.ts';
import { pageOf } from '../../core/paging.ts';
import type { Queries } from '../queries/queries.ts';
import { register } from '../register.ts';

/** Routes for group accounts and their open proposals. */
export function registerGroupRoutes(app: FastifyInstance, queries: Queries): void {
  register(app, getGroup, async ({ address, height }) => queries.group(address, await queries.resolve(height)));
  register(app, listGroups, async (request) => {
    const height = await queries.resolve(request.height);
    return pageOf('groups', request, await queries.groups(height, request.member, keyRangeOf(request)));
  });
  register(app, getProposal, async ({ group, id, height }) =>
    renderProposal(await queries.proposal(group, id, await queries.resolve(height))),
  );
  register(app, listProposals, async (request) => {
    const height = await queries.resolve(request.height);
    const { items, ...rest } = await queries.proposals(request.group, height, keyRangeOf(request));
    return pageOf('proposals', request, { items: items.map(renderProposal), ...rest });
  });
}

function renderProposal(proposal: ProposalJson): Proposal {
  return { ...proposal, message: messageJson(decodeMessage(proposal.message_type, fromHex(proposal.message_bytes))) };
}
