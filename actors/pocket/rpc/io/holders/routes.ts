import type { FastifyInstance } from 'fastify';
import { getReferendum, listReferenda, listReferendumVotes } from '../../../api/routes/governance/referenda.ts';
import { listDelegations } from '../../../api/routes/holders/delegations.ts';
import { cursorRangeOf, cutPage } from '../../core/cursor.ts';
import { pageOf, rangeOf } from '../../core/paging.ts';
import type { Queries } from '../queries/queries.ts';
import { register } from '../register.ts';

/** Routes for delegations and referenda. */
export function registerHolderRoutes(app: FastifyInstance, queries: Queries): void {
  register(app, listDelegations, async ({ per_page, ...request }) => {
    const height = await queries.resolve(request.height);
    return { height, ...(await queries.delegations(request, height, per_page)) };
  });
  register(app, getReferendum, async (request) => {
    const height = await queries.resolve(request.height);
    const referendum = await queries.referendum(request.id, height);
    if (referendum.status !== 'voting') return referendum;
    return { ...referendum, validator_votes: await queries.validatorVotes(request.id, height) };
  });
  register(app, listReferendumVotes, async ({ id, ...request }) => {
    const tip = await queries.tip();
    const { submit_height } = await queries.referendum(id, tip);
    const { cursor = { height: tip + 1n, index: 0 }, limit } = cursorRangeOf({ ...request, page: 1 });
    const { items, ...next } = cutPage(await queries.referendumVotes(id, cursor, limit), request.per_page);
    const votes = items.map(({ index: _, ...vote }) => vote);
    const { pruned_below = 0n } = await queries.prunedBelow();
    return { votes, ...next, ...(pruned_below > submit_height && { pruned_below }) };
  });
  register(app, listReferenda, async (request) => {
    const height = await queries.resolve(request.height);
    const list = await queries.referenda(height, request.status, rangeOf(request));
    return { ...pageOf('referenda', request, list), ...(!list.isComplete && (await queries.prunedBelow())) };
  });
}
