import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import {
  HEIGHT_HEADER,
  NETWORK_HEADER,
  PARAMS_HEADER,
  type RequestOf,
  type ResponseOf,
  type ResponseSchema,
  type Route,
  SYNCING_HEADER,
} from '../routes/route.ts';
import { type Abortable, Deadline, sleep } from './abort.ts';
import { begin, decide, type Observation, type Verdict } from './core/failover.ts';
import type { Endpoint } from './endpoint.ts';
import { checkArgument, checkTimeout, retryAfterMs } from './errors.ts';
import { parseAnswer, responseError } from './node-error.ts';
import { checkPosition, NodePool } from './node-pool.ts';
import { Slots } from './slots.ts';
import {
  fetchTransport,
  headerOf,
  type NodePosition,
  type NodeUrls,
  type ObservedChain,
  readBody,
  type Transport,
  type TransportResponse,
} from './transport.ts';

/** The largest valid response is an 8 MB block in hex. */
const MAX_ANSWER_BYTES = 64 * 1024 * 1024;
const DEFAULT_TIMEOUT_MS = 10_000;
const DEFAULT_RETRIES = 5;
/** A browser opens six HTTP/1.1 connections to a host, and a program's own transport may have as few. */
const FEW_CONNECTIONS = 6;
/** The requests in flight, apart from waits for a commit. By default, a node refuses more queries than this. */
const MAX_REQUESTS = 64;
/** The waits for a commit. Each takes a socket, and by default a node holds 10,000 for all of its clients. */
const MAX_WAITS = 1_000;
/** The time for the request that compares the heights of several URLs. */
const PROBE_TIMEOUT_MS = 2_000;

/** The fields of a request that select a state or a block. */
const HEIGHT_FIELDS = ['height', 'to_height'];
const HEIGHT_FIX =
  "1 or more, or left out for the latest block. An account's genesis balance is its first balance change";

const SUBMIT_PREFIX = '/v1/client/broadcast_';
const WAIT_PATH = `${SUBMIT_PREFIX}tx_commit`;
/** The route `getHeight` without its schema, so that a page which only reads the height needs no zod. */
const HEIGHT_PATH = '/v1/query/height';
const heightSchema: ResponseSchema<bigint> = {
  safeParse(json) {
    const height = toHeight(Object(json).height);
    return height === undefined ? { success: false } : { success: true, data: BigInt(height) };
  },
};

export interface ConnectionOptions {
  /** The time for one try of a request, including its response. Default: 10 s. */
  readonly timeoutMs?: number | undefined;
  /** How often a request is repeated at each URL. Default: 5. */
  readonly retries?: number | undefined;
  /** The largest response. Default: 64 MiB. */
  readonly maxBytes?: number | undefined;
  /** The network to use and to sign for. Set it unless you trust the node, which otherwise chooses. */
  readonly networkId?: string | undefined;
  /** Sent with every request to every URL, such as the API key of a proxy. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /**
   * Sends one HTTP request, for example through a proxy. It should return the response's `headers`. Default: `fetch`.
   */
  readonly transport?: Transport | undefined;
  /**
   * The most requests in flight. Half may wait for commits. Default: 64, and 1,000 waits (3 in a browser or with a
   * `transport`).
   */
  readonly connections?: number | undefined;
}

export interface RequestOptions extends Abortable {
  /** Replaces the client's `timeoutMs` for each request of this call. */
  readonly timeoutMs?: number | undefined;
  /** Replaces the client's `retries` for each request of this call. */
  readonly retries?: number | undefined;
}

export interface CallOptions extends RequestOptions {
  /** Replaces the client's `maxBytes`. */
  readonly maxBytes?: number | undefined;
  /** Refuses the response of a node that names another network. */
  readonly requiredNetwork?: string | undefined;
  /** Refuses the response of a node that reports a lower height. */
  readonly requiredHeight?: bigint | number | undefined;
  /** Refuses a response or error whose content shows that its node is behind. */
  readonly isBehind?: ((result: unknown) => boolean) | undefined;
  /** Looks for a node with a better result than this response or error. If there is none, this one stands. */
  readonly isInsufficient?: ((result: unknown) => boolean) | undefined;
  /** True if a response or error says that its node lacks the data. The other URLs are asked once before it stands. */
  readonly isMissing?: ((result: unknown) => boolean) | undefined;
  /** Tries only the best URL, once. The response of a node that is behind is an error. */
  readonly isSingleTry?: boolean | undefined;
  /** Waits in the line of the submissions instead of behind queries, because a transaction's lifetime is running. */
  readonly isUrgent?: boolean | undefined;
  /** Called with the response or error of each try, even if another try replaces it. */
  readonly onTry?: ((result: unknown, position: NodePosition) => void) | undefined;
}

