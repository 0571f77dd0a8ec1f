import type { FastifyInstance, FastifyReply, RouteShorthandOptions } from 'fastify';
import { CodedError } from '../../../../runtime/errors.ts';
import { errorResponse } from '../../api/routes/fields.ts';
import type { ParsedRequestOf, Route } from '../../api/routes/route.ts';
import type { Reply } from '../core/json.ts';

const QUERY_ERRORS = [400, 404, 410, 503, 504];

type Handler<R extends Route, Result> = (request: ParsedRequestOf<R>, reply: FastifyReply) => Result | Promise<Result>;

/** Serves a route of the table. The compiler compares the handler's result with the response schema. */
export function register<R extends Route>(
  app: FastifyInstance,
  route: R,
  handler: Handler<R, Reply<R>>,
  options?: RouteShorthandOptions,
): void {
  registerRaw(app, route, handler, options);
}

/** Serves a route whose handler encodes the response itself: prepared JSON, a file or a stream. */
export function registerRaw<R extends Route>(
  app: FastifyInstance,
  route: R,
  handler: Handler<R, unknown>,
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
