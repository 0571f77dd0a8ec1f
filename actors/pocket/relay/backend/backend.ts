import type { Readable } from 'node:stream';
import type { Logger } from 'pino';
import type { WebSocket } from 'ws';
import { ANSWER, type HttpRequest, type HttpResponse } from '#chain/relays/relay.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { maskUrl } from '#runtime/formats/url-text.ts';
import type { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import type { CancelSignal } from '#runtime/io/http/cancellation.ts';
import type { HttpCallResult } from '#runtime/io/http/client.ts';
import { findRequestProblem } from '../wire/http-policy.ts';
import { parseRequest } from '../wire/json-rpc.ts';
import { MethodPolicy } from '../wire/method-policy.ts';
import { findRestricted, findRestrictedBelow } from '../wire/restricted-requests.ts';
import { streamPolicyFor } from '../wire/stream-policy.ts';
import { BackendClient, type BackendRequest } from './backend-client.ts';
import { BackendMonitor, isLackOfRoom } from './backend-monitor.ts';
import { CallJoiner } from './call-joiner.ts';
import { type BackendConfig, MAX_TIMEOUT_MS } from './config.ts';
import type { BackendHealth } from './core/backend-health.ts';
import { ResponseFilter } from './response-filter.ts';

const NOTHING = new Uint8Array();

/** The result of a relay: its code and, if it was served, the filtered response. */
export interface BackendOutcome {
  readonly code: number;
  readonly response?: HttpResponse;
  /**
   * The body of a streamed response, which then has only its head. No timeout or size limit applies to it. The
   * caller must read it to its end or destroy it.
   */
  readonly stream?: Readable;
}

export interface CallOptions {
  /** Aborts the backend's request or stream, as when the gateway stops waiting. */
  readonly signal?: CancelSignal | undefined;
  /** True if the response may be a stream. */
  readonly canStream?: boolean;
  /** How long the caller waits, if it knows. No timeout of the backend's settings outlasts that. */
  readonly limitMs?: number;
}

export interface BackendOptions {
  /** Limits the responses that are arriving. */
  readonly budget: ByteBudget;
  /** True if the operator's own gateway calls it directly. That gateway's settings then decide on restricted methods. */
  readonly isPrivate: boolean;
  readonly log: Logger;
  readonly joined: { inc(calls: number): void };
  countFailure(cause: string): void;
}

/** The backend of one service. Its failures affect only its own relays. */
export class Backend {
  readonly config: BackendConfig;
  readonly #client: BackendClient;
  readonly #methods: MethodPolicy;
  readonly #isPrivate: boolean;
  readonly #filter: ResponseFilter;
  readonly #joiner: CallJoiner;
  readonly #monitor: BackendMonitor;
  #calls = 0;
  /** Requests that have outlasted the default timeout. */
  readonly #extended = new Set<BackendRequest>();

  /** @throws BACKEND_CA_UNREADABLE */
  constructor(config: BackendConfig, { budget, isPrivate, ...observers }: BackendOptions) {
    const client = new BackendClient(config, budget);
    const log = observers.log.child({ backend: maskUrl(config.url) });
    this.config = config;
    this.#client = client;
    this.#methods = new MethodPolicy(config);
    this.#isPrivate = isPrivate;
    this.#filter = new ResponseFilter(config, client.url);
    this.#joiner = new CallJoiner({ ...observers, config, client, log });
    this.#monitor = new BackendMonitor({ ...observers, config, client, log, filter: this.#filter });
  }

  /** The number of requests in progress or queued. */
  get calls(): number {
    return this.#calls;
  }

  /** The number of open streams and WebSockets. */
  get streams(): number {
    return this.#client.streams;
  }

  get health(): Pick<BackendHealth, 'state' | 'cause'> {
    return this.#monitor.health;
  }

  /** As `HttpClient.takeInterruption`. */
  takeInterruption(): boolean {
    return this.#client.takeInterruption();
  }

  /** Starts the health checks. Resolves after the first one, whatever its result. */
  watch(): Promise<void> {
    return this.#monitor.start();
  }

  /** Never rejects. */
  async call(request: HttpRequest, options: CallOptions = {}): Promise<BackendOutcome> {
    if (!this.#canForward(request)) return { code: ANSWER.REQUEST_FORBIDDEN };
    if (this.#calls >= this.config.max_queue) return { code: ANSWER.BUSY };
    this.#calls++;
    try {
      const result = await this.#send(this.#client.prepare(request), options);
      this.#monitor.onResponse(result.status);
      const response = this.#filter.response(request, result);
      if (result.stream === undefined) return { code: ANSWER.SERVED, response };
      return { code: ANSWER.SERVED, response, stream: this.#filter.stream(result.stream) };
    } catch (error) {
      this.#monitor.onError(error);
      return { code: toAnswerCode(error) };
    } finally {
      this.#calls--;
    }
  }

  /**
   * Opens a WebSocket to the backend. Never rejects. The socket is paused until the caller has added its listeners and
   * resumes it. Use it through a `BackendSocket`. The response is that to the handshake, also if it is a refusal.
   */
  async dial(
    { path, headers }: Pick<HttpRequest, 'path' | 'headers'>,
    { signal }: Pick<CallOptions, 'signal'> = {},
  ): Promise<BackendOutcome & { readonly socket?: WebSocket }> {
    const request = { method: 'GET', path, headers, body: NOTHING };
    if (!this.#canForward(request)) return { code: ANSWER.REQUEST_FORBIDDEN };
    if (this.streams >= this.config.max_streams) return { code: ANSWER.BUSY };
    try {
      const { socket, response: received } = await this.#client.dial(request, signal);
      const response = this.#filter.handshake(path, received, socket?.protocol);
      if (socket === undefined) {
        this.#monitor.onSocketRefused(response.status);
        // A refusal is not paid, so it must not carry a result.
        return { code: ANSWER.BACKEND_DOWN, ...(response.status >= 300 && { response }) };
      }
      this.#monitor.onSocketOpen();
      return { code: ANSWER.SERVED, response, socket };
    } catch (error) {
      this.#monitor.onSocketError(error);
      return { code: ANSWER.BACKEND_DOWN };
    }
  }

  /** True if the method lists allow a client's WebSocket message. */
  canSend(message: Uint8Array): boolean {
    return this.#canForward({ method: 'POST', path: '/', headers: [], body: message });
  }

  /** Masks the backend's address and credentials in one of its WebSocket messages. */
  redact(message: Uint8Array, isError = false): Uint8Array {
    return this.#filter.message(message, isError);
  }

  /** Stops the health checks. Calls in progress continue. */
  unwatch(): void {
    this.#monitor.stop();
  }

  /** Aborts the calls and HTTP streams in progress. */
  close(): Promise<void> {
    this.unwatch();
    return this.#client.close();
  }

  #canForward(request: HttpRequest): boolean {
    if (findRequestProblem(request) !== null || (!this.#isPrivate && this.#isRestricted(request))) return false;
    return !this.#methods.isActive || this.#methods.findViolation(parseRequest(request)) === null;
  }

  #isRestricted(request: HttpRequest): boolean {
    const isLifted = (name: string): boolean => this.#methods.lifts(name);
    return (
      (findRestricted(request, isLifted) ?? findRestrictedBelow(this.#client.url, request, isLifted)) !== undefined
    );
  }

  async #send(request: BackendRequest, options: CallOptions): Promise<HttpCallResult> {
    const { signal, canStream, limitMs = MAX_TIMEOUT_MS } = options;
    const ordinaryMs = Math.min(this.#client.timeoutMs, limitMs);
    let timeoutMs = ordinaryMs;
    const joining = this.#joiner.join(request, limitMs);
    if (joining !== null) {
      const startMs = performance.now();
      const result = await joining;
      if (result !== null) return result;
      timeoutMs = Math.max(1, timeoutMs - Math.round(performance.now() - startMs));
    }
    const { isStream, becomesStream } = canStream ? streamPolicyFor(request) : {};
    const extendTimeoutMs = (): number => this.#extendTimeoutMs(request, limitMs - ordinaryMs);
    try {
      return await this.#client.send(request, { timeoutMs, signal, isStream, becomesStream, extendTimeoutMs });
    } finally {
      this.#extended.delete(request);
    }
  }

  /**
   * Traces, prompts and long polls take their time, and only the gateway knows how long its client will wait. They get
   * half of the connections, so that they cannot lock out other requests.
   */
  #extendTimeoutMs(request: BackendRequest, wantedMs: number): number {
    const { timeout_ms, connections } = this.config;
    if (timeout_ms !== undefined || 2 * this.#extended.size >= connections) return 0;
    this.#extended.add(request);
    return wantedMs;
  }
}

/** BACKEND_DOWN promises that the request was not executed, so a gateway may send even a write elsewhere. */
function toAnswerCode(error: unknown): number {
  const { code, data } = toErrorRecord(error);
  if (code === 'HTTP_UNREACHABLE' || (code === 'HTTP_ABORTED' && !data.isSent)) return ANSWER.BACKEND_DOWN;
  if (isLackOfRoom(code)) return ANSWER.NO_ROOM;
  return code === 'HTTP_TOO_LARGE' ? ANSWER.ANSWER_TOO_LARGE : ANSWER.BACKEND_TIMEOUT;
}
