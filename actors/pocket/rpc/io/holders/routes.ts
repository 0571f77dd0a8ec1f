import type { FastifyInstance } from 'fastify';
import { getReferendum, listReferenda, listReferendumVotes } from '#api/routes/governance/referenda.ts';
import { listDelegations } from '#api/routes/holders/delegations.ts';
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
    const { cursor, limit } = cursorRangeOf({ ...request, page: 1 });
    const { votes: found, pruned_below = 0n } = await queries.referendumVotes(id, tip, limit, cursor);
    const { items, ...next } = cutPage(found, request.per_page);
    const votes = items.map(({ index: _, ...vote }) => vote);
    return { votes, ...next, ...(pruned_below > submit_height && { pruned_below }) };
  });
  register(app, listReferenda, async (request) => {
    const height = await queries.resolve(request.height);
    const { items, total, ...pruned } = await queries.referenda(height, request.status, rangeOf(request));
    return { ...pageOf('referenda', request, { items, total }), ...pruned };
  });
}
