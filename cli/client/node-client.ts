import * as http from 'node:http';
import * as https from 'node:https';
import * as z from 'zod';
import { CodedError, toErrorRecord } from '../../runtime/errors.ts';
import { withoutPassword } from '../../runtime/logging/secrets.ts';

/** The largest valid response is an 8 MB block in hex. */
const MAX_ANSWER_BYTES = 64 * 1024 * 1024;
const DEFAULT_TIMEOUT_MS = 10_000;
/**
 * An idle connection is closed after this time, or one second before the server's keep-alive timeout, because a request
 * sent at that moment would fail. Node honours the server's timeout only if the agent has a timeout.
 */
const IDLE_MS = 4_000;

/**
 * An HTTP client for one node, or an HTTPS client for its proxy, with certificate verification. Requests time out,
 * connections are reused, and errors are coded.
 */
export class NodeClient {
  /** The URL for display, without the proxy password. */
  readonly url: string;
  readonly #base: string;
  readonly #timeoutMs: number;
  readonly #maxBytes: number;
  readonly #scheme: typeof http | typeof https;
  readonly #agent: http.Agent;

  constructor(url: string, options: { timeoutMs?: number; connections?: number; maxBytes?: number } = {}) {
    this.#base = url.replace(/\/+$/, '');
    this.url = withoutPassword(this.#base).replace(/\/+$/, '');
    this.#timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    this.#maxBytes = options.maxBytes ?? MAX_ANSWER_BYTES;
    this.#scheme = /^https:/i.test(url) ? https : http;
    this.#agent = new this.#scheme.Agent({ keepAlive: true, timeout: IDLE_MS, maxSockets: options.connections ?? 4 });
  }

  /** Returns the raw response body. @throws NODE_UNREACHABLE, NODE_TIMEOUT, NODE_ANSWER, the node's own codes */
  get(path: string): Promise<string> {
    return this.#request('GET', path, null);
  }

  post(path: string, body: unknown): Promise<string> {
    return this.#request('POST', path, JSON.stringify(body));
  }

  async getJson(path: string): Promise<unknown> {
    return parseAnswer(this.url, await this.get(path));
  }

  async postJson(path: string, body: unknown): Promise<unknown> {
    return parseAnswer(this.url, await this.post(path, body));
  }

  /**
   * Calls postJson, or getJson if the body is null, and validates the response.
   * @throws NODE_ANSWER, and the errors of those methods
   */
  async requestJson<T>(path: string, body: unknown, shape: z.ZodType<T>): Promise<T> {
    const answer = shape.safeParse(await (body === null ? this.getJson(path) : this.postJson(path, body)));
    if (answer.success) return answer.data;
    throw new CodedError('NODE_ANSWER', `${this.url}${path} returned an unexpected response`);
  }

  /** Closes the keep-alive connections. */
  close(): void {
    this.#agent.destroy();
  }

  async #request(method: string, path: string, body: string | null): Promise<string> {
    const { status, text } = await this.#exchange(method, path, body);
    if (status >= 200 && status < 300) return text;
    throw answerError(this.url, status, text);
  }

  #exchange(method: string, path: string, body: string | null): Promise<{ status: number; text: string }> {
    return new Promise((resolve, reject) => {
      const target = new URL(`${this.#base}${path}`);
      const headers =
        body === null ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
      const outgoing = this.#scheme.request(target, { method, headers, agent: this.#agent });
      // Covers the whole request, so that a trickling response also times out.
      const timer = setTimeout(() => {
        outgoing.destroy(
          new CodedError('NODE_TIMEOUT', `${this.url} did not respond to ${path} within ${this.#timeoutMs} ms`),
        );
      }, this.#timeoutMs);
      const fail = (error: unknown): void => {
        clearTimeout(timer);
        reject(error instanceof CodedError ? error : unreachable(this.url, error));
      };
      outgoing.on('error', fail);
      outgoing.on('response', (incoming) => {
        readAll(incoming, this.#maxBytes).then((text) => {
          clearTimeout(timer);
          resolve({ status: incoming.statusCode ?? 0, text });
        }, fail);
      });
      outgoing.end(body ?? undefined);
    });
  }
}

async function readAll(incoming: http.IncomingMessage, maxBytes: number): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of incoming as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new CodedError('NODE_ANSWER', `the response exceeds ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** @throws NODE_ANSWER */
export function parseAnswer(url: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new CodedError('NODE_ANSWER', `${url} did not return JSON. Is this the RPC URL of a node?`);
  }
}

function unreachable(url: string, error: unknown): CodedError {
  return new CodedError(
    'NODE_UNREACHABLE',
    `cannot connect to ${url} (${toErrorRecord(error).message}). Check that the node is running (potoroo start), and check --node or --home`,
    { url },
  );
}

/** The body of an error response. */
export const nodeErrorSchema = z.object({ code: z.string(), message: z.string() });

/** Keeps the code and message of the node's error. */
function answerError(url: string, status: number, text: string): CodedError {
  try {
    const said = nodeErrorSchema.safeParse(JSON.parse(text));
    if (said.success) return new CodedError(said.data.code, said.data.message, { status, url });
  } catch {
    // Not a node's error body: reported as such.
  }
  return new CodedError('NODE_ANSWER', `${url} returned HTTP status ${status}: ${text.slice(0, 200)}`, { status });
}
