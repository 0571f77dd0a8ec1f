import type { Socket } from 'node:net';
import cors from '@fastify/cors';
import swagger from '@fastify/swagger';
import Fastify, { type FastifyError, type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import type { Logger } from 'pino';
import * as z from 'zod';
import type { Clock } from '../../../../runtime/clock.ts';
import { CodedError, INTERNAL_ERROR, toErrorRecord } from '../../../../runtime/errors.ts';
import { httpUrl, listenError, publishedPort, writeAddressFile } from '../../../../runtime/listen.ts';
import type { RpcConfig } from '../config.ts';
import { Gate } from '../core/gate.ts';
import { toJson } from '../core/json.ts';
import { RPC_ERRORS, statusOf } from '../errors.ts';
import type { RpcMetrics } from '../metrics.ts';
import { isEventSource, sendRetryLater } from './live/event-stream.ts';
import { isWebSocketRequest } from './live/upgrades.ts';

/** Largest body of any route but the batch. A transaction of the largest size fits as hex. */
const SMALL_BODY_BYTES = 64 * 1024;
/** Largest size of all headers together. */
const HEADER_BYTES = 8 * 1024;
/** Requests per connection. Closing it lets a load balancer rebalance. */
const REQUESTS_PER_SOCKET = 10_000;
/** Longest error text sent to a client. */
const MESSAGE_LENGTH = 500;
/** The Retry-After header, in seconds. */
const RETRY_AFTER_S = '1';
const JSON_TYPE = 'application/json; charset=utf-8';

export interface ServerParts {
  readonly config: RpcConfig;
  /** Version of this software. */
  readonly version: string;
  readonly log: Logger;
  readonly clock: Clock;
  readonly metrics: RpcMetrics;
}

/** The HTTP server: limits, errors and the OpenAPI document; routes are added to it. */
export async function createServer(parts: ServerParts): Promise<FastifyInstance> {
  const { config } = parts;
  const app = Fastify({
    logger: false,
    bodyLimit: SMALL_BODY_BYTES,
    connectionTimeout: config.idle_timeout_ms,
    keepAliveTimeout: config.keep_alive_timeout_ms,
    requestTimeout: config.request_timeout_ms,
    maxRequestsPerSocket: REQUESTS_PER_SOCKET,
    forceCloseConnections: 'idle',
    // Answered by the hook below, in our own error shape.
    return503OnClosing: false,
    // `wget --spider` and uptime monitors ask by HEAD.
    exposeHeadRoutes: true,
    http: {
      maxHeaderSize: HEADER_BYTES,
      headersTimeout: Math.min(config.headers_timeout_ms, config.request_timeout_ms),
      connectionsCheckingInterval: 1_000,
      // Other upgrade offers are ignored (RFC 9110, 7.8). Spread, because the types of Node 20 lack the option.
      ...{ shouldUpgradeCallback: isWebSocketRequest },
    },
    clientErrorHandler: answerNonHttp,
    frameworkErrors: (error, _request, reply) => sendError(parts, reply, error),
  });
  app.server.maxConnections = config.max_connections;
  app.server.on('drop', () => parts.metrics.connections.inc());
  app.removeContentTypeParser('text/plain');
  app.setValidatorCompiler(({ schema }) => validator(schema as z.ZodType));
  app.setSerializerCompiler(() => toJson);
  app.setReplySerializer(toJson);
  app.setErrorHandler((error, _request, reply) => sendError(parts, reply, error));
  app.setNotFoundHandler((request, reply) =>
    sendError(
      parts,
      reply,
      new CodedError('ROUTE_NOT_FOUND', `no route ${request.method} ${request.url}: see /v1/openapi.json`),
    ),
  );
  countRequests(app, parts);
  const { cors_origins: origins } = config;
  if (origins.length > 0) await app.register(cors, { origin: origins.includes('*') ? '*' : origins });
  // After CORS: a page of another origin can only read a refusal that has those headers.
  admitRequests(app, parts);
  await describe(app, parts.version);
  return app;
}

/** Binds, and publishes the address. @throws PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
export async function listen(app: FastifyInstance, { config, log }: ServerParts): Promise<void> {
  const { host, address_file } = config;
  try {
    await listenOn(app, config, config.port === 0 ? publishedPort(address_file) : config.port);
  } catch (error) {
    throw listenError(error, { host, port: config.port, section: 'rpc' });
  }
  const address = app.server.address();
  const port = typeof address === 'object' && address !== null ? address.port : config.port;
  const url = httpUrl(host, port);
  if (address_file !== '') writeAddressFile(address_file, url);
  log.info({ url }, 'HTTP API listening');
}

/** A free port that was taken meanwhile is replaced by another free one; a configured port is not. */
async function listenOn(app: FastifyInstance, config: RpcConfig, port: number): Promise<void> {
  const place = { host: config.host, backlog: config.max_connections };
  try {
    await app.listen({ ...place, port });
  } catch (error) {
    if (config.port !== 0 || port === 0) throw error;
    await app.listen({ ...place, port: 0 });
  }
}

/** Drains in-flight requests, then closes the remaining connections. */
export async function close(app: FastifyInstance, { clock, config }: ServerParts): Promise<void> {
  const cancel = clock.after(config.drain_timeout_ms, () => app.server.closeAllConnections());
  await app.close();
  cancel();
}

/** Methods whose requests have no body. */
const BODILESS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);

