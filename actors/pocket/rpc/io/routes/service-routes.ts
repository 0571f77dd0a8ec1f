import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { fromHex, toHex } from '../../../chain/encoding/hex.ts';
import { serviceSchema } from '../../../chain/state/record-schema.ts';
import type { PersistenceProtocol } from '../../../persistence/protocol.ts';
import { paginate } from '../../core/paging.ts';
import {
  fishermanSessionsRequest,
  reportCardsRequest,
  reportsRequest,
  serviceRequest,
  servicesRequest,
} from '../../core/requests.ts';
import { errorResponse } from '../../core/responses.ts';
import {
  fishermanSessionsResponse,
  reportCardsResponse,
  reportsResponse,
  servicesResponse,
} from '../../core/service-responses.ts';
import type { Listed } from '../list-rows.ts';
import type { Queries } from '../queries.ts';

const FAILURES = { 400: errorResponse, 404: errorResponse, 410: errorResponse, 503: errorResponse, 504: errorResponse };

/** The schema of a POST route. */
export function about(tag: string, summary: string, body: z.ZodType, response: z.ZodType) {
  return { schema: { tags: [tag], summary, body, response: { 200: response, ...FAILURES } } };
}

/** Routes for services, fishermen's sessions, reports and report cards. */
export function registerServiceRoutes(
  app: FastifyInstance,
  queries: Queries,
  persistence: Peer<PersistenceProtocol>,
): void {
  app.post<{ Body: z.infer<typeof serviceRequest> }>(
    '/v1/query/service',
    about('query', 'Get a service with its prices and difficulty.', serviceRequest, serviceSchema),
    async ({ body }) => queries.service(body.id, await queries.resolve(body.height)),
  );
  app.post<{ Body: z.infer<typeof servicesRequest> }>(
    '/v1/query/services',
    about(
      'query',
      'List the services that have an owner or were paid for recently.',
      servicesRequest,
      servicesResponse,
    ),
    async ({ body }) =>
      pageOf('services', body, await queries.services(await queries.resolve(body.height), rangeOf(body))),
  );
  app.post<{ Body: z.infer<typeof reportsRequest> }>(
    '/v1/query/reports',
    about('query', "List the fishermen's unsettled reports.", reportsRequest, reportsResponse),
    async ({ body }) =>
      pageOf('reports', body, await queries.reports(await queries.resolve(body.height), body, rangeOf(body))),
  );
  app.post<{ Body: z.infer<typeof reportCardsRequest> }>(
    '/v1/query/report_cards',
    about('query', "List the servicers' report cards.", reportCardsRequest, reportCardsResponse),
    async ({ body }) =>
      pageOf('report_cards', body, await queries.reportCards(await queries.resolve(body.height), body, rangeOf(body))),
  );
  app.post<{ Body: z.infer<typeof fishermanSessionsRequest> }>(
    '/v1/client/get_fisherman_sessions',
    about(
      'client',
      'List the sessions that a fisherman samples. Defaults to those of the next block.',
      fishermanSessionsRequest,
      fishermanSessionsResponse,
    ),
    async ({ body }) => {
      const request = { fisherman: fromHex(body.address), height: body.session_height, ...rangeOf(body) };
      const { height, blocks, total, sessions } = await persistence.ask('fishermanSessions', request);
      const items = sessions.map(({ application, service }) => ({ application: toHex(application), service }));
      return { session_height: height, num_session_blocks: blocks, ...pageOf('sessions', body, { items, total }) };
    },
  );
}

interface PageRequest {
  readonly page: number;
  readonly per_page: number;
}

/** No list is longer than this, and a larger offset would not be a valid SQL integer. */
const MAX_OFFSET = 2 ** 31 - 1;

export function rangeOf({ page, per_page }: PageRequest): { offset: number; limit: number } {
  return { offset: Math.min((page - 1) * per_page, MAX_OFFSET), limit: per_page };
}

/** @throws PAGE_NOT_FOUND */
export function pageOf(name: string, { page, per_page }: PageRequest, { items, total }: Listed<object>): object {
  return { [name]: items, [`total_${name}`]: total, page, total_pages: paginate(page, per_page, total).total_pages };
}
