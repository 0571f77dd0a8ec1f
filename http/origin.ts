import type { IncomingHttpHeaders } from 'node:http';
import { Pool } from 'undici';
import { CodedError, toErrorRecord } from '../runtime/errors.ts';
import { BodyBuffer } from './body-buffer.ts';
import { type AddressGuard, createGuardedConnector } from './guarded-connector.ts';

export interface HttpCall {
  readonly method: string;
  /** With the query; it begins with a slash. */
  readonly path: string;
  /** Names and values by turns. */
  readonly headers: string[];
  readonly body: Uint8Array | null;
  /** For the whole exchange. */
  readonly timeout_ms: number;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Uint8Array;
}

/** After these nothing of the request has left. */
const NOT_SENT: ReadonlySet<string> = new Set([
  ...['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH'],
  ...['UND_ERR_CONNECT_TIMEOUT', 'ERR_TLS_CERT_ALTNAME_INVALID', 'UND_ERR_DESTROYED'],
]);
const CONNECT_TIMEOUT_ms = 3_000;

export interface OriginOptions {
  readonly connections: number;
  /** The largest response body. */
  readonly maxBytes: number;
  /** Checks the resolved address of every connection. Required if someone other than the operator chose the URL. */
  readonly guard?: AddressGuard;
}

/** One server, with kept connections. Answers come whole, within a size and a time. */
export class HttpOrigin {
  /** What stands before the path of every call, without a slash at the end. */
  readonly #prefix: string;
  readonly #pool: Pool;
  readonly #maxBytes: number;

  /** @param url with or without a path, which all calls go below */
  constructor(url: string, { connections, maxBytes, guard }: OriginOptions) {
    const parsed = new URL(url);
    this.#prefix = parsed.pathname.replace(/\/+$/, '');
    this.#maxBytes = maxBytes;
    // Times are measured here, for the whole exchange.
    const timeouts = { headersTimeout: 0, bodyTimeout: 0, connectTimeout: CONNECT_TIMEOUT_ms };
    const connector = guard && { connect: createGuardedConnector(parsed, guard, CONNECT_TIMEOUT_ms) };
    this.#pool = new Pool(parsed.origin, { connections, pipelining: 1, ...timeouts, ...connector });
  }

  /** @throws HTTP_UNREACHABLE, HTTP_ADDRESS_BLOCKED, HTTP_TIMEOUT, HTTP_TOO_LARGE, HTTP_BROKEN */
  call({ method, path, headers, body, timeout_ms }: HttpCall): Promise<HttpAnswer> {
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
      const timer = setTimeout(() => fail('HTTP_TIMEOUT', `no answer within ${timeout_ms} ms`), timeout_ms);
      this.#pool.dispatch(
        { method: method as 'GET', path: this.#pathOf(path), headers, body },
        {
          onRequestStart(controller) {
            stop = (reason) => controller.abort(reason);
            // Its time was over while it waited for a connection.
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
            if (length > maxBytes) fail('HTTP_TOO_LARGE', `the answer has more than ${maxBytes} bytes`);
            else chunks.add(chunk);
          },
          onResponseEnd: () => end(),
          onResponseError: (_controller, error) => end(codedError(error)),
        },
      );
    });
  }

  /** A URL with a path is itself what `/` asks for: many servers take no slash after it. */
  #pathOf(path: string): string {
    // A server that parses `//host/path` as a URL would take the first segment for the host.
    if (this.#prefix === '') return path.replace(/^[/\\]+/, '/');
    const isRoot = path === '/' || path.startsWith('/?');
    return isRoot ? this.#prefix + path.slice(1) : this.#prefix + path;
  }

  /** Cuts what is under way. */
  close(): Promise<void> {
    return this.#pool.destroy();
  }
}

function codedError(error: unknown): CodedError {
  const { code, message } = toErrorRecord(error);
  if (code === 'HTTP_ADDRESS_BLOCKED') return new CodedError(code, message);
  return new CodedError(NOT_SENT.has(code) ? 'HTTP_UNREACHABLE' : 'HTTP_BROKEN', message || code, { cause: code });
}