declare module 'fastify' {
  interface FastifyContextConfig {
    /** A streaming route. It has its own limits and does not count as a request in flight. */
    readonly isLasting?: boolean;
  }
}

function countRequests(app: FastifyInstance, { metrics }: ServerParts): void {
  app.addHook('onRequest', async (request, reply) => {
    const route = request.routeOptions.url ?? 'unknown';
    // `close` comes for answered and for aborted requests alike.
    reply.raw.once('close', () => metrics.requests.inc({ route, status: String(reply.raw.statusCode) }));
    if (request.routeOptions.config.isLasting) return;
    const done = metrics.duration.startTimer({ route });
    metrics.inWork.inc();
    reply.raw.once('close', () => {
      metrics.inWork.dec();
      done();
    });
  });
}

/** Refuses requests beyond the limits before their body is read. */
function admitRequests(app: FastifyInstance, { config }: ServerParts): void {
  const requests = new Gate(config.max_concurrent_requests, 'rpc.max_concurrent_requests');
  const bodies = new Gate(config.max_buffered_bytes, 'rpc.max_buffered_bytes');
  let stopping = false;
  app.addHook('preClose', async () => {
    stopping = true;
  });
  // A connection kept alive would hold up the stop until the drain time is over.
  app.addHook('onSend', async (_request, reply) => {
    if (stopping) reply.header('connection', 'close');
  });
  app.addHook('onRequest', async (request, reply) => {
    if (stopping) throw new CodedError('RPC_STOPPING', RPC_ERRORS.RPC_STOPPING);
    if (request.routeOptions.config.isLasting) return;
    reply.raw.once('close', requests.enter());
    if (!BODILESS.has(request.method)) reply.raw.once('close', bodies.enter(bodyCost(request)));
  });
}

/** Bytes that the body may take: what the client declares, else the most that the route accepts. */
function bodyCost(request: FastifyRequest): number {
  const limit = request.routeOptions.bodyLimit ?? SMALL_BODY_BYTES;
  const declared = Number(request.headers['content-length'] ?? limit);
  return Number.isFinite(declared) ? Math.min(declared, limit) : limit;
}

function validator(schema: z.ZodType) {
  return (value: unknown) => {
    const parsed = schema.safeParse(value ?? {});
    if (parsed.success) return { value: parsed.data };
    const issue = parsed.error.issues[0];
    const field = issue !== undefined && issue.path.length > 0 ? `${issue.path.join('.')}: ` : '';
    const text = `${field}${issue?.message ?? 'wrong shape'}`;
    const code = issue?.message.startsWith('must be hex') ? 'HEX_INVALID' : 'INVALID_REQUEST';
    return { error: new CodedError(code, text) };
  };
}

/** Maps Fastify's client errors to API codes. */
const FASTIFY_CODES: Readonly<Record<string, keyof typeof RPC_ERRORS>> = {
  FST_ERR_CTP_INVALID_MEDIA_TYPE: 'UNSUPPORTED_MEDIA_TYPE',
  FST_ERR_CTP_BODY_TOO_LARGE: 'BODY_TOO_LARGE',
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: 'BAD_HTTP',
  FST_ERR_CTP_EMPTY_JSON_BODY: 'BODY_NOT_JSON',
  FST_ERR_CTP_INVALID_JSON_BODY: 'BODY_NOT_JSON',
  FST_ERR_BAD_URL: 'BAD_HTTP',
  FST_ERR_MAX_PARAM_LENGTH: 'BAD_HTTP',
  FST_ERR_ASYNC_CONSTRAINT: 'BAD_HTTP',
};

/** Maps transient error codes of other actors to API codes. */
const PASSING_CODES: Readonly<Record<string, keyof typeof RPC_ERRORS>> = {
  INTAKE_FULL: 'BACKPRESSURE',
  JOURNAL_FULL: 'BACKPRESSURE',
  DATABASE_UNREACHABLE: 'DATABASE_UNAVAILABLE',
};

