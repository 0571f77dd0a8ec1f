import type { ServerResponse } from 'node:http';
import type { FastifyInstance, FastifyReply, RouteShorthandOptions } from 'fastify';
import { CodedError } from '../../../../runtime/errors.ts';
import { errorResponse } from '../../api/routes/fields.ts';
import type { ParsedRequestOf, Route } from '../../api/routes/route.ts';
import { type Reply, toJson } from '../core/json.ts';
import { repeatIfPruned } from '../core/repeat-if-pruned.ts';
import { JSON_TYPE } from './error-responses.ts';

const QUERY_ERRORS = [400, 404, 410, 503, 504];

/** The part of Fastify's reply that the fast path has too. */
export interface JsonReply {
  readonly raw: ServerResponse;
  headers(values: Record<string, string>): unknown;
}

type Handler<R extends Route, Result, Outgoing = JsonReply> = (
  request: ParsedRequestOf<R>,
  reply: Outgoing,
) => Result | Promise<Result>;

export interface JsonRoute {
  readonly route: Route;
  readonly handler: (request: unknown, reply: JsonReply) => string | Promise<string>;
  readonly fromMemory: ((request: unknown) => string | null) | undefined;
}

interface JsonOptions<R extends Route> extends RouteShorthandOptions {
  /** Gives the handler's JSON without waiting, or null. The text must be short, because no limit counts it. */
  readonly fromMemory?: (request: ParsedRequestOf<R>) => string | null;
}

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Set if the route can be served without Fastify. */
    readonly fastPath?: JsonRoute;
  }
}

/**
 * Serves a route of the table. The compiler compares the handler's result with the response schema.
 * @param handler is called once more if it throws HEIGHT_PRUNED
 */
export function register<R extends Route>(
  app: FastifyInstance,
  route: R,
  handler: Handler<R, Reply<R>>,
  options?: JsonOptions<R>,
): void {
  registerJson(
    app,
    route,
    async (request, reply) => toJson(await repeatIfPruned(() => handler(request, reply))),
    options,
  );
}

/** Serves a route whose handler returns JSON text. */
export function registerJson<R extends Route>(
  app: FastifyInstance,
  route: R,
  handler: Handler<R, string>,
  { fromMemory, ...options }: JsonOptions<R> = {},
): void {
  // The fast path would skip a hook, such as a guard.
  const isPlain = Object.keys(options).every((name) => name === 'bodyLimit');
  const fastPath = { route, handler, fromMemory } as JsonRoute;
  const all = isPlain ? { ...options, config: { fastPath } } : options;
  registerRaw(app, route, (request, reply) => handler(request, reply.type(JSON_TYPE)), all);
}

/** Serves a route whose handler needs Fastify's reply: for a status, a file or a stream. */
export function registerRaw<R extends Route>(
  app: FastifyInstance,
  route: R,
  handler: Handler<R, unknown, FastifyReply>,
  options?: RouteShorthandOptions,
): void {
  const { method, path, tag = path.split('/')[2]!, summary, request, binaryRequest, errors = QUERY_ERRORS } = route;
  const part = method === 'POST' ? 'body' : path.includes(':') ? 'params' : 'query';
  const failures = Object.fromEntries(errors.map((status) => [status, errorResponse]));
  const fields = Object.keys((request as { shape?: object } | undefined)?.shape ?? {});
  app.route({
    ...options,
    method,
    url: path,
    schema: {
      operationId: route.operationId,
      tags: [tag],
      summary,
      ...(request && { [part === 'query' ? 'querystring' : part]: request }),
      ...(binaryRequest && { binaryRequest }),
      response: { 200: successOf(route), ...failures, ...route.errorResponses },
    },
    handler: (incoming, reply) => {
      if (part !== 'query' || !request) refuseIgnoredQuery(incoming.query as object, fields);
      return handler(incoming[part] as ParsedRequestOf<R>, reply);
    },
  });
}

/** Other parameters are let through, because they may be meant for a proxy. @throws INVALID_REQUEST */
function refuseIgnoredQuery(query: object, fields: readonly string[]): void {
  const name = Object.keys(query).find((key) => key === 'height' || fields.includes(key));
  if (name === undefined) return;
  const fix = fields.includes(name) ? 'send it in the JSON body, not in the URL' : 'this route takes none';
  throw new CodedError('INVALID_REQUEST', `${name}: ${fix}`);
}

function successOf({ response, contentType }: Route): object {
  if (contentType === undefined) return response;
  return {
    description: (response as { description?: string }).description,
    content: { [contentType]: { schema: response } },
  };
}
