import type { FastifyInstance } from 'fastify';
import { getReferendum, listReferenda, listReferendumVotes } from '#api/routes/governance/referenda.ts';
import { listDelegations } from '#api/routes/holders/delegations.ts';
import { cursorRangeOf, cutPage, keyRangeOf } from '../../core/cursor.ts';
import { pageOf } from '../../core/paging.ts';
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
    const range = cursorRangeOf({ ...request, page: 1 });
    const { votes: found, pruned_below = 0n } = await queries.referendumVotes(id, tip, range.limit, range.cursor);
    const { items: votes, ...next } = cutPage(found, range);
    return { votes, ...next, ...(pruned_below > submit_height && { pruned_below }) };
  });
  register(app, listReferenda, async (request) => {
    const height = await queries.resolve(request.height);
    const { pruned_below, ...list } = await queries.referenda(height, request.status, keyRangeOf(request));
    return { ...pageOf('referenda', request, list), ...(pruned_below !== undefined && { pruned_below }) };
  });
}
