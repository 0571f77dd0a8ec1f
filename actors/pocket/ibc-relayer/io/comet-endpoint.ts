import * as z from 'zod';
import { printable } from '#api/client/node-error.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { type HttpCallResult, HttpClient } from '#runtime/io/http/client.ts';
import type { EndpointConfig } from '../config.ts';
import { MAY_PASS } from '../core/repeats.ts';
import { MAY_BE_TOO_LARGE } from '../core/transactions.ts';
import { invalidResponse } from '../core/untrusted.ts';
import { type Credentials, readCredentials } from './credentials.ts';

/** A transaction of 1 MB has events of several times its size. */
const MAX_RESPONSE_BYTES = 16 * 2 ** 20;
/** Some proxies cut the connection of a large request instead of answering with status 413. None refuses this size. */
const SMALL_REQUEST_BYTES = 16_384;
const CONNECTIONS = 4;
const TIMEOUT_MS = 30_000;
/** Some providers report their limit as a JSON-RPC error with status 200. */
const RATE_LIMIT = /rate.?limit|too many requests/i;
/** CometBFT's error for a block that it does not have yet. */
const BEHIND = /must be less than or equal to the current blockchain height/;
/** CometBFT's errors that a repeat would not change. Any other may come from a provider whose backend is down. */
const FINAL = /is not available, lowest height|already exists in cache|too large|mempool is full|indexing is disabled/;

const envelope = z.object({
  result: z.unknown().optional(),
  error: z.object({ message: z.string(), data: z.string().catch('') }).optional(),
});

/** One URL of CometBFT's JSON-RPC. */
export class CometEndpoint {
  readonly #credentials: Credentials;
  readonly #http: HttpClient;
  #isLeaving = false;

  /** @throws CONFIG_UNREADABLE, CONFIG_INVALID */
  constructor(config: EndpointConfig) {
    this.#credentials = readCredentials(config);
    this.#http = new HttpClient(config.url, { connections: CONNECTIONS, maxBytes: MAX_RESPONSE_BYTES });
  }

  /** @throws IBC_ENDPOINT_ERROR, IBC_ENDPOINT_INVALID, NODE_BEHIND, HTTP_* */
  async call<T>(method: string, params: object, schema: z.ZodType<T>, maxBytes = MAX_RESPONSE_BYTES): Promise<T> {
    const { status, headers, body } = await this.#post({ jsonrpc: '2.0', id: 1, method, params }, maxBytes);
    const { result, error } = this.#parse(body) ?? {};
    const data = { status, retryAfter: headers['retry-after'] };
    const advice = status === 401 || status === 403 ? '. Check the login_file or headers_file of this URL.' : '';
    if (error !== undefined) {
      const text = printable(this.#credentials.redact(error.data || error.message));
      if (RATE_LIMIT.test(error.message)) data.status = 429;
      const message = `${method} failed: ${text}${advice}`;
      if (BEHIND.test(text)) throw new CodedError('NODE_BEHIND', message);
      const isFinal = FINAL.test(text) || (status >= 400 && status < 500);
      throw new CodedError('IBC_ENDPOINT_ERROR', message, { ...data, ...(!isFinal && MAY_PASS) });
    }
    if (result === undefined)
      throw invalidResponse(`${method} returned HTTP status ${status} and no JSON-RPC result${advice}`, data);
    const parsed = schema.safeParse(result);
    if (parsed.success) return parsed.data;
    const { path, message } = parsed.error.issues[0]!;
    throw invalidResponse(`${method}: ${path.join('.')}: ${message}`);
  }

  /** Closes the connection of the next request, because a TCP balancer would keep it on the same node. */
  leaveNode(): void {
    this.#isLeaving = true;
  }

  close(): Promise<void> {
    return this.#http.close();
  }

  async #post(request: object, maxBytes: number): Promise<HttpCallResult> {
    const body = Buffer.from(JSON.stringify(request));
    const headers = ['content-type', 'application/json', ...this.#credentials.headers];
    if (this.#isLeaving) headers.push('connection', 'close');
    this.#isLeaving = false;
    try {
      return await this.#http.call({ method: 'POST', path: '/', headers, body, timeoutMs: TIMEOUT_MS, maxBytes });
    } catch (error) {
      const { code, message } = toErrorRecord(error);
      if (code !== 'HTTP_BROKEN' || body.length <= SMALL_REQUEST_BYTES) throw error;
      throw new CodedError(code, message, MAY_BE_TOO_LARGE);
    }
  }

  #parse(body: Uint8Array): z.infer<typeof envelope> | undefined {
    const redact = (key: string, value: unknown): unknown =>
      key === 'log' && typeof value === 'string' ? this.#credentials.redactLong(value) : value;
    try {
      return envelope.parse(JSON.parse(new TextDecoder().decode(body), redact));
    } catch {
      return undefined;
    }
  }
}
