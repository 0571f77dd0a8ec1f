import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import { withoutPassword } from '../../../runtime/logging/secrets.ts';
import { checkTimeout } from '../arguments.ts';
import { checkArgument } from '../errors.ts';
import { type Abortable, Deadline } from './abort.ts';
import { answerError, parseAnswer } from './node-error.ts';
import { loginHeaders, parseNodeUrl } from './node-url.ts';
import { fetchTransport, readBody, type Transport, type TransportResponse } from './transport.ts';

/** The largest valid response is an 8 MB block in hex. */
const MAX_ANSWER_BYTES = 64 * 1024 * 1024;
const DEFAULT_TIMEOUT_MS = 10_000;

export interface ConnectionOptions {
  /** The time for one request, including its response. Default: 10 s. */
  readonly timeoutMs?: number | undefined;
  /** The largest response. Default: 64 MiB. */
  readonly maxBytes?: number | undefined;
  /** Sent with every request to the node, such as the API key of a proxy. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Default: `fetch`. */
  readonly transport?: Transport | undefined;
}

export interface RequestOptions extends Abortable {
  /** Replaces the client's `timeoutMs` for each request of this call. */
  readonly timeoutMs?: number | undefined;
}

/** Validates and converts a response. A zod schema is one. */
export interface ResponseSchema<T> {
  safeParse(json: unknown): { success: true; data: T } | { success: false };
}

/**
 * Sends requests to one node, or to its proxy. Every method throws NODE_UNREACHABLE, NODE_TIMEOUT, NODE_ANSWER, ABORTED and the
 * node's own codes.
 */
export class Connection {
  /** The URL for display, without the proxy password. */
  readonly url: string;
  /** The advice in NODE_UNREACHABLE. */
  protected unreachableFix =
    'Check the URL and that the node is running. A web page must be listed in rpc.cors_origins';
  readonly #base: string;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #timeoutMs: number;
  readonly #maxBytes: number;
  readonly #transport: Transport;

  /** @param url may have a path, and a user name and password for a proxy. @throws ARGUMENT_INVALID */
  constructor(url: string, options: ConnectionOptions = {}) {
    const { timeoutMs = DEFAULT_TIMEOUT_MS, maxBytes = MAX_ANSWER_BYTES, transport = fetchTransport } = options;
    checkArgument(maxBytes > 0, 'maxBytes', 'a positive number');
    const parsed = parseNodeUrl(url);
    this.url = withoutPassword(String(url)).replace(/\/+$/, '');
    this.#base = parsed.origin + parsed.pathname.replace(/\/+$/, '');
    this.#headers = { ...loginHeaders(parsed), ...options.headers };
    this.#timeoutMs = checkTimeout('timeoutMs', timeoutMs);
    this.#maxBytes = maxBytes;
    this.#transport = transport;
  }

  /** Returns the raw response body of any route. */
  async get(path: string, options?: RequestOptions): Promise<string> {
    return textOf(await this.requestBytes(path, null, options));
  }

  async post(path: string, body: unknown, options?: RequestOptions): Promise<string> {
    return textOf(await this.requestBytes(path, JSON.stringify(body), options));
  }

  async getJson(path: string, options?: RequestOptions): Promise<unknown> {
    return parseAnswer(this.url, await this.get(path, options));
  }

  async postJson(path: string, body: unknown, options?: RequestOptions): Promise<unknown> {
    return parseAnswer(this.url, await this.post(path, body, options));
  }

  /** Calls postJson, or getJson if the body is null, and validates the response. */
  async requestJson<T>(path: string, body: unknown, schema: ResponseSchema<T>, options?: RequestOptions): Promise<T> {
    const answer = schema.safeParse(
      await (body === null ? this.getJson(path, options) : this.postJson(path, body, options)),
    );
    if (answer.success) return answer.data;
    throw new CodedError('NODE_ANSWER', `${this.url}${path} returned an unexpected response`);
  }

  /** @param json the body of a POST request; null for GET */
  async requestBytes(path: string, json: string | null, options: RequestOptions = {}): Promise<Uint8Array> {
    const timeoutMs = checkTimeout('timeoutMs', options.timeoutMs ?? this.#timeoutMs);
    const deadline = new Deadline(options.signal);
    try {
      // Covers the whole request, so that a trickling response also times out.
      deadline.start(timeoutMs, () => this.#timeoutError(path, timeoutMs));
      return await this.#read(await this.#open(path, json, deadline));
    } catch (error) {
      throw this.#failure(error, deadline);
    } finally {
      deadline.release();
    }
  }

  /**
   * Yields the text of a response without end, as it arrives.
   * @param silenceMs the longest wait for more. The time that the caller takes between two parts does not count.
   */
  async *stream(path: string, silenceMs: number, { signal }: Abortable = {}): AsyncGenerator<string, void> {
    const deadline = new Deadline(signal);
    const wait = (ms: number): void => deadline.start(ms, () => this.#timeoutError(path, ms));
    const decoder = new TextDecoder();
    try {
      wait(Math.min(silenceMs, this.#timeoutMs));
      const { body } = await this.#open(path, null, deadline);
      wait(silenceMs);
      for await (const chunk of body) {
        deadline.pause();
        yield decoder.decode(chunk, { stream: true });
        wait(silenceMs);
      }
    } catch (error) {
      throw this.#failure(error, deadline);
    } finally {
      deadline.release();
    }
  }

  async #open(path: string, json: string | null, { signal }: Deadline): Promise<TransportResponse> {
    const response = await this.#transport({
      url: this.#base + path,
      method: json === null ? 'GET' : 'POST',
      headers: json === null ? this.#headers : { ...this.#headers, 'content-type': 'application/json' },
      body: json,
      signal,
    });
    if (response.status >= 200 && response.status < 300) return response;
    throw answerError(this.url, response.status, textOf(await this.#read(response)));
  }

  async #read(response: TransportResponse): Promise<Uint8Array> {
    const body = await readBody(response, this.#maxBytes);
    if (body === null) throw new CodedError('NODE_ANSWER', `the response exceeds ${this.#maxBytes} bytes`);
    return body;
  }

  #timeoutError(path: string, ms: number): CodedError {
    return new CodedError('NODE_TIMEOUT', `${this.url} did not respond to ${path} within ${ms} ms`);
  }

  #failure(error: unknown, { signal }: Deadline): unknown {
    if (signal.aborted) return signal.reason;
    if (error instanceof CodedError) return error;
    // Node's fetch puts the reason into the cause.
    const { message } = toErrorRecord((error as Error | undefined)?.cause ?? error);
    const text = `cannot connect to ${this.url} (${message}). ${this.unreachableFix}`;
    return new CodedError('NODE_UNREACHABLE', text, { url: this.url }, { cause: error });
  }
}

/** Keeps a byte order mark, because callers hash some responses. */
const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true });

function textOf(bytes: Uint8Array): string {
  return UTF8.decode(bytes);
}
