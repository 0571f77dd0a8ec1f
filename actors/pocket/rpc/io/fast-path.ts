import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import { attempt } from '../../../../runtime/util/attempt.ts';
import { listTxHashes, MAX_HASH_BLOCKS } from '../../api/routes/blocks.ts';
import { BINARY_TYPE, type Route } from '../../api/routes/route.ts';
import { parseRequest, withHexAddress } from '../core/parse-request.ts';
import type { RecentBlocks } from '../core/recent-blocks.ts';
import { findListError } from '../core/submit/encoding.ts';
import type { ApiOptions } from './context.ts';
import { addCorsHeaders } from './cors.ts';
import { describeError, JSON_TYPE } from './error-responses.ts';
import type { JsonReply, JsonRoute } from './register.ts';
import type { RequestGate } from './request-gate.ts';

/** Bodies that arrive with their headers. For a larger one, the cost of the framework no longer matters. */
const MAX_BODY_BYTES = 16 * 1024;
const HASHES_URL = new RegExp(`^${listTxHashes.path}\\?from=(0|[1-9]\\d{0,14})&to=(0|[1-9]\\d{0,14})$`);
const JSON_TYPES = /^application\/json(?:; ?charset=(?:utf|UTF)-8)?$/;
/** Fastify's parser has rules for `__proto__` and `prototype`, also if they are escaped, and for invalid UTF-8. */
const UNUSUAL_JSON = /proto|[\\\x80-\xff]/;

interface FastPathOptions extends ApiOptions {
  readonly gate: RequestGate;
  readonly recent: RecentBlocks;
}

/**
 * Serves block polls and small requests to JSON routes without Fastify, which would nearly double their CPU time. It
 * takes a request only in its plainest valid form. Any other reaches Fastify untouched, so the errors of validation
 * exist once.
 */
export class FastPath {
  readonly #options: FastPathOptions;
  readonly #fastify: RequestListener;
  /** By path. */
  readonly #routes = new Map<string, JsonRoute>();

  private constructor(options: FastPathOptions, fastify: RequestListener) {
    this.#options = options;
    this.#fastify = fastify;
  }

  /** It serves the routes that are registered afterwards. */
  static install(app: FastifyInstance, options: FastPathOptions): void {
    const [fastify] = app.server.listeners('request') as [RequestListener];
    const path = new FastPath(options, fastify);
    app.server.off('request', fastify).on('request', (request, response) => path.#route(request, response));
    app.addHook('onRoute', ({ url, config }) => {
      if (config?.fastPath !== undefined) path.#routes.set(url, config.fastPath);
    });
  }

  #route(request: IncomingMessage, response: ServerResponse): void {
    const found = this.#routes.get(request.url!);
    if (found === undefined || found.route.method !== request.method) {
      this.#poll(request, response);
    } else if (request.method === 'GET' && found.route.request === undefined) {
      void this.#serve(found.route, response, null, (reply) => found.handler(undefined, reply));
    } else if (request.method === 'POST' && this.#isSmall(request)) {
      // By then, the parser has read whatever came with the headers.
      process.nextTick(() => this.#post(found, request, response));
    } else {
      this.#fastify(request, response);
    }
  }

  #poll(request: IncomingMessage, response: ServerResponse): void {
    // Read first, because persistence commits on another thread.
    const position = this.#options.position.headers();
    const json = request.method === 'GET' ? this.#hashesJson(request.url!) : null;
    if (json === null) this.#fastify(request, response);
    else void this.#serve(listTxHashes, response, null, () => json, position);
  }

  #hashesJson(url: string): string | null {
    const range = HASHES_URL.exec(url);
    if (range === null) return null;
    const [from, to] = [BigInt(range[1]!), BigInt(range[2]!)];
    return from <= to && to - from < MAX_HASH_BLOCKS ? this.#options.recent.hashesJson(from, to) : null;
  }

  #isSmall({ headers }: IncomingMessage): boolean {
    return Number(headers['content-length']) <= Math.min(MAX_BODY_BYTES, this.#options.config.max_body_bytes);
  }

  #post(found: JsonRoute, request: IncomingMessage, response: ServerResponse): void {
    const { route, handler } = found;
    const { readableLength, headers } = request;
    const body: Buffer | null =
      readableLength > 0 && readableLength === Number(headers['content-length']) ? request.read() : null;
    const parsed = body === null ? null : this.#parse(found, headers['content-type'], body);
    if (body === null || parsed === null) {
      if (body !== null) request.unshift(body);
      // By then, the parser has marked a whole request as complete, and no `close` event has been missed.
      setImmediate(this.#fastify, request, response);
    } else if (!this.#answerAtOnce(found, parsed, response, body.length)) {
      void this.#serve(route, response, body.length, (reply) => handler(parsed, reply));
    }
  }

  /** False if the request needs its handler. */
  #answerAtOnce(
    { route, fromMemory }: JsonRoute,
    request: unknown,
    response: ServerResponse,
    bodyBytes: number,
  ): boolean {
    const { gate, position } = this.#options;
    if (fromMemory === undefined || !gate.canAnswerAtOnce(response, bodyBytes)) return false;
    const startMs = performance.now();
    // Read first, because persistence commits on another thread.
    const headers = position.headers();
    // The handler reports an error.
    const json = attempt(() => fromMemory(request)) ?? null;
    if (json === null) return false;
    this.#send(response, 200, headers, json);
    gate.countAnswered(route.path, performance.now() - startMs);
    return true;
  }

  /** Null unless the body is valid. */
  #parse({ route, fromMemory }: JsonRoute, type: string | undefined, body: Buffer): unknown {
    const { request, binaryRequest } = route;
    const { addressPrefix } = this.#options;
    if (type === BINARY_TYPE) return binaryRequest !== undefined && findListError(body) === null ? body : null;
    const text = body.toString('latin1');
    if (!JSON_TYPES.test(type ?? '') || request === undefined || UNUSUAL_JSON.test(text)) return null;
    try {
      const value: unknown = JSON.parse(text);
      return parseRequest(
        request as z.ZodType,
        fromMemory ? withHexAddress(value, addressPrefix) : value,
        addressPrefix,
      );
    } catch {
      return null;
    }
  }

  async #serve(
    { path }: Route,
    response: ServerResponse,
    bodyBytes: number | null,
    handle: (reply: JsonReply) => string | Promise<string>,
    headers = this.#options.position.headers(),
  ): Promise<void> {
    const { gate } = this.#options;
    let status = 200;
    let json: string;
    gate.count(path, response);
    try {
      gate.admit(response, bodyBytes);
      json = await handle({ raw: response, headers: (values) => Object.assign(headers, values) });
    } catch (error) {
      const failure = describeError(this.#options, path, error);
      if (failure.retryAfter !== null) headers['retry-after'] = failure.retryAfter;
      status = failure.status;
      json = JSON.stringify(failure.body);
    }
    this.#send(response, status, headers, json);
  }

  #send(response: ServerResponse, status: number, headers: Record<string, string>, json: string): void {
    const { config, gate } = this.#options;
    addCorsHeaders(headers, config.cors_origins, response.req.headers.origin);
    if (gate.isStopping) headers.connection = 'close';
    headers['content-type'] = JSON_TYPE;
    headers['content-length'] = String(Buffer.byteLength(json));
    response.writeHead(status, headers).end(json);
  }
}
