import type { IncomingMessage } from 'node:http';
import { finished, type Readable } from 'node:stream';
import {
  formatRpcResponse,
  type ParsedRequest,
  parseRequest,
  parseRpcBody,
  type RpcBody,
} from '#actors/pocket/relay/wire/json-rpc.ts';
import { isForwarded, isHostAllowed } from '#api/origin-check.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import type { Exchange, Handler, ServerReply } from '#runtime/io/http/server.ts';
import type { Account } from './accounts/account.ts';
import type { Accounts } from './accounts/accounts.ts';
import type { Admission } from './admission.ts';
import { type ClientHead, readClientHead } from './core/client-request.ts';
import { corsHeaders, isPreflight } from './core/cors.ts';
import { rebaseLinks } from './core/links.ts';
import { checkKeylessAccess, checkOrigin } from './core/web-access.ts';
import { gatewayError, MAY_BE_EXECUTED } from './errors.ts';
import { describeGuarantees } from './guarantees-header.ts';
import { compressResponse, Decompressor } from './io/compression.ts';
import type { CommonOptions } from './options.ts';
import type { Readiness } from './readiness.ts';
import type { CallHandler, RelayCall } from './relay-call.ts';
import { reportError } from './report-error.ts';
import { costOfCalls, costOfText } from './request-cost.ts';
import type { RoutePicker } from './route-picker.ts';

/** A request that is rejected by its head gets its ids back only up to this size, because parsing costs CPU time. */
const MAX_UNADMITTED_BYTES = 2 ** 20;
/** The same for a request that finds no room. Those come in floods. */
const MAX_CROWDED_BYTES = 16 * 1024;
/** A body that inflates to more than this waits in a queue of its own, so that it holds up no small one. */
const SMALL_PLAIN_BYTES = 64 * 1024;
const JSON_TYPE = ['content-type', 'application/json; charset=utf-8'];
const STATUS_HEADERS = [...JSON_TYPE, 'cache-control', 'no-store'];
const STATUS_ROUTE = /^\/v1\/(?:(health)|ready(?:\/([0-9A-Za-z]{4}))?)(?:\?|$)/;
const ERROR_HEADERS: Readonly<Record<number, readonly string[]>> = {
  // No `Basic` challenge, at which a browser would show a login box.
  401: ['www-authenticate', 'Bearer'],
  415: ['accept-encoding', 'gzip, deflate, br'],
  429: ['retry-after', '1'],
  503: ['retry-after', '1'],
};
const EMPTY_BATCH_ERROR = formatRpcResponse('null', { error: { code: -32_600, message: 'The batch is empty.' } });

export interface RequestHandlerOptions extends CommonOptions {
  readonly accounts: Accounts;
  readonly admission: Admission;
  readonly handler: CallHandler;
  readonly picker: RoutePicker;
  readonly readiness: Readiness;
}

type ClientCall = RelayCall & { readonly account: Account; readonly signal: AbortSignal };

/** Handles client requests. To a client, the gateway looks like the service itself. */
export class RequestHandler implements Handler {
  readonly #options: RequestHandlerOptions;
  readonly #decompressors = { small: new Decompressor(), large: new Decompressor() };

  constructor(options: RequestHandlerOptions) {
    this.#options = options;
  }

  async answer(incoming: IncomingMessage, body: Uint8Array, exchange: Exchange): Promise<ServerReply> {
    const { settings, accounts, admission, clock } = this.#options;
    const begunMs = clock.monotonicMs();
    let request: ParsedRequest | undefined;
    /** Set once the request counts towards the account's `max_in_flight`. */
    let holder: Account | undefined;
    try {
      checkOrigin(incoming, settings.config.cors_origins);
      if (isPreflight(incoming)) return this.#reply(incoming, 204, [], '');
      const [statusRoute, health, readyService] = STATUS_ROUTE.exec(incoming.url ?? '') ?? [];
      if (health !== undefined) return this.#reply(incoming, 200, STATUS_HEADERS, '{"live":true}');
      if (statusRoute !== undefined) return await this.#ready(incoming, readyService);
      const head = readClientHead(incoming, settings);
      const account = accounts.find(head.key);
      if (head.key === undefined) checkKeylessAccess(incoming, settings.config.cors_origins);
      const { client } = account;
      const coding = incoming.headers['content-encoding'];
      const plain = coding === undefined || body.length === 0 ? body : await this.#decompress(coding, body, exchange);
      exchange.reserve(costOfText(plain));
      request = parseRequest(
        { method: head.method, path: head.path, headers: head.headers, body: plain },
        exchange.reserve,
      );
      exchange.reserve(costOfCalls(request.rpc.calls));
      if (client.methods.isActive || settings.service(head.service).methods.isActive) request = asJson(request);
      account.acquire('in_flight');
      holder = account;
      const admitting = admission.admit(account, head.service, request);
      if (admitting !== undefined) await admitting;
      if (isEmptyBatch(request)) return this.#reply(incoming, 200, JSON_TYPE, EMPTY_BATCH_ERROR);
      const { service, servicer, clientId } = head;
      const untilMs = begunMs + settings.service(service).timeout_ms;
      const call = {
        account,
        application: client.application,
        service,
        clientId,
        request,
        untilMs,
        servicer,
        isClientsChoice: servicer !== undefined,
        signal: account.signalFor(exchange.signal),
        reserve: exchange.reserve,
      };
      return await this.#relay(incoming, head, call, begunMs);
    } catch (error) {
      return this.refuse(
        holder?.isRevoked
          ? gatewayError('GATEWAY_KEY_UNKNOWN', 'It was revoked during the request, which may have been executed.')
          : error,
        incoming,
        request?.rpc ?? parseUnadmitted(body, error),
      );
    } finally {
      holder?.release('in_flight');
    }
  }