/** The result of one try. The position is empty if no node responded. */
type Outcome<T> = { readonly position: NodePosition } & ({ readonly value: T } | { readonly error: CodedError });

interface Exchange<T> extends CallOptions {
  readonly path: string;
  /** The body of a POST request; null for GET. */
  readonly json: string | null;
  /** Converts a successful response. */
  read(response: TransportResponse, endpoint: Endpoint, deadline: Deadline): Promise<T>;
  /** Set if the result keeps its connection and its deadline. It closes a result that is not used. */
  close?(value: T): void;
}

/**
 * Sends requests to the nodes of one network, or to their proxies. It repeats a request that fails, and prefers a node
 * that has every block that it has seen. Two requests may reach different nodes, so never combine their responses,
 * unless both name the same height.
 *
 * Every method throws NODE_UNREACHABLE, NODE_TIMEOUT, NODE_ANSWER, NODE_WRONG_NETWORK, ABORTED and the node's codes.
 */
export class Connection {
  /** The advice in NODE_UNREACHABLE. */
  protected unreachableFix =
    'Check the URL and that the node is running. A web page must be listed in rpc.cors_origins';
  /** The errors that every request treats as `isMissing`. */
  protected missingCodes: readonly string[] = [];
  readonly #pool: NodePool;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #timeoutMs: number;
  readonly #retries: number;
  readonly #maxBytes: number;
  readonly #connections: number;
  readonly #maxRequests: number;
  /** A request needs a slot of both, and a wait for a commit only one of the second. */
  readonly #requestSlots: Slots;
  readonly #connectionSlots: Slots;
  readonly #transport: Transport;

