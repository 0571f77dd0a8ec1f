import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import { paginate } from '../../core/paging.ts';
import { addressHeightRequest, heightPageRequest } from '../../core/requests.ts';
import { actorResponse, actorsResponse, errorResponse } from '../../core/responses.ts';
import type { Queries } from '../queries.ts';

const FAILURES = { 400: errorResponse, 404: errorResponse, 410: errorResponse, 503: errorResponse, 504: errorResponse };

/** The types of staked actors, named as in the routes of V1. */
const KINDS = [
  { type: 'application', one: 'app', many: 'apps' },
  { type: 'servicer', one: 'servicer', many: 'servicers' },
  { type: 'fisherman', one: 'fisherman', many: 'fishermen' },
  { type: 'validator', one: 'validator', many: 'validators' },
  { type: 'gateway', one: 'gateway', many: 'gateways' },
] as const;

/** Routes that read the staked actors. */
export function registerActorRoutes(app: FastifyInstance, queries: Queries): void {
  for (const { type, one, many } of KINDS) {
    app.post<{ Body: z.infer<typeof heightPageRequest> }>(
      `/v1/query/${many}`,
      {
        schema: {
          tags: ['query'],
          summary: `List actors of type ${type} at a height, in any status.`,
          body: heightPageRequest,
          response: { 200: actorsResponse(many), ...FAILURES },
        },
      },
      async ({ body }) => {
        const height = await queries.resolve(body.height);
        const total = await queries.actorCount(type, height);
        const { offset, total_pages } = paginate(body.page, body.per_page, total);
        const actors = await queries.actors(type, height, { offset, limit: body.per_page, sort: body.sort });
        return { [many]: actors, [`total_${many}`]: total, page: body.page, total_pages };
      },
    );
    app.post<{ Body: z.infer<typeof addressHeightRequest> }>(
      `/v1/query/${one}`,
      {
        schema: {
          tags: ['query'],
          summary: `Get an actor of type ${type} at a height.`,
          body: addressHeightRequest,
          response: { 200: actorResponse, ...FAILURES },
        },
      },
      ({ body }) => queries.actor(type, body.address, body.height),
    );
  }
}
