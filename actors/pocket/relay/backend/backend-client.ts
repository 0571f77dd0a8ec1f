import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { WebSocket } from 'ws';
import type { HttpHeader, HttpRequest } from '#chain/relays/relay.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import type { CancelSignal } from '#runtime/io/http/cancellation.ts';
import { type HttpCall, type HttpCallResult, HttpClient } from '#runtime/io/http/client.ts';
import { openSocket } from '#runtime/io/http/connector.ts';
import { decodeBody, decodeStream } from '#runtime/io/http/content-coding.ts';
import { createAgent } from '#runtime/io/http/proxy/tunnel.ts';
import { BackendUrl } from '#runtime/io/http/upstream/backend-url.ts';
import { filterRequestHeaders, normalizeHeaderName } from '../wire/http-policy.ts';
import { type BackendConfig, DEFAULT_TIMEOUT_MS } from './config.ts';
import { RequestSlots } from './request-slots.ts';
import { awaitHandshake, type Handshake } from './socket-handshake.ts';

/** A request as the backend gets it. */
export type BackendRequest = Pick<HttpCall, 'method' | 'path' | 'headers' | 'body'>;
export type SendOptions = Omit<HttpCall, keyof BackendRequest>;

/** Headers of the client's own WebSocket handshake. Nodes reject an unknown `origin`, which the gateway has checked. */
const HANDSHAKE_HEADER = /^(?:sec-websocket-|origin$)/i;
const TOKENS = /[\w!#$%&'*+.^`|~-]+/g;

/** Below Bitcoin Core's 30 s, the shortest limit of common nodes. Each new connection costs a gateway a check. */
const IDLE_MS = 25_000;

/** The connections to one backend, with its credentials and limits. Methods throw the errors of `HttpClient.call`. */
export class BackendClient {
  readonly url: BackendUrl;
  readonly timeoutMs: number;
  readonly #socketUrl: BackendUrl;
  readonly #config: BackendConfig;
  readonly #ca: string | undefined;
  readonly #http: HttpClient;
  readonly #requests: RequestSlots;
  readonly #headers: readonly string[];
  /** Names of the configured headers. A client cannot add a second value to them. */
  readonly #configuredNames: ReadonlySet<string>;
  #streams = 0;
  /** Streams beyond max_streams, which hold a request's connection. */
  #extraStreams = 0;

  /** @param budget limits the responses that are arriving @throws BACKEND_CA_UNREADABLE */
  constructor(config: BackendConfig, budget?: ByteBudget) {
    const { url, ws_url, ca_file, connections, max_streams, max_answer_bytes } = config;
    this.#config = config;
    this.timeoutMs = config.timeout_ms ?? DEFAULT_TIMEOUT_MS;
    this.url = new BackendUrl(url);
    this.#socketUrl = new BackendUrl(ws_url || url);
    this.#ca = ca_file === '' ? undefined : readCertificates(ca_file);
    const limits = { connections: connections + max_streams, maxBytes: max_answer_bytes };
    this.#http = new HttpClient(this.url.origin, { ...limits, budget, idleMs: IDLE_MS, ca: this.#ca });
    this.#requests = new RequestSlots(connections);
    const headers = this.#configuredHeaders(this.url.authorization);
    this.#headers = Object.entries(headers).flat();
    this.#configuredNames = new Set(Object.keys(headers).map(normalizeHeaderName));
  }

  /** The number of open streams and WebSockets. */
  get streams(): number {
    return this.#streams;
  }

  /** As `HttpClient.takeInterruption`. */
  takeInterruption(): boolean {
    return this.#http.takeInterruption();
  }

  /** Maps the path, drops the headers that must not be forwarded, and adds the credentials. */
  prepare({ method, path, headers, body }: HttpRequest): BackendRequest {
    const list: string[] = [];
    for (const { name, value } of this.#forwarded(headers)) list.push(name, value);
    list.push(...this.#headers);
    return { method, path: this.url.toTarget(path), headers: list, body: body.length === 0 ? null : body };
  }

  /**
   * Sends a request once a connection is free. The result is decompressed, but keeps its `content-encoding` header.
   * @throws RELAY_NO_ROOM for one stream too many
   */
  async send(request: BackendRequest, options: SendOptions): Promise<HttpCallResult> {
    const timeoutMs = this.#requests.tryTake() ? options.timeoutMs : await this.#waitInQueue(options);
    let result: HttpCallResult | undefined;
    try {
      const { method, path, headers, body } = request;
      const { signal, maxBytes = this.#config.max_answer_bytes, isStream, becomesStream, extendTimeoutMs } = options;
      result = await this.#http.call({
        method,
        path,
        headers,
        body,
        timeoutMs,
        signal,
        maxBytes,
        isStream,
        becomesStream,
        extendTimeoutMs,
      });
    } finally {
      if (result?.stream === undefined) this.#requests.release();
    }
    const { body, stream } = result;
    if (stream !== undefined) this.#adopt(stream);
    const coding = result.headers['content-encoding']?.toString();
    if (coding === undefined || (stream === undefined && body.length === 0)) return result;
    if (stream === undefined)
      return { ...result, body: await decodeBody(coding, body, options.maxBytes ?? this.#config.max_answer_bytes) };
    try {
      return { ...result, stream: decodeStream(coding, stream) };
    } catch (error) {
      stream.destroy();
      throw error;
    }
  }

  /** Opens a WebSocket, unless the backend refuses it. */
  async dial({ path, headers }: Pick<HttpRequest, 'path' | 'headers'>, signal?: CancelSignal): Promise<Handshake> {
    const forwarded = this.#forwarded(headers).filter(({ name }) => !HANDSHAKE_HEADER.test(name));
    const url = this.#socketUrl;
    // The HTTP login applies to a ws_url without one only on the same host.
    const isSameHost = new URL(url.origin).hostname === new URL(this.url.origin).hostname;
    const socket = new WebSocket(url.origin + url.toSocketTarget(path), subprotocolsOf(headers), {
      headers: {
        ...Object.fromEntries(forwarded.map(({ name, value }) => [name, value])),
        ...this.#configuredHeaders(url.authorization ?? (isSameHost ? this.url.authorization : null)),
      },
      agent: createAgent(new URL(url.origin), { ca: this.#ca }),
      handshakeTimeout: this.timeoutMs,
      maxPayload: this.#config.max_answer_bytes,
      perMessageDeflate: false,
    });
    this.#streams++;
    socket.once('close', () => this.#streams--);
    const abort = (): void => socket.terminate();
    if (signal?.aborted) abort();
    signal?.addEventListener('abort', abort);
    try {
      return await awaitHandshake(socket);
    } catch (error) {
      socket.terminate();
      throw signal?.aborted ? new CodedError('HTTP_ABORTED', 'The caller left.') : unreachable(error);
    } finally {
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Opens and closes a connection, including its TLS handshake. It sends no request, so it costs no provider quota. */
  async probe(): Promise<void> {
    try {
      (await openSocket(new URL(this.url.origin), { ca: this.#ca })).destroy();
    } catch (error) {
      throw unreachable(error);
    }
  }

  close(): Promise<void> {
    return this.#http.close();
  }

  /**
   * A request has been executed when it turns out to be a stream, so one beyond max_streams keeps its connection. Half
   * of the connections stay free of them, because streams can last for hours.
   */
  #adopt(stream: Readable): void {
    const { connections, max_streams } = this.#config;
    const isExtra = this.#streams - this.#extraStreams >= max_streams;
    if (isExtra && 2 * (this.#extraStreams + 1) > connections) {
      stream.destroy();
      this.#requests.release();
      throw new CodedError('RELAY_NO_ROOM', 'Too many streams are open.');
    }
    this.#streams++;
    if (isExtra) this.#extraStreams++;
    else this.#requests.release();
    stream.once('close', () => {
      this.#streams--;
      if (!isExtra) return;
      this.#extraStreams--;
      this.#requests.release();
    });
  }

  /** Returns the time that is left for the request. */
  async #waitInQueue({ timeoutMs, signal }: SendOptions): Promise<number> {
    const startMs = performance.now();
    if (await this.#requests.wait(timeoutMs, signal))
      return Math.max(1, Math.round(timeoutMs - (performance.now() - startMs)));
    if (signal?.aborted) throw new CodedError('HTTP_ABORTED', 'The caller left.');
    const message = `All ${this.#config.connections} connections were busy for ${timeoutMs} ms.`;
    throw new CodedError('HTTP_UNREACHABLE', message, { cause: 'QUEUE_TIMEOUT' });
  }

  #forwarded(headers: readonly HttpHeader[]): HttpHeader[] {
    return filterRequestHeaders(headers).filter(({ name }) => !this.#configuredNames.has(normalizeHeaderName(name)));
  }

  /** The `headers` setting takes precedence over the defaults. */
  #configuredHeaders(authorization: string | null): Record<string, string> {
    return {
      'accept-encoding': 'identity',
      ...(authorization !== null && { authorization }),
      ...Object.fromEntries(Object.entries(this.#config.headers).map(([name, value]) => [name.toLowerCase(), value])),
    };
  }
}

function subprotocolsOf(headers: readonly HttpHeader[]): string[] {
  const offers = headers.filter(({ name }) => name.toLowerCase() === 'sec-websocket-protocol');
  return [...new Set(offers.flatMap(({ value }) => value.match(TOKENS) ?? []))];
}

function unreachable(error: unknown): CodedError {
  const { code, message } = toErrorRecord(error);
  return new CodedError('HTTP_UNREACHABLE', message || code, {
    cause: code === 'INTERNAL_ERROR' ? 'HANDSHAKE_FAILED' : code,
  });
}

/** Reads PEM certificates, or one in DER. Node would silently ignore a file that contains none. */
function readCertificates(file: string): string {
  try {
    const bytes = readFileSync(file);
    const text = bytes.toString('latin1').replaceAll('\0', '');
    const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [bytes];
    return blocks.map((block) => new X509Certificate(block).toString()).join('');
  } catch (error) {
    const message = `Cannot read certificates from ${file}: ${toErrorRecord(error).message}. Set ca_file to a PEM file with the certificate of the backend's authority.`;
    throw new CodedError('BACKEND_CA_UNREADABLE', message, { file });
  }
}
