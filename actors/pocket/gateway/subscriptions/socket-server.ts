import { once, setMaxListeners } from 'node:events';
import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { WebSocketServer } from 'ws';
import { parseRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import type { HttpHeader, HttpResponse } from '#chain/relays/relay.ts';
import { hasCode } from '#runtime/errors.ts';
import { MemoryPool } from '#runtime/io/http/memory-pool.ts';
import { onUpgrade } from '#runtime/io/http/upgrades.ts';
import { readClientHead } from '../core/client-request.ts';
import { KnownRequests } from '../core/known-requests.ts';
import { rebaseLinks } from '../core/links.ts';
import { checkKeylessAccess, checkOrigin } from '../core/web-access.ts';
import { gatewayError } from '../errors.ts';
import { reportError } from '../report-error.ts';
import { BackendDialer } from './backend-dialer.ts';
import { type AcceptedClient, ClientConnection, NO_ROOM } from './client-connection.ts';
import { ClientSocket } from './client-socket.ts';
import { CLOSE } from './core/close-code.ts';
import { HandshakeRefusals } from './core/handshake-refusals.ts';
import { FeedRegistry } from './feed-registry.ts';
import type { SocketOptions } from './options.ts';

/** How often memory is checked. Connections are checked every fourth time, and pinged every 30 s. */
const TICK_MS = 250;
const TICKS_PER_CHECK = 4;
const TICKS_PER_PING = 120;
/** Clients that have left, and whose last messages are still being delivered. They hold no connection. */
const MAX_FINISHING = 1_024;
/** Memory is also checked whenever this share of the limit has arrived, because a fast link fills it within a tick. */
const SHARE_PER_CHECK = 1 / 4;
const JSON_TYPE = { name: 'content-type', value: 'application/json; charset=utf-8' };

type Admitted = Omit<AcceptedClient, 'socket' | 'memory'>;

/** Accepts the WebSockets of clients, and limits the memory that they hold together. */
export class ClientSocketServer {
  readonly #options: SocketOptions;
  readonly #feeds: FeedRegistry;
  readonly #server: WebSocketServer;
  /** Each with a promise that resolves when it has closed. */
  readonly #connections = new Map<ClientConnection, Promise<void>>();
  /** The headers with which the backend has accepted a handshake. */
  readonly #backendHeaders = new WeakMap<IncomingMessage, readonly HttpHeader[]>();
  readonly #knownPaths = new KnownRequests();
  readonly #memory: MemoryPool;
  #uncheckedBytes = 0;
  #finishing = 0;
  #cancelTick = (): void => undefined;
  #isDraining = false;

  constructor(server: Server, options: SocketOptions) {
    this.#options = options;
    this.#feeds = new FeedRegistry(options);
    this.#memory = new MemoryPool(options.settings.config.max_buffered_bytes);
    this.#server = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      maxPayload: options.settings.config.max_body_bytes,
      handleProtocols: (offered, request) => {
        const selected = this.#backendHeaders.get(request)?.find(({ name }) => name === 'sec-websocket-protocol');
        return selected !== undefined && offered.has(selected.value) && selected.value;
      },
    });
    this.#server.on('headers', (lines, request) => {
      for (const { name, value } of this.#backendHeaders.get(request) ?? [])
        if (!/^sec-websocket-/i.test(name)) lines.push(`${name}: ${value}`);
    });
    onUpgrade(server, (request, socket, early) => void this.#upgrade(request, socket, early));
    server.once('listening', () => this.#tick(0));
  }

  /** Completes a WebSocket handshake, or refuses it with an ordinary error response. Never rejects. */
  async #upgrade(request: IncomingMessage, socket: Socket, early: Buffer): Promise<void> {
    const controller = new AbortController();
    setMaxListeners(0, controller.signal);
    const abort = (): void => controller.abort();
    socket.once('close', abort);
    try {
      const client = await this.#admit(request, controller.signal);
      if ('status' in client) return refuse(socket, client);
      if (this.#isDraining) throw gatewayError('GATEWAY_FULL');
      this.#backendHeaders.set(request, rebaseLinks(client.backend?.socket.headers ?? [], client.head));
      this.#server.handleUpgrade(request, socket, early, (webSocket) => {
        socket.off('close', abort);
        socket.on('data', (chunk: Buffer) => this.#countReceived(chunk.length));
        const connection = new ClientConnection(this.#options, this.#feeds, {
          ...client,
          memory: this.#memory,
          socket: new ClientSocket(webSocket, socket, controller),
        });
        this.#connections.set(connection, this.#releaseAfterClose(connection, controller));
      });
    } catch (error) {
      const { status, text } = reportError(this.#options, 'WebSocket handshake', error);
      refuse(socket, { status, headers: [JSON_TYPE], body: Buffer.from(text) });
    }
  }

  /** The client's last messages have `timeout_ms` to reach the backend. @param work cancels them */
  async #releaseAfterClose(connection: ClientConnection, work: AbortController): Promise<void> {
    const { clock, settings } = this.#options;
    const close = await connection.socket.closed;
    const cancel = clock.after(++this.#finishing > MAX_FINISHING ? 0 : settings.config.timeout_ms, () => work.abort());
    if (!work.signal.aborted) await Promise.race([connection.finish(close), once(work.signal, 'abort')]);
    cancel();
    work.abort();
    this.#finishing--;
    this.#connections.delete(connection);
  }

  /** Answers the messages in progress for up to `timeoutMs`, and tells every client to connect again. */
  async drain(timeoutMs: number): Promise<void> {
    this.#isDraining = true;
    this.#cancelTick();
    const sockets = [...this.#connections.keys()].map(({ socket }) => socket);
    const cancel = this.#options.clock.after(timeoutMs, () => {
      for (const socket of sockets) socket.terminate();
    });
    for (const socket of sockets) socket.closeWhenIdle(CLOSE.SERVICE_RESTART, 'The gateway is shutting down.');
    await Promise.all(this.#connections.values());
    cancel();
  }

  /** Returns a backend's response if the backends refuse the handshake. */
  async #admit(request: IncomingMessage, connection: AbortSignal): Promise<Admitted | HttpResponse> {
    const { settings, accounts, admission } = this.#options;
    checkOrigin(request, settings.config.cors_origins);
    const head = readClientHead(request, settings);
    const account = accounts.find(head.key);
    if (head.key === undefined) checkKeylessAccess(request, settings.config.cors_origins);
    account.acquire('sockets');
    connection.addEventListener('abort', () => account.release('sockets'));
    const signal = account.signalFor(connection);
    const handshake = parseRequest({ ...head, body: Buffer.alloc(0) });
    await admission.admit(account, head.service, handshake);
    const dialer = new BackendDialer(this.#options, account, head, signal);
    // Only the backend can accept a path or select a subprotocol.
    const needsBackend = head.path !== '/' || request.headers['sec-websocket-protocol'] !== undefined;
    const isTunnel = needsBackend || !settings.service(head.service).track_chain;
    if (!isTunnel) return { head, account, dialer, signal, backend: undefined };
    const withoutQuery = { ...handshake, path: head.path.split('?', 1)[0]! };
    const refusals = new HandshakeRefusals(this.#knownPaths.has(head.service, withoutQuery));
    try {
      const backend = await dialer.dial(async (opened) => opened, { refusals, isTunnel: true });
      this.#knownPaths.add(head.service, withoutQuery);
      return { head, account, dialer, signal, backend };
    } catch (error) {
      const { response } = refusals;
      if (response === undefined || !hasCode(error, 'GATEWAY_NO_ANSWER')) throw error;
      return { ...response, headers: rebaseLinks(response.headers, head) };
    }
  }

  #tick(count: number): void {
    const { metrics, clock } = this.#options;
    const connections = [...this.#connections.keys()];
    this.#limitMemory();
    let subscriptions = 0;
    for (const connection of connections) {
      if (count % TICKS_PER_CHECK === 0) connection.check();
      if (count % TICKS_PER_PING === 0) connection.socket.ping();
      subscriptions += connection.subscriptionCount;
    }
    if (count % TICKS_PER_CHECK === 0) this.#feeds.check();
    metrics.sockets.set(connections.length);
    metrics.subscriptions.set(subscriptions);
    this.#cancelTick = clock.after(TICK_MS, () => this.#tick(count + 1));
  }

  #countReceived(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes > SHARE_PER_CHECK * this.#memory.maxBytes) this.#limitMemory();
  }

  /** Drops the clients that hold the most, which are those that do not read. */
  #limitMemory(): void {
    const { settings, metrics } = this.#options;
    const sockets = [...this.#connections.keys()].map(({ socket }) => socket);
    this.#uncheckedBytes = 0;
    let excessBytes = sockets.reduce((sum, { heldBytes }) => sum + heldBytes, -settings.config.max_buffered_bytes);
    if (excessBytes <= 0) return;
    for (const socket of sockets.sort((a, b) => b.heldBytes - a.heldBytes)) {
      if (excessBytes <= 0) return;
      excessBytes -= socket.heldBytes;
      metrics.errors.inc({ code: 'GATEWAY_FULL' });
      // A client that reads may still learn the reason.
      socket.close(CLOSE.TRY_AGAIN_LATER, `${NO_ROOM.code}: ${NO_ROOM.message}`);
      socket.terminate();
    }
  }
}

function refuse(socket: Socket, { status, headers, body }: HttpResponse): void {
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Error'}`,
    'connection: close',
    ...headers.map(({ name, value }) => `${name}: ${value}`),
    `content-length: ${body.length}`,
  ];
  socket.write(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
  socket.end(body, () => socket.destroy());
}
