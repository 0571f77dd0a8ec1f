import type { FastifyInstance } from 'fastify';
import { ACTOR_ROUTES, getEpoch, listSupportedChains } from '#api/routes/actors.ts';
import { keyRangeOf } from '../../core/cursor.ts';
import { pageOf, paginate } from '../../core/paging.ts';
import type { Queries } from '../queries/queries.ts';
import { register } from '../register.ts';

/** Routes that read the staked actors and the epoch. */
export function registerActorRoutes(app: FastifyInstance, queries: Queries): void {
  for (const [type, { field, list, get }] of Object.entries(ACTOR_ROUTES)) {
    register(app, list, async (request) => {
      const height = await queries.resolve(request.height);
      const total = await queries.actorCount(type, height);
      // A page past the end is refused before it is read.
      paginate(request, total);
      const { items, ...next } = await queries.actors(type, height, request.sort, keyRangeOf(request));
      return pageOf(field, request, { items: await queries.withValidatorFields(items, height), total, ...next });
    });
    register(app, get, async (request) => {
      const height = await queries.resolve(request.height);
      const [actor] = await queries.withValidatorFields([await queries.actor(type, request.address, height)], height);
      return actor!;
    });
  }
  register(app, getEpoch, async (request) => {
    const height = await queries.resolve(request.height);
    return { ...(await queries.epoch(height)), height };
  });
  register(app, listSupportedChains, async ({ height }) => ({
    supported_chains: await queries.supportedChains(height),
  }));
}