  /** @param urls each may have a path, and a query or a login for a proxy. @throws ARGUMENT_INVALID */
  constructor(urls: NodeUrls, options: ConnectionOptions = {}) {
    const { timeoutMs = DEFAULT_TIMEOUT_MS, maxBytes = MAX_ANSWER_BYTES, transport = fetchTransport } = options;
    checkArgument(maxBytes > 0, 'maxBytes', 'a positive number');
    const isUnlimited = transport === fetchTransport && !('location' in globalThis);
    this.#connections = options.connections ?? (isUnlimited ? Number.POSITIVE_INFINITY : FEW_CONNECTIONS);
    checkArgument(this.#connections >= 1, 'connections', '1 or more');
    this.#pool = new NodePool(urls, options.networkId);
    this.#headers = { ...options.headers };
    this.#timeoutMs = checkTimeout('timeoutMs', timeoutMs);
    this.#retries = checkRetries(options.retries ?? DEFAULT_RETRIES);
    this.#maxBytes = maxBytes;
    this.#transport = transport;
    // FEW_CONNECTIONS is only a guess. It limits the waits, which would block a small pool, and does not slow a large one.
    const stated = Math.floor(Math.min(options.connections ?? Number.POSITIVE_INFINITY, MAX_REQUESTS + MAX_WAITS));
    this.#maxRequests = Math.min(stated, MAX_REQUESTS);
    this.#requestSlots = new Slots(this.#maxRequests, timeoutMs);
    this.#connectionSlots = new Slots(stated, timeoutMs);
  }

  /** The URLs for display, without logins and queries. */
  get url(): string {
    return this.#pool.name;
  }

  /** With more than one, two requests may reach different nodes. */
  get urlCount(): number {
    return this.#pool.size;
  }

  /** True once any URL has responded, even with an error. */
  get hasResponded(): boolean {
    return this.#pool.hasResponded;
  }

  get observed(): ObservedChain {
    return this.#pool.observed;
  }

  /** These options, or their defaults. */
  get limits(): { readonly timeoutMs: number; readonly connections: number } {
    return { timeoutMs: this.#timeoutMs, connections: this.#connections };
  }

  /** How many ordinary requests can be in flight, and how many waits for a commit leave room for them. */
  get capacity(): { readonly requests: number; readonly waits: number } {
    return { requests: this.#maxRequests, waits: Math.min(Math.floor(this.#connections / 2), MAX_WAITS) };
  }

  /** Sends a request to a route of the table, and returns the validated response. */
  call<R extends Route>(
    route: R,
    ...[request, options]: undefined extends RequestOf<R>
      ? [request?: undefined, options?: CallOptions]
      : [request: RequestOf<R>, options?: CallOptions]
  ): Promise<ResponseOf<R>> {
    const isPost = route.method === 'POST';
    const path = isPost ? route.path : pathWithQuery(route.path, request ?? {});
    return this.requestJson(path, isPost ? (request ?? {}) : null, route.response, options);
  }

  /** The latest committed height. */
  height(options?: RequestOptions): Promise<bigint> {
    return this.requestJson(HEIGHT_PATH, null, heightSchema, options);
  }

  /** Returns the raw response body of any route. */
  async get(path: string, options?: RequestOptions): Promise<string> {
    return textOf(await this.requestBytes(path, null, options));
  }

  /** Like `get`, for a POST request with a JSON body. */
  async post(path: string, body: unknown, options?: RequestOptions): Promise<string> {
    return textOf(await this.requestBytes(path, toJson(body), options));
  }

  /** The parsed response of any GET route. */
  async getJson(path: string, options?: RequestOptions): Promise<unknown> {
    return parseAnswer(this.url, await this.get(path, options));
  }

  /** The parsed response of any POST route. */
  async postJson(path: string, body: unknown, options?: RequestOptions): Promise<unknown> {
    return parseAnswer(this.url, await this.post(path, body, options));
  }

  /** Sends a POST, or a GET if the body is null, and validates the response. */
  async requestJson<T>(path: string, body: unknown, schema: ResponseSchema<T>, options: CallOptions = {}): Promise<T> {
    const read = this.#jsonReader(path, schema, options);
    const send = (sent: unknown) =>
      this.#request({ ...options, path, json: sent === null ? null : toJson(sent), read });
    const zero = HEIGHT_FIELDS.find((name) => [0, 0n].includes(Object(body)[name]));
    if (zero === undefined) return send(body);
    // No request can name the genesis. It is the latest state until the first block, which shows only afterwards.
    const answer = send({ ...Object(body), [zero]: undefined });
    await answer.catch(() => undefined);
    const { signal, timeoutMs, retries } = options;
    const isAtGenesis = this.observed.height === 0 && (await this.height({ signal, timeoutMs, retries })) === 0n;
    checkArgument(isAtGenesis, zero === 'height' ? zero : 'toHeight', HEIGHT_FIX);
    return answer;
  }

  /** @param json the body of a POST request; null for GET */
  requestBytes(path: string, json: string | null, options: CallOptions = {}): Promise<Uint8Array> {
    return this.#request({ ...options, path, json, read: (response) => this.#read(response, options) });
  }

  /**
   * Yields a streaming response as text. A failure before the response begins is retried. A later one ends the stream.
   * @param silenceMs the longest wait for more. The time that the caller takes between two parts does not count.
   */
  async *stream(path: string, silenceMs: number, options: CallOptions = {}): AsyncGenerator<string, void> {
    const { body, endpoint, deadline } = await this.#request({
      ...options,
      path,
      json: null,
      timeoutMs: Math.min(silenceMs, this.#timeoutMs),
      read: async ({ body }, endpoint, deadline) => ({ body, endpoint, deadline }),
      close: ({ deadline }) => deadline.cancel(),
    });
    const wait = (): void => deadline.start(silenceMs, () => timeoutError(endpoint, path, silenceMs));
    const decoder = new TextDecoder();
    try {
      wait();
      for await (const chunk of body) {
        deadline.pause();
        yield decoder.decode(chunk, { stream: true });
        wait();
      }
    } catch (error) {
      throw this.#failure(error, endpoint, deadline);
    } finally {
      deadline.release();
    }
  }

  /** @throws NODE_WRONG_NETWORK if the URLs serve several networks, and no `networkId` chooses one */
  protected async checkOneNetwork(): Promise<void> {
    await this.#rank();
    this.#pool.checkUnambiguous();
  }

  /**
   * Waits for a slot, which no timeout counts. A request keeps it during its pauses, so a busy node slows the whole
   * client down. Submissions have a line of their own, because they expire.
   */
  #request<T>(exchange: Exchange<T>): Promise<T> {
    const { path, signal, isUrgent = path.startsWith(SUBMIT_PREFIX) } = exchange;
    const send = (): Promise<T> => this.#connectionSlots.run(() => this.#send(exchange), signal, isUrgent);
    return path === WAIT_PATH ? send() : this.#requestSlots.run(send, signal, isUrgent);
  }

  /** Performs what `core/failover.ts` decides. */
  async #send<T>(exchange: Exchange<T>): Promise<T> {
    let step = begin<Endpoint, Outcome<T>>(checkRetries(exchange.retries ?? this.#retries), !!exchange.isSingleTry);
    /** The outcomes that may hold a connection. */
    const open = new Set<Outcome<T>>();
    try {
      while (step.action.type === 'rank' || step.action.type === 'try') {
        closeExcept(open, exchange, step.state.missing, step.state.fallback);
        const observation =
          step.action.type === 'rank' ? await this.#rank() : await this.#observe(step.action, step.state, exchange);
        if (observation.type === 'tried') open.add(observation.outcome);
        step = decide(step.state, observation);
        if (step.avoided) step.avoided.isAvoided = true;
      }
      const { action } = step;
      if (action.type === 'throw') throw action.error;
      if (action.type === 'adopt') this.#pool.adopt(action.outcome.position);
      open.delete(action.outcome);
      return unwrap(action.outcome);
    } finally {
      closeExcept(open, exchange);
    }
  }

  async #rank(): Promise<Observation<Endpoint, never>> {
    const urls = await this.#pool.ranked((endpoint) => this.#probe(endpoint));
    return { type: 'ranked', urls, nowMs: performance.now() };
  }

  async #observe<T>(
    { url, pauseMs }: { url: Endpoint; pauseMs: number },
    { isLeaving }: { isLeaving: boolean },
    exchange: Exchange<T>,
  ): Promise<Observation<Endpoint, Outcome<T>>> {
    if (pauseMs > 0) await sleep(pauseMs, exchange.signal);
    const minHeight = this.#pool.height;
    const outcome = await this.#try(url, exchange, isLeaving);
    exchange.onTry?.(resultOf(outcome), outcome.position);
    const verdict = this.#classify(url, outcome, exchange, minHeight);
    return {
      type: 'tried',
      url,
      outcome,
      verdict,
      hasResponded: url.hasResponded,
      retryAfterMs: verdict.kind === 'failed' ? retryAfterMs(verdict.error) : 0,
      fraction: 'error' in verdict ? Math.random() : 0,
      nowMs: performance.now(),
    };
  }

