import type { IncomingMessage } from 'node:http';
import type { Logger } from 'pino';
import type { Clock } from '../../../runtime/clock.ts';
import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import type { ServerReply } from '../../../runtime/http/server.ts';
import { filterRequestHeaders, findRequestProblem } from '../chain/relays/http-policy.ts';
import { decodeHttpRequest, encodeHttpRequest, type HttpHeader, type HttpRequest } from '../chain/relays/relay.ts';
import type { Clients } from './core/clients.ts';
import { GATEWAY_ERRORS, toGatewayHttpStatus } from './errors.ts';
import type { GatewayMetrics } from './metrics.ts';
import type { Relayer } from './relayer.ts';

/** Captures the service ID and the path to relay. */
const ROUTE = /^\/v1\/([0-9A-Za-z]{4})(?=[/?]|$)(.*)$/;
/** The API key is for this gateway only. Responses must be uncompressed so that they can be validated. */
const GATEWAY_ONLY_HEADERS: ReadonlySet<string> = new Set(['x-api-key', 'accept-encoding']);
/** Maps error codes of lower layers to the gateway's. */
const CODES: Readonly<Record<string, keyof typeof GATEWAY_ERRORS>> = {
  BODY_TOO_LARGE: 'GATEWAY_BODY_TOO_LARGE',
  SERVER_FULL: 'GATEWAY_FULL',
  RELAY_MALFORMED: 'GATEWAY_REQUEST_INVALID',
};
const JSON_TYPE = ['content-type', 'application/json; charset=utf-8'];

export interface RequestHandlerOptions {
  readonly clients: Clients;
  readonly relayer: Relayer;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Handles client requests. To a client, the gateway looks like the service itself. */
export class RequestHandler {
  readonly #parts: RequestHandlerOptions;

  constructor(parts: RequestHandlerOptions) {
    this.#parts = parts;
  }

  async answer(incoming: IncomingMessage, body: Uint8Array): Promise<ServerReply> {
    const { clients, relayer, metrics, clock } = this.#parts;
    if (incoming.url === '/v1/health') return { status: 200, headers: JSON_TYPE, body: Buffer.from('{"live":true}') };
    const [, service, rest] = ROUTE.exec(incoming.url ?? '') ?? [];
    if (service === undefined) throw new CodedError('GATEWAY_ROUTE_UNKNOWN', GATEWAY_ERRORS.GATEWAY_ROUTE_UNKNOWN);
    const { path, key } = withoutKey(rest!);
    const begunMs = clock.monotonicMs();
    const application = clients.admit(keyIn(incoming) ?? key, begunMs);
    const request = requestOf(incoming, path, body);
    const response = await relayer.relay(application, service, request);
    metrics.duration.observe({ service }, (clock.monotonicMs() - begunMs) / 1e3);
    metrics.requests.inc({ service, status: String(response.status) });
    const headers = response.headers.flatMap(({ name, value }) => [name, value]);
    return { status: response.status, headers, body: response.body };
  }

  /** The error body suits both plain HTTP and JSON-RPC clients. */
  refuse(error: unknown): ServerReply {
    const record = toErrorRecord(error);
    const code = CODES[record.code] ?? record.code;
    const status = toGatewayHttpStatus(code);
    this.#parts.metrics.requests.inc({ service: '', status: String(status) });
    if (status === 500) this.#parts.log.error({ err: error }, 'request failed with an internal error');
    const known = CODES[record.code] === undefined ? record.message : GATEWAY_ERRORS[CODES[record.code]!];
    const message = status === 500 ? "Internal error. See the gateway's log." : known;
    const body = { jsonrpc: '2.0', id: null, error: { code: -32_000, message: `${code}: ${message}` }, code, message };
    return { status, headers: JSON_TYPE, body: Buffer.from(JSON.stringify(body)) };
  }
}

/** @throws GATEWAY_REQUEST_INVALID or RELAY_MALFORMED for a request that a servicer would reject */
function requestOf({ method, rawHeaders }: IncomingMessage, path: string, body: Uint8Array): HttpRequest {
  const headers: HttpHeader[] = [];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]!.toLowerCase();
    if (!GATEWAY_ONLY_HEADERS.has(name)) headers.push({ name, value: rawHeaders[i + 1]! });
  }
  const request = { method: method ?? 'GET', path, headers: filterRequestHeaders(headers), body };
  const problem = findRequestProblem(request);
  if (problem !== null) throw new CodedError('GATEWAY_REQUEST_INVALID', problem);
  decodeHttpRequest(encodeHttpRequest({ ...request, body: new Uint8Array() }));
  return request;
}

function keyIn({ headers }: IncomingMessage): string | undefined {
  const own = headers['x-api-key'];
  if (typeof own === 'string') return own;
  return /^Bearer (\S+)$/i.exec(headers.authorization ?? '')?.[1];
}

/** Extracts the `api_key` query parameter and removes it, so that the service never sees it. */
function withoutKey(rest: string): { path: string; key: string | undefined } {
  const path = rest.startsWith('/') ? rest : `/${rest}`;
  const key = /[?&]api_key=([^&]*)/.exec(path)?.[1];
  if (key === undefined) return { path, key };
  return { path: path.replace(/([?&])api_key=[^&]*&?/, '$1').replace(/[?&]$/, ''), key };
}