  refuse(error: unknown, incoming: IncomingMessage, rpc?: RpcBody): ServerReply {
    const { status, text } = reportError(this.#options, 'request', error, rpc);
    this.#options.metrics.requests.inc({ service: '', status: String(status) });
    return this.#reply(incoming, status, [...JSON_TYPE, ...(ERROR_HEADERS[status] ?? [])], text);
  }

  async #ready(incoming: IncomingMessage, service: string | undefined): Promise<ServerReply> {
    const { readiness } = this.#options;
    if (wantsCheck(incoming)) await readiness.checkUrls();
    const report = await readiness.report(service);
    return this.#reply(incoming, report.ready ? 200 : 503, STATUS_HEADERS, JSON.stringify(report));
  }

  /** Limits, method lists and prices apply to the plain body, so that is what is relayed. */
  async #decompress(coding: string, body: Uint8Array, exchange: Exchange): Promise<Uint8Array> {
    const { max_body_bytes } = this.#options.settings.config;
    const { small, large } = this.#decompressors;
    const plain = await small.request(coding, body, Math.min(SMALL_PLAIN_BYTES, max_body_bytes)).catch((error) => {
      if (!hasCode(error, 'GATEWAY_BODY_TOO_LARGE')) throw error;
      return large.request(coding, body, max_body_bytes);
    });
    exchange.reserve(Math.max(0, plain.length - body.length));
    return plain;
  }

  async #relay(incoming: IncomingMessage, head: ClientHead, call: ClientCall, begunMs: number): Promise<ServerReply> {
    const { handler, metrics, clock } = this.#options;
    const { response, servicer, record, stream, resourceLength, cacheStatus } = await handler.relay(call);
    if (stream !== undefined) holdStream(call, stream);
    const compressed = compressResponse(response, acceptedCodings(incoming, call, response.body));
    const { status, headers, body } = compressed instanceof Promise ? await compressed : compressed;
    // Clients can name any service, so it becomes a label only if somebody has served it.
    const service = servicer === '' ? '' : call.service;
    metrics.duration.observe({ service }, (clock.monotonicMs() - begunMs) / 1e3);
    metrics.requests.inc({ service, status: String(status) });
    const list: string[] = [];
    for (const { name, value } of rebaseLinks(headers, head)) list.push(name, value);
    if (cacheStatus !== undefined) list.push('relay-cache', cacheStatus);
    if (head.method === 'HEAD' && resourceLength !== undefined) list.push('content-length', resourceLength);
    // Only checked answers are cached.
    const guarantees = cacheStatus === 'hit' ? undefined : describeGuarantees(call, this.#isTracked(call.service));
    if (guarantees !== undefined) list.push('relay-guarantees', guarantees);
    if (record !== undefined) list.push('relay-record', Buffer.from(record).toString('base64'));
    const reply = this.#reply(incoming, status, list, body);
    return stream === undefined ? reply : { ...reply, stream };
  }

  #isTracked(service: string): boolean {
    const { settings, picker } = this.#options;
    return settings.service(service).track_chain && (picker.findTracker(service)?.hasHeights ?? true);
  }

  #reply(
    incoming: IncomingMessage,
    status: number,
    headers: readonly string[],
    body: Uint8Array | string,
  ): ServerReply {
    const cors = corsHeaders(incoming, this.#options.settings.config.cors_origins);
    return { status, headers: [...headers, ...cors], body: typeof body === 'string' ? Buffer.from(body) : body };
  }
}

function parseUnadmitted(body: Uint8Array, error: unknown): RpcBody | undefined {
  const maxBytes = hasCode(error, 'SERVER_FULL') ? MAX_CROWDED_BYTES : MAX_UNADMITTED_BYTES;
  return body.length > maxBytes ? undefined : parseRpcBody(body);
}

/** A response is held while it waits to be compressed. Without room for that, it is sent as it is. */
function acceptedCodings({ headers }: IncomingMessage, { reserve }: RelayCall, body: Uint8Array): string | undefined {
  const accepted = headers['accept-encoding']?.toString();
  try {
    if (accepted !== undefined) reserve?.(body.length);
    return accepted;
  } catch {
    return undefined;
  }
}

/** A check spends a provider's quota, so only a program on this machine can ask for one, as `potoroo status` does. */
function wantsCheck({ url, headers, socket }: IncomingMessage): boolean {
  const isLocal = socket.remoteAddress === socket.localAddress && !isForwarded(headers) && isHostAllowed(headers, []);
  return url!.endsWith('?check') && isLocal && headers['sec-fetch-site'] === undefined;
}

/** Counts a stream while it is open, and ends it when its key is revoked. @throws GATEWAY_KEY_LIMIT_REACHED */
function holdStream({ account, signal }: ClientCall, stream: Readable): void {
  const end = (): void => void stream.destroy();
  try {
    account.acquire('streams');
  } catch {
    end();
    const message = `The API key has too many streams open (429). max_streams is ${account.client.limits.streams}.`;
    throw new CodedError('GATEWAY_KEY_LIMIT_REACHED', `${message} ${MAY_BE_EXECUTED}`);
  }
  signal.addEventListener('abort', end);
  finished(stream, () => {
    signal.removeEventListener('abort', end);
    account.release('streams');
  });
  if (signal.aborted) end();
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