  /** Also records the node's position. @param minHeight the pool's height when the request was sent */
  #classify<T>({ name }: Endpoint, outcome: Outcome<T>, options: CallOptions, minHeight: number): Verdict {
    const [{ position }, result] = [outcome, resultOf(outcome)];
    const lacking = () => new CodedError('NODE_BEHIND', `${name} lacks what is needed.`);
    const ruledOut =
      checkPosition(name, position, options.requiredNetwork, options.requiredHeight) ??
      (options.isBehind?.(result) ? lacking() : null);
    if (ruledOut !== null) return { kind: 'objected', error: ruledOut, isUsable: false };
    const objection =
      this.#pool.check(name, position, minHeight) ??
      (options.isInsufficient?.(result) || this.#pool.doubts(position) ? lacking() : null);
    if (objection !== null) return { kind: 'objected', error: objection, isUsable: this.#pool.canAdopt(position) };
    const error = 'error' in outcome ? outcome.error : null;
    if (options.isMissing?.(result) || this.missingCodes.includes(error?.code ?? '')) return { kind: 'missing' };
    return error === null ? { kind: 'served' } : { kind: 'failed', error };
  }

  /**
   * @param isLeaving closes the connection afterwards, because a TCP balancer would keep it on the same node
   * @throws ABORTED, ARGUMENT_INVALID
   */
  async #try<T>(endpoint: Endpoint, exchange: Exchange<T>, isLeaving = false): Promise<Outcome<T>> {
    const { path, json, read } = exchange;
    const timeoutMs = checkTimeout('timeoutMs', exchange.timeoutMs ?? this.#timeoutMs);
    const deadline = new Deadline(exchange.signal);
    let position: NodePosition = {};
    try {
      // Covers the whole request, so that a trickling response also times out.
      deadline.start(timeoutMs, () => timeoutError(endpoint, path, timeoutMs));
      const response = await this.#transport({
        url: endpoint.urlOf(path),
        method: json === null ? 'GET' : 'POST',
        headers: {
          ...endpoint.headers,
          ...this.#headers,
          ...(json !== null && { 'content-type': 'application/json' }),
          ...(isLeaving && { connection: 'close' }),
        },
        body: json,
        signal: deadline.signal,
        maxBytes: exchange.maxBytes,
      });
      endpoint.hasResponded = true;
      const { status } = response;
      const reported = positionOf(response);
      if (status < 200 || status >= 300) {
        const text = textOf(await this.#read(response, {}));
        const retryAfter = headerOf(response, 'retry-after');
        position = reported;
        const data = { status, url: endpoint.name, ...(retryAfter !== undefined && { retryAfter }) };
        throw responseError(text, data, (quoted) => endpoint.redact(quoted));
      }
      const value = await read(response, endpoint, deadline);
      if (exchange.close) deadline.pause();
      else deadline.release();
      return { position: reported, value };
    } catch (error) {
      deadline.release();
      return { position, error: this.#failure(error, endpoint, deadline) };
    }
  }

  /** The height is read from the body, because a proxy may drop the headers. */
  async #probe(endpoint: Endpoint): Promise<NodePosition> {
    const outcome = await this.#try(endpoint, {
      path: HEIGHT_PATH,
      json: null,
      timeoutMs: Math.min(PROBE_TIMEOUT_MS, this.#timeoutMs),
      read: this.#jsonReader(HEIGHT_PATH, heightSchema, {}),
    });
    return { ...outcome.position, height: Number(unwrap(outcome)) };
  }

  #jsonReader<T>(path: string, schema: ResponseSchema<T>, options: CallOptions): Exchange<T>['read'] {
    return async (response, { name }) => {
      const parsed = schema.safeParse(parseAnswer(name, textOf(await this.#read(response, options))));
      if (parsed.success) return parsed.data;
      throw new CodedError(
        'NODE_ANSWER',
        `${name}${path} returned an unexpected response. Is it a node of Potoroo 1.0.0 or later?`,
      );
    };
  }

  async #read(response: TransportResponse, { maxBytes = this.#maxBytes }: CallOptions): Promise<Uint8Array> {
    const body = await readBody(response, maxBytes);
    if (body === null) throw new CodedError('NODE_ANSWER', `the response exceeds ${maxBytes} bytes`);
    return body;
  }

  #failure(error: unknown, endpoint: Endpoint, { signal }: Deadline): CodedError {
    if (signal.aborted) return signal.reason;
    if (error instanceof CodedError) return error;
    // Node's fetch puts the reason into the cause.
    const { code, message } = toErrorRecord((error as Error | undefined)?.cause ?? error);
    const text = `cannot connect to ${endpoint.name} (${endpoint.redact(message)}). ${this.unreachableFix}`;
    const data = { url: endpoint.name, isRefused: code === 'ECONNREFUSED' || code === 'ENOTFOUND' };
    // A transport's error may hold the request.
    return new CodedError('NODE_UNREACHABLE', text, data, endpoint.hasSecrets ? {} : { cause: error });
  }
}

