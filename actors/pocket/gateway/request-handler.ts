import type { IncomingMessage } from 'node:http';
import type { Logger } from 'pino';
import type { Clock } from '../../../runtime/clock.ts';
import type { Exchange, Handler, ServerReply } from '../../../runtime/http/server.ts';
import type { Admission } from './admission.ts';
import { type ClientHead, readClientHead } from './core/client-request.ts';
import { corsHeaders, isOriginAllowed, isPreflight } from './core/cors.ts';
import { toErrorResponse } from './core/error-response.ts';
import { formatRpcResponse, type ParsedRequest, parseRequest, parseRpcBody, type RpcBody } from './core/json-rpc.ts';
import { rebaseLinks } from './core/links.ts';
import type { Settings } from './core/settings.ts';
import { gatewayError } from './errors.ts';
import type { GatewayMetrics } from './metrics.ts';
import type { Relayer, RelayResult } from './relayer.ts';

/** A request that is rejected by its head alone gets its ids back only up to this size, because parsing costs CPU time. */
const MAX_UNADMITTED_BYTES = 2 ** 20;
const JSON_TYPE = ['content-type', 'application/json; charset=utf-8'];
const ERROR_HEADERS: Readonly<Record<number, readonly string[]>> = {
  401: ['www-authenticate', 'Bearer'],
  415: ['accept-encoding', 'gzip, deflate, br'],
  429: ['retry-after', '1'],
  503: ['retry-after', '1'],
};
const EMPTY_BATCH_ERROR = formatRpcResponse('null', { error: { code: -32_600, message: 'The batch is empty.' } });

export interface RequestHandlerOptions {
  readonly settings: Settings;
  readonly admission: Admission;
  readonly relayer: Pick<Relayer, 'relay'>;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Handles client requests. To a client, the gateway looks like the service itself. */
export class RequestHandler implements Handler {
  readonly #parts: RequestHandlerOptions;

  constructor(parts: RequestHandlerOptions) {
    this.#parts = parts;
  }

  async answer(incoming: IncomingMessage, body: Uint8Array, exchange: Exchange): Promise<ServerReply> {
    const { settings, admission } = this.#parts;
    let request: ParsedRequest | undefined;
    try {
      if (!isOriginAllowed(incoming, settings.config.cors_origins)) throw gatewayError('GATEWAY_ORIGIN_DENIED');
      if (isPreflight(incoming)) return this.#reply(incoming, 204, [], '');
      if (incoming.url === '/v1/health') return this.#reply(incoming, 200, JSON_TYPE, '{"live":true}');
      const head = readClientHead(incoming);
      const client = settings.client(head.key);
      request = parseRequest({ method: head.method, path: head.path, headers: head.headers, body });
      if (client.methods.isActive || settings.service(head.service).methods.isActive) request = asJson(request);
      const application = await admission.admit(head.key, head.service, request);
      if (isEmptyBatch(request)) return this.#reply(incoming, 200, JSON_TYPE, EMPTY_BATCH_ERROR);
      return await this.#relay(incoming, head, { application, request, signal: exchange.signal });
    } catch (error) {
      return this.refuse(
        error,
        incoming,
        request?.rpc ?? (body.length > MAX_UNADMITTED_BYTES ? undefined : parseRpcBody(body)),
      );
    }
  }

  refuse(error: unknown, incoming: IncomingMessage, rpc?: RpcBody): ServerReply {
    const { metrics, log } = this.#parts;
    const { status, code, text } = toErrorResponse(error, rpc);
    if (status === 500) log.error({ err: error }, 'request failed with an internal error');
    metrics.requests.inc({ service: '', status: String(status) });
    metrics.errors.inc({ code: status === 500 ? 'INTERNAL_ERROR' : code });
    return this.#reply(incoming, status, [...JSON_TYPE, ...(ERROR_HEADERS[status] ?? [])], text);
  }

  async #relay(
    incoming: IncomingMessage,
    head: ClientHead,
    call: { application: string; request: ParsedRequest; signal: AbortSignal },
  ): Promise<ServerReply> {
    const { relayer, metrics, clock } = this.#parts;
    const { service, servicer } = head;
    const begunMs = clock.monotonicMs();
    const result = await relayer.relay({ ...call, service, servicer, wantsRecord: servicer !== undefined });
    const { status, body } = result.response;
    metrics.duration.observe({ service }, (clock.monotonicMs() - begunMs) / 1e3);
    metrics.requests.inc({ service, status: String(status) });
    const reply = this.#reply(incoming, status, responseHeaders(result, head), body);
    return { ...reply, ...(result.stream && { stream: result.stream }) };
  }

  #reply(
    incoming: IncomingMessage,
    status: number,
    headers: readonly string[],
    body: Uint8Array | string,
  ): ServerReply {
    const cors = corsHeaders(incoming, this.#parts.settings.config.cors_origins);
    return { status, headers: [...headers, ...cors], body: typeof body === 'string' ? Buffer.from(body) : body };
  }
}

/** Method lists have read the body as JSON in UTF-8. The backend must not read it as a form or in another charset. */
function asJson(request: ParsedRequest): ParsedRequest {
  if (request.rpc.calls.length === 0) return request;
  const headers = request.headers.filter(({ name }) => !/^content.type$/.test(name));
  return { ...request, headers: [...headers, { name: 'content-type', value: 'application/json' }] };
}

/** JSON-RPC defines the answer to an empty batch, so nobody is paid for it. */
function isEmptyBatch({ method, path, rpc }: ParsedRequest): boolean {
  return method === 'POST' && path === '/' && rpc.form === 'json' && rpc.calls.length === 0;
}

function responseHeaders({ response, record }: RelayResult, head: ClientHead): string[] {
  const headers = rebaseLinks(response.headers, head).flatMap(({ name, value }) => [name, value]);
  if (record !== undefined) headers.push('relay-record', Buffer.from(record).toString('base64'));
  return headers;
}
