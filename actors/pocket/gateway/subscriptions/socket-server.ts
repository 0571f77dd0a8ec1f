import { setMaxListeners } from 'node:events';
import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { WebSocketServer } from 'ws';
import { isWebSocketHandshake, onUpgrade } from '../../../../runtime/io/http/upgrades.ts';
import { parseRequest } from '../../relay/wire/json-rpc.ts';
import { readClientHead } from '../core/client-request.ts';
import { isOriginAllowed } from '../core/cors.ts';
import { gatewayError } from '../errors.ts';
import { reportError } from '../report-error.ts';
import { BackendDialer } from './backend-dialer.ts';
import { type AcceptedClient, ClientConnection } from './client-connection.ts';
import { ClientSocket } from './client-socket.ts';
import { CLOSE } from './core/close-code.ts';
import { FeedRegistry } from './feed-registry.ts';
import type { SocketOptions } from './options.ts';

/** How often memory is checked. Connections are checked every fourth time, and pinged every 30 s. */
const TICK_MS = 250;
const TICKS_PER_CHECK = 4;
const TICKS_PER_PING = 120;

type Admitted = Omit<AcceptedClient, 'socket'>;

/** Accepts the WebSockets of clients, and limits the memory that they hold together. */
export class ClientSocketServer {
  readonly #options: SocketOptions;
  readonly #feeds: FeedRegistry;
  readonly #server: WebSocketServer;
  /** Each with a promise that resolves when it has closed. */
  readonly #connections = new Map<ClientConnection, Promise<void>>();
  /** The subprotocol that the backend selected for a handshake. */
  readonly #protocols = new WeakMap<IncomingMessage, string>();
  #cancelTick = (): void => undefined;
  #isDraining = false;

  constructor(server: Server, options: SocketOptions) {
    this.#options = options;
    this.#feeds = new FeedRegistry(options);
    this.#server = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      maxPayload: options.settings.config.max_body_bytes,
      handleProtocols: (offered, request) =>
        [...offered].find((name) => name === this.#protocols.get(request)) ?? false,
    });
    onUpgrade(server, isWebSocketHandshake, (request, socket, early) => void this.#upgrade(request, socket, early));
    server.once('listening', () => this.#tick(0));
  }

  /** Completes a WebSocket handshake, or refuses it with an ordinary error response. Never rejects. */
  async #upgrade(request: IncomingMessage, socket: Socket, early: Buffer): Promise<void> {
    const controller = new AbortController();
    setMaxListeners(0, controller.signal);
    const closed = new Promise<void>((resolve) => socket.once('close', resolve)).then(() => controller.abort());
    try {
      const client = await this.#admit(request, controller.signal);
      if (this.#isDraining) throw gatewayError('GATEWAY_FULL');
      this.#protocols.set(request, client.backend?.socket.protocol ?? '');
      this.#server.handleUpgrade(request, socket, early, (webSocket) => {
        const connection = new ClientConnection(this.#options, this.#feeds, {
          ...client,
          socket: new ClientSocket(webSocket, socket),
        });
        this.#connections.set(connection, closed);
        void closed.then(() => this.#connections.delete(connection));
      });
    } catch (error) {
      this.#refuse(socket, error);
    }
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

  async #admit(request: IncomingMessage, connection: AbortSignal): Promise<Admitted> {
    const { settings, accounts, admission } = this.#options;
    if (!isOriginAllowed(request, settings.config.cors_origins)) throw gatewayError('GATEWAY_ORIGIN_DENIED');
    const head = readClientHead(request, settings);
    const account = accounts.find(head.key);
    account.acquire('sockets');
    connection.addEventListener('abort', () => account.release('sockets'));
    const signal = account.signalFor(connection);
    await admission.admit(account, head.service, parseRequest({ ...head, body: Buffer.alloc(0) }));
    const dialer = new BackendDialer(this.#options, account, head, signal);
    // Only the backend can accept a path or select a subprotocol.
    const isTunnel = head.path !== '/' || request.headers['sec-websocket-protocol'] !== undefined;
    const backend = isTunnel ? await dialer.dial(async (opened) => opened) : undefined;
    return { head, account, dialer, signal, backend };
  }

  #refuse(socket: Socket, error: unknown): void {
    const { status, text } = reportError(this.#options, 'WebSocket handshake', error);
    const lines = [
      `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Error'}`,
      'connection: close',
      'content-type: application/json; charset=utf-8',
      `content-length: ${Buffer.byteLength(text)}`,
    ];
    socket.end(`${lines.join('\r\n')}\r\n\r\n${text}`, () => socket.destroy());
  }

  #tick(count: number): void {
    const { metrics, clock } = this.#options;
    const connections = [...this.#connections.keys()];
    this.#limitMemory(connections.map(({ socket }) => socket));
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

  /** Drops the clients that hold the most, which are those that do not read. */
  #limitMemory(sockets: ClientSocket[]): void {
    const { settings, metrics } = this.#options;
    let excessBytes = sockets.reduce((sum, { heldBytes }) => sum + heldBytes, -settings.config.max_buffered_bytes);
    if (excessBytes <= 0) return;
    for (const socket of sockets.sort((a, b) => b.heldBytes - a.heldBytes)) {
      if (excessBytes <= 0) return;
      excessBytes -= socket.heldBytes;
      metrics.errors.inc({ code: 'GATEWAY_FULL' });
      socket.terminate();
    }
  }
}
