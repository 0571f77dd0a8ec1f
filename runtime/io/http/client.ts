import type { IncomingHttpHeaders } from 'node:http';
import type { Readable } from 'node:stream';
import { type Dispatcher, Pool } from 'undici';
import { CodedError, toErrorRecord } from '../../errors.ts';
import { BodyBuffer } from './body-buffer.ts';
import { BodyStream } from './body-stream.ts';
import { type ByteBudget, shareFor } from './byte-budget.ts';
import type { CancelSignal } from './cancellation.ts';
import { type ConnectOptions, createConnector } from './connector.ts';

export interface HttpCall {
  readonly method: string;
  /** Starts with a slash and includes the query. */
  readonly path: string;
  /** Alternating names and values. */
  readonly headers: string[];
  readonly body: Uint8Array | null;
  /** Covers the whole exchange, including the wait for a connection. */
  readonly timeoutMs: number;
  readonly signal?: CancelSignal | undefined;
  /** Replaces the client's limit for this response. */
  readonly maxBytes?: number;
  /** Called when `timeoutMs` has passed. Returns how much longer to wait. */
  readonly extendTimeoutMs?: (() => number) | undefined;
  /** If it returns true, the call resolves at once with a `stream`, which has no timeout or size limit. */
  readonly isStream?: ((status: number, headers: IncomingHttpHeaders) => boolean) | undefined;
  /** The same, but called repeatedly while a response without a `content-length` stays open. */
  readonly becomesStream?: ((response: OpenResponse) => boolean) | undefined;
}

interface OpenResponse {
  readonly status: number;
  /** The time since the head. Infinite if the response has reached the timeout or the size limit. */
  readonly openMs: number;
  readonly receivedBytes: number;
  readonly body: Pick<BodyBuffer, 'bytes'>;
}

export interface HttpCallResult {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Uint8Array;
  /** Takes the place of the body. The caller must read it to its end or destroy it. */
  readonly stream?: Readable;
}

/** How often `becomesStream` is called. */
const STREAM_CHECK_MS = 250;
/** Even btcd, which closes each connection itself, takes longer to restart. Under steady traffic its gaps are shorter. */
const RESTART_MS = 50;
const EMPTY = new Uint8Array();

export interface HttpClientOptions extends ConnectOptions {
  readonly connections: number;
  /** The largest response body. */
  readonly maxBytes: number;
  /** Limits the responses that are arriving. Several clients can share it. */
  readonly budget?: ByteBudget | undefined;
  /** How long an unused connection stays open, unless the server names a time. By default 4 s. */
  readonly idleMs?: number;
}

/** A pooled HTTP client for one server. Responses are buffered within a size limit and a timeout. */
export class HttpClient {
  /** Prepended to every path. It has no trailing slash. */
  readonly #prefix: string;
  readonly #pool: Pool;
  readonly #maxBytes: number;
  readonly #budget: ByteBudget | undefined;
  #openConnections = 0;
  #lastCloseMs = performance.now();
  #isBroken = false;

