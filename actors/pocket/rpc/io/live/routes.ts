import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type * as z from 'zod';
import { CodedError } from '../../../../../runtime/errors.ts';
import type { RpcConfig } from '../../config.ts';
import { Limiter } from '../../core/limiter.ts';
import { DIAGNOSTIC_EVENTS, liveEvent } from '../../core/live/events.ts';
import { checkHost, checkOrigin } from '../../core/live/origin-check.ts';
import { subscribeQuery } from '../../core/live/request.ts';
import { hasChainEvents, type Subscription } from '../../core/live/subscription.ts';
import { errorResponse } from '../../core/responses.ts';
import type { Queries } from '../queries.ts';
import { createEventStreamConnection, createWebSocketConnection } from './connections.ts';
import { lastEventHeight, startEventStream } from './event-stream.ts';
import type { Hub } from './hub.ts';
import type { Connection } from './subscriber.ts';
import { SUBSCRIBE_PATH, Upgrades } from './upgrades.ts';

type Query = z.infer<typeof subscribeQuery>;

const ANSWER = {
  description:
    'Server-sent events whose data is one of these objects. A WebSocket receives each object as one text message.',
  content: { 'text/event-stream': { schema: liveEvent } },
};
const FAILURES = { 400: errorResponse, 403: errorResponse, 404: errorResponse, 410: errorResponse, 503: errorResponse };

/** The subscription route. */
export function registerSubscribeRoute(app: FastifyInstance, config: RpcConfig, hub: Hub, queries: Queries): void {
  const upgrades = new Upgrades(app);
  const gate = new Limiter(config.max_subscribers, 'rpc.max_subscribers');
  app.addHook('preClose', async () => hub.close());
  app.get<{ Querystring: Query }>(
    SUBSCRIBE_PATH,
    {
      // A HEAD request would never finish.
      exposeHeadRoute: false,
      config: { isLasting: true },
      schema: {
        tags: ['node'],
        summary: 'Subscribe to events over WebSocket or server-sent events. Extension of V1.',
        querystring: subscribeQuery,
        response: { 200: ANSWER, ...FAILURES },
      },
    },
    async (request, reply) => {
      const wish = admitted(request, config);
      reply.raw.once('close', gate.acquire());
      // Diagnostic events do not need the database.
      const next = hasChainEvents(wish) ? await beginning(request, await hub.knownTip(), queries) : 0n;
      const hasPosition = request.query.from !== undefined || lastEventHeight(request.raw) !== null;
      const outlet = await openOutlet(reply, upgrades, hasChainEvents(wish) && !hasPosition ? next - 1n : null);
      await hub.subscribe(wish, outlet, next);
    },
  );
}

/** Checks access and returns the requested subscription. @throws ORIGIN_FORBIDDEN, INVALID_REQUEST */
function admitted(
  { headers, query }: FastifyRequest<{ Querystring: Query }>,
  { cors_origins, page }: RpcConfig,
): Subscription {
  const visitor = { host: headers.host, origin: headers.origin };
  checkOrigin(visitor, cors_origins);
  const { events, from: _, ...filter } = query;
  if (DIAGNOSTIC_EVENTS.some((event) => events.includes(event))) {
    if (!page)
      throw new CodedError('INVALID_REQUEST', `events: ${DIAGNOSTIC_EVENTS.join(' and ')} are disabled (rpc.page)`);
    checkHost(visitor, cors_origins);
  }
  return { events: new Set(events), filter };
}

/** The first height to send. It may be in the future. @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
async function beginning(
  { raw, query }: FastifyRequest<{ Querystring: Query }>,
  tip: bigint,
  queries: Queries,
): Promise<bigint> {
  const last = lastEventHeight(raw);
  // A reconnecting EventSource repeats its original query, so the header takes precedence.
  const from = last === null ? (query.from ?? tip + 1n) : last + 1n;
  if (from <= tip) await queries.committed(from);
  return from;
}

async function openOutlet(reply: FastifyReply, upgrades: Upgrades, resumeAfter: bigint | null): Promise<Connection> {
  const { raw } = reply.request;
  const { socket } = raw;
  reply.hijack();
  // An idle subscription is normal. Heartbeats detect dead clients.
  socket.setTimeout(0);
  if (upgrades.wants(raw)) {
    reply.raw.statusCode = 101;
    return createWebSocketConnection(await upgrades.accept(raw), socket);
  }
  startEventStream(reply, resumeAfter);
  return createEventStreamConnection(reply.raw, socket);
}
