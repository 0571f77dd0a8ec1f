import type { IncomingHttpHeaders } from 'node:http';
import { Pool } from 'undici';
import { CodedError, toErrorRecord } from '../errors.ts';
import { BodyBuffer } from './body-buffer.ts';
import { type AddressGuard, createGuardedConnector } from './guarded-connector.ts';

export interface HttpCall {
  readonly method: string;
  /** Starts with a slash and includes the query. */
  readonly path: string;
  /** Alternating names and values. */
  readonly headers: string[];
  readonly body: Uint8Array | null;
  /** Covers the whole exchange, including the wait for a connection. */
  readonly timeoutMs: number;
}

export interface HttpCallResult {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Uint8Array;
}

/** These errors guarantee that no part of the request was sent. */
const NOT_SENT: ReadonlySet<string> = new Set([
  ...['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH'],
  ...['UND_ERR_CONNECT_TIMEOUT', 'ERR_TLS_CERT_ALTNAME_INVALID', 'UND_ERR_DESTROYED'],
]);
const CONNECT_TIMEOUT_MS = 3_000;

export interface HttpClientOptions {
  readonly connections: number;
  /** The largest response body. */
  readonly maxBytes: number;
  /** Checks the resolved address of every connection. Required if someone other than the operator chose the URL. */
  readonly guard?: AddressGuard;
}

/** A pooled HTTP client for one server. Responses are buffered completely, within a size limit and a timeout. */
export class HttpClient {
  /** Prepended to every path. It has no trailing slash. */
  readonly #prefix: string;
  readonly #pool: Pool;
  readonly #maxBytes: number;

  /** @param url its path is prepended to every call. The caller must reject untrusted paths with dot segments. */
  constructor(url: string, { connections, maxBytes, guard }: HttpClientOptions) {
    const parsed = new URL(url);
    this.#prefix = parsed.pathname.replace(/\/+$/, '');
    this.#maxBytes = maxBytes;
    // undici's timeouts are off, because `call` times the whole exchange.
    const timeouts = { headersTimeout: 0, bodyTimeout: 0, connectTimeout: CONNECT_TIMEOUT_MS };
    const connector = guard && { connect: createGuardedConnector(parsed, guard, CONNECT_TIMEOUT_MS) };
    this.#pool = new Pool(parsed.origin, { connections, pipelining: 1, ...timeouts, ...connector });
  }

  /** @throws HTTP_UNREACHABLE, HTTP_ADDRESS_BLOCKED, HTTP_TIMEOUT, HTTP_TOO_LARGE, HTTP_BROKEN */
  call({ method, path, headers, body, timeoutMs }: HttpCall): Promise<HttpCallResult> {
    return new Promise((resolve, reject) => {
      const maxBytes = this.#maxBytes;
      const chunks = new BodyBuffer();
      let length = 0;
      let status = 0;
      let received: IncomingHttpHeaders = {};
      let stop: ((reason: Error) => void) | undefined;
      let isOver = false;
      const end = (error?: Error): void => {
        if (isOver) return;
        isOver = true;
        clearTimeout(timer);
        if (error !== undefined) reject(error);
        else resolve({ status, headers: received, body: chunks.bytes() });
      };
      const fail = (code: string, message: string): void => {
        const error = new CodedError(code, message);
        end(error);
        stop?.(error);
      };
      const timer = setTimeout(() => fail('HTTP_TIMEOUT', `No response within ${timeoutMs} ms.`), timeoutMs);
      this.#pool.dispatch(
        { method: method as 'GET', path: this.#pathOf(path), headers, body },
        {
          onRequestStart(controller) {
            stop = (reason) => controller.abort(reason);
            // The call timed out while it waited for a connection.
            if (isOver) controller.abort(new Error('too late'));
          },
          // undici hands over the socket of a tunnel or an upgrade and no longer manages it.
          onRequestUpgrade(_controller, _status, _headers, socket) {
            socket.on('error', () => undefined).destroy();
            end(new CodedError('HTTP_BROKEN', 'The server switched to another protocol.'));
          },
          onResponseStart(_controller, code, answered) {
            status = code;
            received = answered;
          },
          onResponseData(_controller, chunk) {
            length += chunk.length;
            if (length > maxBytes) fail('HTTP_TOO_LARGE', `The response exceeds ${maxBytes} bytes.`);
            else chunks.add(chunk);
          },
          onResponseEnd: () => end(),
          onResponseError: (_controller, error) => end(codedError(error)),
        },
      );
    });
  }

  /** `/` maps to the prefix itself, because many servers reject a trailing slash. */
  #pathOf(path: string): string {
    // A server that parses `//host/path` as a URL would take the first segment for the host.
    if (this.#prefix === '') return path.replace(/^[/\\]+/, '/');
    const isRoot = path === '/' || path.startsWith('/?');
    return isRoot ? this.#prefix + path.slice(1) : this.#prefix + path;
  }

  /** Aborts the calls in progress. */
  close(): Promise<void> {
    return this.#pool.destroy();
  }
}

function codedError(error: unknown): CodedError {
  const { code, message } = toErrorRecord(error);
  if (code === 'HTTP_ADDRESS_BLOCKED') return new CodedError(code, message);
  return new CodedError(NOT_SENT.has(code) ? 'HTTP_UNREACHABLE' : 'HTTP_BROKEN', message || code, { cause: code });
}