function closeExcept<T>(open: Set<Outcome<T>>, { close }: Exchange<T>, ...kept: (Outcome<T> | undefined)[]): void {
  for (const outcome of open) {
    if (kept.includes(outcome)) continue;
    open.delete(outcome);
    if ('value' in outcome) close?.(outcome.value);
  }
}

function resultOf<T>(outcome: Outcome<T>): T | CodedError {
  return 'value' in outcome ? outcome.value : outcome.error;
}

function unwrap<T>(outcome: Outcome<T>): T {
  if ('error' in outcome) throw outcome.error;
  return outcome.value;
}

function checkRetries(retries: number): number {
  checkArgument(Number.isSafeInteger(retries) && retries >= 0, 'retries', 'a whole number, 0 or more');
  return retries;
}

function timeoutError({ name }: Endpoint, path: string, ms: number): CodedError {
  return new CodedError('NODE_TIMEOUT', `${name} did not respond to ${path} within ${ms} ms`);
}

function positionOf(response: TransportResponse): NodePosition {
  return {
    network: headerOf(response, NETWORK_HEADER),
    height: toHeight(headerOf(response, HEIGHT_HEADER)),
    paramsHeight: toHeight(headerOf(response, PARAMS_HEADER)),
    isSyncing: headerOf(response, SYNCING_HEADER) !== undefined,
  };
}

function toHeight(value: unknown): number | undefined {
  return /^\d{1,15}$/.test(String(value)) ? Number(value) : undefined;
}

/** Fills the path's parameters from a request, and puts its other fields into the query. */
function pathWithQuery(template: string, request: object): string {
  const query = new URLSearchParams();
  let path = template;
  for (const [name, value] of Object.entries(request)) {
    if (template.split('/').includes(`:${name}`)) path = path.replace(`:${name}`, encodeURIComponent(value));
    else if (value !== undefined) query.set(name, String(value));
  }
  return String(query) === '' ? path : `${path}?${query}`;
}

/** The API takes heights and IDs as JSON numbers. */
function toJson(body: unknown): string {
  return JSON.stringify(body, (_key, value) => (typeof value === 'bigint' ? Number(value) : value));
}

/** Keeps a byte order mark, because callers hash some responses. */
const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true });

function textOf(bytes: Uint8Array): string {
  return UTF8.decode(bytes);
}