function sendError(parts: ServerParts, reply: FastifyReply, error: unknown): FastifyReply {
  const { code, message } = clientError(error);
  const status = statusOf(code);
  parts.metrics.refused.inc({ code });
  if (status === 500) parts.log.error({ err: error, route: reply.request.routeOptions.url }, 'request failed');
  const isTransient = status === 503 || status === 504;
  if (isTransient) reply.header('retry-after', RETRY_AFTER_S);
  if (isTransient && reply.request.routeOptions.config.isLasting && isEventSource(reply.request.raw)) {
    return sendRetryLater(reply, { code, message });
  }
  if (!reply.request.raw.complete) {
    // Closing a connection while the client is still writing resets it, and the response is lost.
    if (isWorthDraining(reply.request, parts.config)) reply.removeHeader('connection');
    else reply.header('connection', 'close');
  }
  return reply
    .code(status)
    .type(JSON_TYPE)
    .serializer(toJson)
    .send({ code, message: message.slice(0, MESSAGE_LENGTH) });
}

/** True if what is left of a refused body is of a known size that costs little to read and throw away. */
function isWorthDraining({ headers }: FastifyRequest, { max_buffered_bytes }: RpcConfig): boolean {
  const declared = Number(headers['content-length']);
  return declared <= max_buffered_bytes;
}

/** The part of an error that a client may see. Details of internal errors go only to the log. */
function clientError(error: unknown): { code: string; message: string } {
  const record = toErrorRecord(error);
  if (Object.hasOwn(RPC_ERRORS, record.code) && record.code !== INTERNAL_ERROR) return record;
  const passing = PASSING_CODES[record.code];
  if (passing !== undefined) return { code: passing, message: RPC_ERRORS[passing] };
  const mapped = FASTIFY_CODES[record.code];
  // Fastify's message is more specific than ours only for a bad URL.
  if (mapped !== undefined)
    return { code: mapped, message: mapped === 'BAD_HTTP' ? record.message : RPC_ERRORS[mapped] };
  // The JSON parser refuses `__proto__` keys with a plain error of status 400.
  if ((error as FastifyError).statusCode === 400) return { code: 'BODY_NOT_JSON', message: RPC_ERRORS.BODY_NOT_JSON };
  return { code: INTERNAL_ERROR, message: RPC_ERRORS.INTERNAL_ERROR };
}

/** Malformed HTTP never reaches a route, so the response is written directly to the socket. */
function answerNonHttp(error: Error & { code?: string }, socket: Socket): void {
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy();
    return;
  }
  const [status, code] =
    error.code === 'ERR_HTTP_REQUEST_TIMEOUT'
      ? (['408 Request Timeout', 'REQUEST_TIMEOUT'] as const)
      : error.code === 'HPE_HEADER_OVERFLOW'
        ? (['431 Request Header Fields Too Large', 'BAD_HTTP'] as const)
        : (['400 Bad Request', 'BAD_HTTP'] as const);
  const body = toJson({ code, message: RPC_ERRORS[code] });
  socket.end(
    `HTTP/1.1 ${status}\r\ncontent-type: ${JSON_TYPE}\r\ncontent-length: ${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
    () => socket.destroySoon(),
  );
}

/** The OpenAPI document, made from the schemas that check the requests. */
async function describe(app: FastifyInstance, version: string): Promise<void> {
  await app.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: {
        title: 'Potoroo node API',
        version,
        description: 'Pocket Network V1 routes and shapes. Every error is {code, message}; the codes are in errors.md.',
      },
    },
    transform: ({ schema, url }) => ({ schema: jsonSchemas(schema ?? {}), url }),
  });
  app.get('/v1/openapi.json', { schema: { hide: true } }, (_request, reply) => reply.send(app.swagger()));
}

function jsonSchemas(schema: object): Record<string, unknown> {
  const out: Record<string, unknown> = { ...schema };
  for (const part of ['body', 'querystring'] as const) {
    if (out[part] instanceof z.ZodType) out[part] = jsonSchema(out[part], 'input');
  }
  const answers = Object.entries((out.response ?? {}) as Record<string, unknown>);
  if (answers.length > 0) {
    out.response = Object.fromEntries(answers.map(([status, answer]) => [status, answerSchema(answer)]));
  }
  return out;
}

/** Converts a response schema. Responses other than JSON list their schemas by content type. */
function answerSchema(answer: unknown): unknown {
  if (answer instanceof z.ZodType) return schemaOf(answer);
  const { content = {}, ...rest } = answer as { content?: Record<string, { schema: unknown }> };
  const parts = Object.entries(content).map(([type, { schema }]) => [type, { schema: schemaOf(schema) }]);
  return { ...rest, content: Object.fromEntries(parts) };
}

function schemaOf(schema: unknown): unknown {
  return schema instanceof z.ZodType ? jsonSchema(schema, 'output') : schema;
}

function jsonSchema(schema: z.ZodType, io: 'input' | 'output'): unknown {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io, unrepresentable: 'any' });
  return rest;
}
