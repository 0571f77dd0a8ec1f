import type { WebSocket } from 'ws';
import { BackendClient } from '#actors/pocket/relay/backend/backend-client.ts';
import type { BackendConfig } from '#actors/pocket/relay/backend/config.ts';
import { formatRpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { NORMAL_CLOSURE } from '#actors/pocket/relay/wire/socket-close.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { examine, type Finding } from '../core/check.ts';
import type { Protocol } from '../core/protocols.ts';
import { type Ask, type Failure, type Reply, readReply, toStatusFailure } from '../core/reply.ts';

/** With its repeat, a URL that hangs is found within half a minute. */
const CALL_TIMEOUT_MS = 5_000;
/** A WebSocket that is this slow to name its chain is taken for one that serves only subscriptions. */
const SOCKET_REPLY_MS = 1_000;
/** The largest replies are NEAR's `status`, which lists the validators, and a block with thousands of transactions. */
const MAX_REPLY_BYTES = 2_000_000;
const JSON_HEADERS = [{ name: 'content-type', value: 'application/json' }];
const SILENCE: Failure = { state: 'down', cause: 'HTTP_TIMEOUT' };

/** How the checks reach one backend. No method rejects. */
export interface UrlClient {
  /** Of the last call, or of the WebSocket's handshake. Undefined without a response. */
  readonly latencyMs: number | undefined;
  readonly ask: Ask;
  /** Opens its WebSocket, and asks for the chain's name. */
  checkSocket(protocols: readonly Protocol[], denied?: readonly string[]): Promise<Finding>;
  /** Opens a connection, and sends nothing. */
  connect(): Promise<Failure | undefined>;
  close(): Promise<void>;
}

/** Calls a backend directly, so that no method list applies and the exact failure is known. */
export class DirectUrlClient implements UrlClient {
  latencyMs: number | undefined;
  readonly #client: BackendClient;

  /** @throws BACKEND_CA_UNREADABLE */
  constructor(backend: BackendConfig) {
    this.#client = new BackendClient(backend);
  }

  readonly ask: Ask = async (method, params) => {
    const sentMs = performance.now();
    const call = { method: 'POST', path: '/', headers: JSON_HEADERS, body: Buffer.from(formatRpcCall(method, params)) };
    try {
      const limits = { timeoutMs: CALL_TIMEOUT_MS, maxBytes: MAX_REPLY_BYTES };
      const { status, headers, body } = await this.#client.send(this.#client.prepare(call), limits);
      this.latencyMs = performance.now() - sentMs;
      return readReply(method, status, body, headers['retry-after']?.toString());
    } catch (error) {
      this.latencyMs = undefined;
      return toFailure(error);
    }
  };

  /** Users paste the URL of a node's WebSocket with or without its path, so both are tried. */
  async checkSocket(protocols: readonly Protocol[], denied?: readonly string[]): Promise<Finding> {
    let first: Failure | undefined;
    for (const path of new Set([...protocols.map(({ socketPath = '/' }) => socketPath), '/'])) {
      const socket = await this.#dial(path);
      if ('cause' in socket) {
        if (socket.state !== 'wrong_protocol') return { failure: first ?? socket };
        first ??= socket;
        continue;
      }
      const finding = await examine((method, params) => askSocket(socket, method, params), protocols, ['name'], denied);
      // CometBFT logs an error for a WebSocket that is closed without a code.
      socket.close(NORMAL_CLOSURE);
      return { chain: finding.chain, denied: finding.denied ?? [] };
    }
    return { failure: first };
  }

  connect(): Promise<Failure | undefined> {
    return this.#client.probe().then(() => undefined, toFailure);
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  async #dial(path: string): Promise<WebSocket | Failure> {
    const sentMs = performance.now();
    const signal = AbortSignal.timeout(CALL_TIMEOUT_MS);
    try {
      const { socket, response } = await this.#client.dial({ path, headers: [] }, signal);
      this.latencyMs = performance.now() - sentMs;
      return socket ?? toStatusFailure(response.status, response.headers['retry-after']?.toString());
    } catch (error) {
      this.latencyMs = undefined;
      return signal.aborted ? SILENCE : toFailure(error);
    }
  }
}

function askSocket(socket: WebSocket, method: string, params: unknown): Promise<Reply> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(SILENCE), SOCKET_REPLY_MS);
    socket.once('message', (data: Buffer) => {
      clearTimeout(timer);
      resolve(readReply(method, 200, data));
    });
    socket.resume();
    socket.send(formatRpcCall(method, params));
  });
}

function toFailure(error: unknown): Failure {
  const { code, data } = toErrorRecord(error);
  return { state: 'down', cause: String(data.cause ?? code), isUnreachable: code === 'HTTP_UNREACHABLE' };
}
