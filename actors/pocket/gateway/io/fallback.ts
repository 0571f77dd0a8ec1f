import { finished, type Readable } from 'node:stream';
import type { Logger } from 'pino';
import { splitBatch } from '#actors/pocket/relay/wire/json-rpc.ts';
import { streamPolicyFor } from '#actors/pocket/relay/wire/stream-policy.ts';
import type { HttpHeader, HttpRequest } from '#chain/relays/relay.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { maskUrl } from '#runtime/formats/url-text.ts';
import { mapBody } from '#runtime/io/http/body-stream.ts';
import { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import { type HttpCallResult, HttpClient } from '#runtime/io/http/client.ts';
import { decodeBody, decodeStream } from '#runtime/io/http/content-coding.ts';
import { findSecrets } from '#runtime/io/http/upstream/backend-secrets.ts';
import { BackendUrl } from '#runtime/io/http/upstream/backend-url.ts';
import { ResponseMasks } from '#runtime/io/http/upstream/response-masks.ts';
import { findResourceLength, toClientResponse } from '../core/client-response.ts';
import type { CommonOptions } from '../options.ts';
import type { RelayOutcome, SendOptions } from '../transport/types.ts';

const CONNECTIONS = 64;
/** Streams can last for hours, so half of the connections stay free of them. */
const MAX_STREAMS = CONNECTIONS / 2;
const LINK_HEADERS: ReadonlySet<string> = new Set(['location', 'content-location']);
/** The body is decompressed here, and `link` would reveal the endpoint's path. */
const DROPPED_HEADERS: ReadonlySet<string> = new Set(['content-encoding', 'link']);

/** The operator's own endpoints, called without a relay. Their addresses and credentials never reach a client. */
export class Fallbacks {
  readonly #options: CommonOptions;
  /** By URL. One that a reload has removed only keeps its idle pool. */
  readonly #endpoints = new Map<string, Endpoint>();
  /** Limits the responses that are arriving. */
  readonly #budget: ByteBudget;

  constructor(options: CommonOptions) {
    this.#options = options;
    this.#budget = new ByteBudget(options.settings.config.max_buffered_bytes);
  }

  /** Never rejects. */
  send(url: string, request: HttpRequest, options: SendOptions): Promise<RelayOutcome> {
    const endpoint = this.#endpoints.get(url) ?? new Endpoint(url, this.#budget, this.#options);
    this.#endpoints.set(url, endpoint);
    return endpoint.send(request, options);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#endpoints.values()].map((endpoint) => endpoint.close()));
  }
}

class Endpoint {
  readonly #url: BackendUrl;
  readonly #http: HttpClient;
  readonly #maxBytes: number;
  readonly #masks: ResponseMasks;
  readonly #log: Logger;
  /** Ensures that an outage is logged once. */
  #isDown = false;
  #streams = 0;

  constructor(url: string, budget: ByteBudget, { settings, log }: CommonOptions) {
    const maxBytes = settings.config.max_answer_bytes;
    this.#url = new BackendUrl(url);
    this.#http = new HttpClient(this.#url.origin, { connections: CONNECTIONS, maxBytes, budget });
    this.#maxBytes = maxBytes;
    this.#masks = new ResponseMasks(findSecrets([url], {}), splitBatch);
    this.#log = log;
  }

  async send({ method, path, headers, body }: HttpRequest, { timeoutMs, signal }: SendOptions): Promise<RelayOutcome> {
    const { authorization } = this.#url;
    const login = authorization === null ? [] : ['authorization', authorization];
    let result: HttpCallResult | undefined;
    try {
      result = await this.#http.call({
        method,
        timeoutMs,
        signal,
        path: this.#url.toTarget(path),
        body: body.length === 0 ? null : body,
        headers: [...headers.flatMap(({ name, value }) => [name, value]), ...login],
        ...streamPolicyFor({ method, body }),
      });
      this.#isDown = false;
      return await this.#toOutcome(result, path, body);
    } catch (error) {
      result?.stream?.destroy();
      const { code, data } = toErrorRecord(error);
      if (code === 'HTTP_TOO_LARGE') return { reason: 'RELAY_ANSWER_TOO_LARGE', mayBeDone: true };
      if (code === 'HTTP_NO_ROOM' || code === 'GATEWAY_FULL') return { reason: 'GATEWAY_FULL', mayBeDone: true };
      if (code !== 'HTTP_ABORTED' && !this.#isDown) {
        this.#isDown = true;
        this.#log.warn({ origin: maskUrl(this.#url.origin), code, cause: data.cause }, 'a fallback URL failed');
      }
      return { reason: code, mayBeDone: code !== 'HTTP_UNREACHABLE' };
    }
  }

  close(): Promise<void> {
    return this.#http.close();
  }

  async #toOutcome(result: HttpCallResult, path: string, request: Uint8Array): Promise<RelayOutcome> {
    const { status, headers: received, body: raw, stream } = result;
    const coding = String(received['content-encoding'] ?? '');
    const decoded = await decodeBody(raw.length === 0 ? '' : coding, raw, this.#maxBytes);
    const body = this.#masks.body(status, decoded, request);
    const headers = Object.entries(received).flatMap(([name, values]): HttpHeader[] =>
      [values ?? []].flat().flatMap((text) => {
        const value = LINK_HEADERS.has(name) ? this.#url.toClientLink(text, path) : text;
        if (value === null || DROPPED_HEADERS.has(name) || this.#masks.hidesHeader(name)) return [];
        return { name, value: this.#masks.strict.text(value) };
      }),
    );
    const response = toClientResponse({ status, headers, body });
    if (response === null) throw new CodedError('RELAY_ANSWER_INVALID', 'The response cannot be forwarded.');
    if (stream !== undefined) return { response, stream: this.#adopt(stream, coding) };
    const resourceLength = coding === '' ? findResourceLength({ status, headers, body }) : undefined;
    return { response, ...(resourceLength && { resourceLength }) };
  }

  /** @throws GATEWAY_FULL, HTTP_BROKEN */
  #adopt(stream: Readable, coding: string): Readable {
    if (this.#streams >= MAX_STREAMS) throw new CodedError('GATEWAY_FULL', 'Too many streams are open.');
    this.#streams++;
    finished(stream, () => this.#streams--);
    return mapBody(decodeStream(coding, stream), this.#masks.stream());
  }
}
