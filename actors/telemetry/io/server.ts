import { rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { listenHttp } from '#runtime/io/http/listen.ts';
import type { TelemetryStart } from '../config.ts';
import { findEkgSubtree, toEkgTree } from '../core/ekg.ts';
import { EXPOSITION_TYPE } from '../core/exposition.ts';
import { TELEMETRY_ERRORS } from '../errors.ts';
import type { Traces } from './traces/traces.ts';

/** Scrapers are few; more connections than this are a mistake or an attack. */
const MAX_CONNECTIONS = 32;
/** A scraper sends a few hundred bytes of headers, at once. */
const HEADER_BYTES = 8 * 1024;
const REQUEST_TIMEOUT_MS = 5_000;
const KEEP_ALIVE_MS = 30_000;
const JSON_TYPE = 'application/json; charset=utf-8';
/** Followed by a trace id. */
const TRACES = '/traces/';

interface MetricsServerOptions {
  /** Text of /metrics. @param isFresh bypasses the cache */
  collect(isFresh?: boolean): Promise<string>;
  /**
   * Whether the process can serve one relay service, or all its clients if `service` is empty. A rejection means no.
   */
  isReady(service: string): Promise<boolean>;
  /** Undefined in a process that never traces. */
  readonly traces: Traces | undefined;
  readonly log: Logger;
}

/** Responds to a GET or HEAD request. */
type Route = (path: string, response: ServerResponse, query: URLSearchParams) => Promise<void>;

/** Serves /metrics, /health and /traces. */
export function createMetricsServer(options: MetricsServerOptions): Server {
  return createReadOnlyServer((path, response, query) => answer(path, response, query, options), options.log);
}

/**
 * Serves the `cardano_` metrics as EKG's JSON. If the address is unusable, this logs why and the node runs without it.
 */
export async function serveEkg(
  address: NonNullable<TelemetryStart['ekg']>,
  { collect, clock, log }: Pick<MetricsServerOptions, 'collect' | 'log'> & { readonly clock: Clock },
): Promise<Server> {
  const server = createReadOnlyServer(async (path, response) => {
    const found = findEkgSubtree(toEkgTree(await collect(), clock.now()), path);
    if (found === undefined) return sendError(response, 404, 'ROUTE_NOT_FOUND');
    send(response, 200, JSON_TYPE, JSON.stringify(found));
  }, log);
  try {
    log.info({ url: await listenHttp(server, { ...address, section: 'telemetry' }) }, 'EKG server listening');
    server.on('error', (error) => log.error({ err: error }, 'EKG server error'));
  } catch (error) {
    rmSync(address.address_file, { force: true });
    log.error({ error: toErrorRecord(error) }, 'could not start the EKG server; continuing without it');
  }
  return server;
}

/** A failed request gets an error response and never crashes the actor. */
function createReadOnlyServer(route: Route, log: Logger): Server {
  const server = createServer(
    {
      maxHeaderSize: HEADER_BYTES,
      headersTimeout: REQUEST_TIMEOUT_MS,
      requestTimeout: REQUEST_TIMEOUT_MS,
      keepAliveTimeout: KEEP_ALIVE_MS,
      connectionsCheckingInterval: 1_000,
    },
    (request, response) => {
      dispatch(request, response, route).catch((error: unknown) => {
        log.error({ err: error }, 'cannot collect metrics');
        sendError(response, 503, 'METRICS_UNAVAILABLE');
      });
    },
  );
  server.maxConnections = MAX_CONNECTIONS;
  // Closes a connection whose client stops reading. Node's default `clientError` handling closes malformed and stalled
  // ones.
  server.timeout = KEEP_ALIVE_MS;
  return server;
}

async function dispatch(request: IncomingMessage, response: ServerResponse, route: Route): Promise<void> {
  // Request bodies are ignored.
  request.resume();
  if (request.method !== 'GET' && request.method !== 'HEAD') return sendError(response, 405, 'METHOD_NOT_ALLOWED');
  const [path = '', query] = (request.url ?? '').split('?');
  return route(path, response, new URLSearchParams(query));
}

async function answer(
  path: string,
  response: ServerResponse,
  query: URLSearchParams,
  options: MetricsServerOptions,
): Promise<void> {
  const { collect, traces } = options;
  if (path === '/metrics') return send(response, 200, EXPOSITION_TYPE, await collect(query.has('fresh')));
  if (path === '/health') return answerProbe(response, query.get('ready'), options);
  if (path.startsWith(TRACES)) {
    const spans = traces?.spansOf(path.slice(TRACES.length)) ?? [];
    if (spans.length === 0 && !traces?.isOn) return sendError(response, 404, 'TRACES_OFF');
    return send(response, 200, JSON_TYPE, JSON.stringify(spans));
  }
  return sendError(response, 404, 'ROUTE_NOT_FOUND');
}

async function answerProbe(
  response: ServerResponse,
  service: string | null,
  { isReady }: MetricsServerOptions,
): Promise<void> {
  if (service === null) return send(response, 200, JSON_TYPE, '{"live":true}');
  const ready = await isReady(service).catch(() => false);
  send(response, ready ? 200 : 503, JSON_TYPE, JSON.stringify({ live: true, ready }));
}

function sendError(response: ServerResponse, status: number, code: keyof typeof TELEMETRY_ERRORS): void {
  send(response, status, JSON_TYPE, JSON.stringify({ code, message: TELEMETRY_ERRORS[code] }));
}

function send(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, { 'content-type': type, 'content-length': Buffer.byteLength(body) });
  response.end(response.req.method === 'HEAD' ? undefined : body);
}

/** Binds, and publishes the address. @throws PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
export async function listen(server: Server, config: TelemetryStart, log: Logger): Promise<void> {
  const url = await listenHttp(server, { ...config, section: 'telemetry' });
  server.on('error', (error) => log.error({ err: error }, 'metrics server error'));
  log.info({ url: `${url}/metrics` }, 'metrics server listening');
}
