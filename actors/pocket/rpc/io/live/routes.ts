import type { IncomingMessage } from 'node:http';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { DIAGNOSTIC_EVENTS, subscribeEvents } from '#api/routes/events.ts';
import { EXTENSION_HEADER, type ParsedRequestOf } from '#api/routes/route.ts';
import { checkTypeFilter } from '#chain/transactions/message-codecs.ts';
import { CodedError } from '#runtime/errors.ts';
import type { RpcConfig } from '../../config.ts';
import { Limiter } from '../../core/limiter.ts';
import { checkDiagnosticAccess, checkOrigin } from '../../core/live/origin-check.ts';
import { hasChainEvents, type Subscription } from '../../core/live/subscription.ts';
import type { ApiContext } from '../context.ts';
import type { Queries } from '../queries/queries.ts';
import { registerRaw } from '../register.ts';
import { createEventStreamConnection, createWebSocketConnection } from './connections.ts';
import { lastEventHeight, startEventStream } from './event-stream.ts';
import type { Hub } from './hub.ts';
import type { Connection } from './subscriber.ts';
import { Upgrades } from './upgrades.ts';

type Query = ParsedRequestOf<typeof subscribeEvents>;

/** The subscription route. */
export function registerSubscribeRoute(app: FastifyInstance, context: ApiContext, hub: Hub): void {
  const { config, queries, extensionToken } = context;
  const upgrades = new Upgrades(app);
  const gate = new Limiter(config.max_subscribers, 'rpc.max_subscribers');
  app.addHook('preClose', async () => hub.close());
  const subscribe = async (query: Query, reply: FastifyReply): Promise<void> => {
    const { raw } = reply.request;
    const subscription = admit(raw, query, config);
    // Other clients must not lock out an extension, whose own client limits its connections.
    const isExtension = extensionToken !== undefined && raw.headers[EXTENSION_HEADER] === extensionToken;
    if (!isExtension) reply.raw.once('close', gate.acquire());
    // Diagnostic events do not need the database.
    const needsChain = hasChainEvents(subscription);
    const next = needsChain ? await firstHeight(raw, query, await hub.knownTip(), queries) : 0n;
    const hasPosition = query.from !== undefined || lastEventHeight(raw) !== null;
    const connection = await openConnection(reply, upgrades, needsChain && !hasPosition ? next - 1n : null);
    await hub.subscribe(subscription, connection, next);
  };
  // A HEAD request would never finish.
  registerRaw(app, subscribeEvents, subscribe, { exposeHeadRoute: false, config: { isStreaming: true } });
}

/** Checks access and returns the requested subscription. @throws ORIGIN_FORBIDDEN, INVALID_REQUEST */
function admit(
  { headers }: IncomingMessage,
  query: Query,
  { cors_origins, page, diagnostics }: RpcConfig,
): Subscription {
  checkOrigin(headers, cors_origins);
  const { events, from: _, ...filter } = query;
  checkTypeFilter(filter.type);
  if (DIAGNOSTIC_EVENTS.some((event) => events.includes(event))) {
    const key = page ? 'rpc.diagnostics' : 'rpc.page';
    if (!page || !diagnostics)
      throw new CodedError('INVALID_REQUEST', `events: ${DIAGNOSTIC_EVENTS.join(' and ')} are disabled (${key})`);
    checkDiagnosticAccess(headers, cors_origins);
  }
  return { events: new Set(events), filter };
}

/** The first height to send. It may be in the future. @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
async function firstHeight(raw: IncomingMessage, query: Query, tip: bigint, queries: Queries): Promise<bigint> {
  const last = lastEventHeight(raw);
  // A reconnecting EventSource repeats its original query, so the header takes precedence.
  const from = last === null ? (query.from ?? tip + 1n) : last + 1n;
  if (from <= tip) await queries.committed(from);
  return from;
}

async function openConnection(
  reply: FastifyReply,
  upgrades: Upgrades,
  resumeAfter: bigint | null,
): Promise<Connection> {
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