  /** @param url its path is prepended to every call. The caller must reject untrusted paths with dot segments. */
  constructor(url: string, { connections, maxBytes, budget, idleMs, guard, ca }: HttpClientOptions) {
    const parsed = new URL(url);
    this.#prefix = parsed.pathname.replace(/\/+$/, '');
    this.#maxBytes = maxBytes;
    this.#budget = budget;
    // undici's timeouts are off, because `call` times the whole exchange.
    const timeouts = { headersTimeout: 0, bodyTimeout: 0, ...(idleMs && { keepAliveTimeout: idleMs }) };
    const connect = createConnector(parsed, { guard, ca });
    // A pool that expects HTTP/2 holds back all calls until its first TLS handshake has ended.
    this.#pool = new Pool(parsed.origin, { connections, pipelining: 1, allowH2: false, ...timeouts, connect })
      .on('connect', () => this.#openConnections++)
      .on('connectionError', () => this.#noteEnd(true))
      .on('disconnect', (_origin, _targets, { code }) => {
        this.#openConnections--;
        // undici has this code for a connection that it closes itself: idle, aborted, or after `connection: close`.
        this.#noteEnd(code !== 'UND_ERR_INFO');
      });
  }

  /**
   * True if the server may have restarted since the last call of this method: all connections to it have broken, or none
   * has been open for a while.
   */
  takeInterruption(): boolean {
    if (!this.#isBroken && (this.#openConnections > 0 || performance.now() - this.#lastCloseMs < RESTART_MS))
      return false;
    this.#isBroken = false;
    this.#lastCloseMs = performance.now();
    return true;
  }

  #noteEnd(isFailure: boolean): void {
    this.#lastCloseMs = performance.now();
    this.#isBroken ||= isFailure && this.#openConnections === 0;
  }

  /**
   * @throws HTTP_UNREACHABLE or HTTP_ADDRESS_BLOCKED if no part of the request was sent; HTTP_TIMEOUT, HTTP_TOO_LARGE,
   * HTTP_NO_ROOM or HTTP_BROKEN if it may have been; HTTP_ABORTED, whose `data.isSent` tells. `data.cause` is the code of the
   * underlying error, such as ECONNREFUSED.
   */
  call(call: HttpCall): Promise<HttpCallResult> {
    const { method, path, headers, body, signal, maxBytes = this.#maxBytes } = call;
    if (signal?.aborted) return Promise.reject(aborted(false));
    return new Promise((resolve, reject) => {
      const exchange = new Exchange(call, maxBytes, this.#budget, resolve, reject);
      this.#pool.dispatch({ method: method as 'GET', path: this.#pathOf(path), headers, body }, exchange);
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

/** One request and its response. */
class Exchange implements Dispatcher.DispatchHandler {
  readonly #call: HttpCall;
  readonly #maxBytes: number;
  readonly #budget: ByteBudget | undefined;
  readonly #resolve: (result: HttpCallResult) => void;
  readonly #reject: (error: Error) => void;
  #timer: NodeJS.Timeout;
  #extensionMs = 0;
  /** Set if the response may still become a stream. */
  #streamCheck: NodeJS.Timeout | undefined;
  #body = new BodyBuffer();
  #length = 0;
  /** The part of the budget that the body holds. */
  #reservedBytes = 0;
  #status = 0;
  #headers: IncomingHttpHeaders = {};
  #stream: BodyStream | undefined;
  /** undici provides it just before it writes the request to an open connection. */
  #controller: Dispatcher.DispatchController | undefined;
  #isOver = false;
  readonly #onAbort = (): void => {
    // A server that hangs must not look healthy only because its callers give up during the extension.
    if (this.#extensionMs > 0 && this.#stream === undefined)
      this.#fail(new CodedError('HTTP_TIMEOUT', 'No response before the caller gave up.'));
    else this.#fail(aborted(this.#controller !== undefined));
  };

  constructor(
    call: HttpCall,
    maxBytes: number,
    budget: ByteBudget | undefined,
    resolve: (result: HttpCallResult) => void,
    reject: (error: Error) => void,
  ) {
    this.#call = call;
    this.#maxBytes = maxBytes;
    this.#budget = budget;
    this.#resolve = resolve;
    this.#reject = reject;
    this.#timer = setTimeout(() => this.#timeOut(), call.timeoutMs);
    call.signal?.addEventListener('abort', this.#onAbort);
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    // The call ended while it waited for a connection.
    if (this.#isOver) controller.abort(new Error('too late'));
  }

  /** undici hands over the socket of a tunnel or an upgrade and no longer manages it. */
  onRequestUpgrade(_controller: unknown, _status: number, _headers: unknown, socket: Readable): void {
    socket.on('error', () => undefined).destroy();
    if (this.#finish()) this.#reject(new CodedError('HTTP_BROKEN', 'The server switched to another protocol.'));
  }

  onResponseStart(_controller: unknown, status: number, headers: IncomingHttpHeaders): void {
    this.#status = status;
    this.#headers = headers;
    if (status < 200) return;
    if (this.#call.isStream?.(status, headers)) {
      this.#startStream();
    } else if (this.#call.becomesStream !== undefined && headers['content-length'] === undefined) {
      let checks = 0;
      this.#streamCheck = setInterval(() => this.#tryStream(++checks * STREAM_CHECK_MS), STREAM_CHECK_MS);
    }
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    if (this.#stream !== undefined) {
      if (!this.#stream.push(chunk)) controller.pause();
      return;
    }
    this.#length += chunk.length;
    this.#body.add(chunk);
    if (this.#length <= this.#maxBytes) this.#reserve();
    else if (!this.#tryStream(Number.POSITIVE_INFINITY))
      this.#fail(new CodedError('HTTP_TOO_LARGE', `The response exceeds ${this.#maxBytes} bytes.`));
  }

  /** A body of a known length reserves all of it at once, so that no response is dropped when it has nearly arrived. */
  #reserve(): void {
    if (this.#budget === undefined || this.#length <= this.#reservedBytes) return;
    const statedBytes = Math.min(Number(this.#headers['content-length']) || 0, this.#maxBytes);
    const bytes = Math.max(statedBytes, this.#length);
    if (this.#budget.take(bytes - this.#reservedBytes, shareFor(bytes))) this.#reservedBytes = bytes;
    else if (!this.#tryStream(Number.POSITIVE_INFINITY))
      this.#fail(new CodedError('HTTP_NO_ROOM', 'Too many large responses are arriving.'));
  }

  #release(): void {
    this.#budget?.release(this.#reservedBytes);
    this.#reservedBytes = 0;
  }

  onResponseEnd(): void {
    if (!this.#finish()) return;
    if (this.#stream !== undefined) this.#stream.push(null);
    else this.#resolve({ status: this.#status, headers: this.#headers, body: this.#body.bytes() });
  }

  onResponseError(_controller: unknown, error: Error): void {
    const { code, message } = toErrorRecord(error);
    const known = this.#controller === undefined ? 'HTTP_UNREACHABLE' : 'HTTP_BROKEN';
    if (code === 'HTTP_ADDRESS_BLOCKED') this.#fail(new CodedError(code, message));
    else this.#fail(new CodedError(known, message || code, { cause: code }));
  }

  /** Returns true if the response has become a stream. */
  #tryStream(openMs: number): boolean {
    const response = { status: this.#status, openMs, receivedBytes: this.#length, body: this.#body };
    if (this.#streamCheck === undefined || !this.#call.becomesStream?.(response)) return false;
    this.#startStream();
    return true;
  }

  #startStream(): void {
    const controller = this.#controller!;
    this.#release();
    clearTimeout(this.#timer);
    clearInterval(this.#streamCheck);
    this.#stream = new BodyStream({
      resume: () => controller.resume(),
      destroy: () => {
        if (this.#finish()) controller.abort(aborted(true));
      },
    });
    if (this.#length > 0) this.#stream.push(this.#body.bytes());
    this.#body = new BodyBuffer();
    this.#resolve({ status: this.#status, headers: this.#headers, body: EMPTY, stream: this.#stream });
  }

  /** A request that has been sent can get more time, once. */
  #tryExtension(): boolean {
    if (this.#controller === undefined || this.#extensionMs > 0) return false;
    this.#extensionMs = this.#call.extendTimeoutMs?.() ?? 0;
    if (this.#extensionMs === 0) return false;
    this.#timer = setTimeout(() => this.#timeOut(), this.#extensionMs);
    return true;
  }

  #timeOut(): void {
    if (this.#tryExtension() || this.#tryStream(Number.POSITIVE_INFINITY)) return;
    const limit = `within ${this.#call.timeoutMs + this.#extensionMs} ms.`;
    if (this.#controller !== undefined) this.#fail(new CodedError('HTTP_TIMEOUT', `No response ${limit}`));
    else this.#fail(new CodedError('HTTP_UNREACHABLE', `No connection ${limit}`, { cause: 'ETIMEDOUT' }));
  }

  #fail(error: CodedError): void {
    if (!this.#finish()) return;
    if (this.#stream === undefined) this.#reject(error);
    else if (error.code === 'HTTP_ABORTED') this.#stream.destroy(error);
    else this.#stream.breakOff(error);
    this.#controller?.abort(error);
  }

  /** Returns false if the exchange had already ended. */
  #finish(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#release();
    clearInterval(this.#streamCheck);
    clearTimeout(this.#timer);
    this.#call.signal?.removeEventListener('abort', this.#onAbort);
    return true;
  }
}

function aborted(isSent: boolean): CodedError {
  return new CodedError('HTTP_ABORTED', 'The caller aborted the request.', { isSent });
}
