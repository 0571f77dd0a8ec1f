import type { IncomingHttpHeaders } from 'node:http';
import { toErrorRecord } from '../../../../runtime/errors.ts';
import { HttpClient } from '../../../../runtime/http/client.ts';
import {
  filterRequestHeaders,
  filterResponseHeaders,
  findRequestProblem,
  normalizeHeaderName,
} from '../../chain/relays/http-policy.ts';
import { ANSWER, encodeHttpResponse, type HttpHeader, type HttpRequest } from '../../chain/relays/relay.ts';
import type { BackendConfig } from '../config.ts';

const CODES: Readonly<Record<string, number>> = {
  HTTP_TIMEOUT: ANSWER.BACKEND_TIMEOUT,
  // As with a timeout, the request may have been executed, so a gateway must not retry a write.
  HTTP_BROKEN: ANSWER.BACKEND_TIMEOUT,
  HTTP_TOO_LARGE: ANSWER.ANSWER_TOO_LARGE,
};
const NOTHING = new Uint8Array();

/** The result of a relay: its code and, if it was served, the canonical response. */
export interface BackendOutcome {
  readonly code: number;
  readonly payload: Uint8Array;
}

/** The backend of one service. Its failures affect only its own relays. */
export class Backend {
  readonly #config: BackendConfig;
  readonly #origin: HttpClient;
  readonly #credentials: readonly string[];
  /** Names of the configured headers. A client cannot add a second value to them. */
  readonly #configuredNames: ReadonlySet<string>;
  #calls = 0;

  constructor(config: BackendConfig) {
    this.#config = config;
    this.#origin = new HttpClient(config.url, { connections: config.connections, maxBytes: config.max_answer_bytes });
    this.#credentials = Object.entries(config.headers).flat();
    this.#configuredNames = new Set(Object.keys(config.headers).map(normalizeHeaderName));
  }

  /** The number of requests in progress or queued. */
  get calls(): number {
    return this.#calls;
  }

  async call({ method, path, headers, body }: HttpRequest): Promise<BackendOutcome> {
    if (findRequestProblem({ method, path }) !== null) return { code: ANSWER.REQUEST_FORBIDDEN, payload: NOTHING };
    if (this.#calls >= this.#config.max_queue) return { code: ANSWER.BUSY, payload: NOTHING };
    this.#calls++;
    try {
      const answer = await this.#origin.call({
        ...{ method, path, timeoutMs: this.#config.timeout_ms },
        headers: this.#forwarded(headers),
        body: body.length === 0 ? null : body,
      });
      const payload = encodeHttpResponse({
        status: answer.status,
        headers: filterResponseHeaders(toHeaderList(answer.headers)),
        body: answer.body,
      });
      return { code: ANSWER.SERVED, payload };
    } catch (error) {
      return { code: CODES[toErrorRecord(error).code] ?? ANSWER.BACKEND_DOWN, payload: NOTHING };
    } finally {
      this.#calls--;
    }
  }

  close(): Promise<void> {
    return this.#origin.close();
  }

  /** The headers to send, as alternating names and values. */
  #forwarded(headers: readonly HttpHeader[]): string[] {
    const list: string[] = [];
    for (const { name, value } of filterRequestHeaders(headers)) {
      if (!this.#configuredNames.has(normalizeHeaderName(name))) list.push(name, value);
    }
    list.push(...this.#credentials);
    return list;
  }
}

function toHeaderList(headers: IncomingHttpHeaders): HttpHeader[] {
  const list: HttpHeader[] = [];
  for (const name in headers) {
    const value = headers[name];
    if (value === undefined) continue;
    if (typeof value === 'string') list.push({ name, value });
    else for (const one of value) list.push({ name, value: one });
  }
  return list;
}
