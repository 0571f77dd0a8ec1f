import { chmodSync, lstatSync, mkdirSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { dirname } from 'node:path';
import type { Logger } from 'pino';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { MAX_SOCKET_PATH_BYTES, withShortSocketPath } from '#runtime/io/files/socket-directory.ts';
import { localChainSync } from '../core/protocols/chain-sync.ts';
import { CLIENT_BIT, type VersionData } from '../core/protocols/handshake.ts';
import { localSubmission } from '../core/protocols/local-submission.ts';
import { stateQuery } from '../core/protocols/state-query.ts';
import type { PeerEncoding } from '../core/protocols/transaction-encoding.ts';
import { txMonitor } from '../core/protocols/tx-monitor.ts';
import type { NetworkContext } from './context.ts';
import { Connection } from './mux/connection.ts';
import { respondToHandshake } from './mux/handshake.ts';
import { serve } from './mux/serve.ts';
import { serveLocalChain } from './responder/chain-sync.ts';
import { serveSubmission } from './responder/local-submission.ts';
import { serveState } from './responder/state-query.ts';
import { serveMempool } from './responder/tx-monitor.ts';

/** Enough for the wallets and explorers of one machine. More suggests a client that leaks connections. */
const MAX_CLIENTS = 128;
const SETTINGS = '--socket-path, network.socket or SocketPath';
/** Owner and group. */
const MODE = 0o660;

/** Serves local clients over a Unix socket. */
export class LocalServer {
  readonly #path: string;
  readonly #offer: VersionData;
  readonly #shared: NetworkContext;
  readonly #log: Logger;
  readonly #server: Server;
  readonly #open = new Set<Connection>();

  constructor(path: string, offer: VersionData, shared: NetworkContext, log: Logger) {
    this.#path = path;
    this.#offer = offer;
    this.#shared = shared;
    this.#log = log;
    this.#server = createServer((socket) => void this.#serve(socket));
    this.#server.maxConnections = MAX_CLIENTS;
  }

  get count(): number {
    return this.#open.size;
  }

  /** @throws SOCKET_BUSY, SOCKET_UNUSABLE */
  async listen(): Promise<void> {
    await makeRoom(this.#path);
    await new Promise<void>((resolve, reject) => {
      const failed = (error: Error): void => reject(unusable(this.#path, error.message));
      this.#server.once('error', failed);
      this.#server.once('listening', () => {
        this.#server.off('error', failed);
        resolve();
      });
      withShortSocketPath(this.#path, (path) => this.#server.listen(path));
    });
    chmodSync(this.#path, MODE);
    this.#server.on('error', (error) => this.#log.warn({ err: error }, 'could not accept a local client'));
  }

  stop(reason: Error): void {
    // `close` cannot remove a socket that was bound through a link.
    if (this.#server.listening) rmSync(this.#path, { force: true });
    this.#server.close();
    for (const connection of this.#open) connection.close(reason);
  }

  async #serve(socket: Socket): Promise<void> {
    const shared = this.#shared;
    const { clock, metrics, storage } = shared;
    const traffic = { moved: (direction: string, n: number) => metrics.bytes.inc({ with: 'client', direction }, n) };
    const connection = new Connection(socket, clock, traffic);
    this.#open.add(connection);
    void connection.closed.then((reason) => this.#ended(connection, reason));
    try {
      const agreement = await respondToHandshake(connection, 'client', this.#offer);
      if (!agreement) return;
      const encoding: PeerEncoding = { form: 'kind' };
      serve(connection, localChainSync, (channel) => serveLocalChain(channel, shared));
      serve(connection, localSubmission, (channel) => serveSubmission(channel, shared, encoding));
      serve(connection, stateQuery, (channel) => serveState(channel, shared, agreement.version & ~CLIENT_BIT));
      serve(connection, txMonitor, (channel) => serveMempool(channel, storage, encoding));
      connection.settled();
    } catch (error) {
      connection.close(error as Error);
    }
  }

  #ended(connection: Connection, reason: Error): void {
    this.#open.delete(connection);
    const { code = 'INTERNAL_ERROR' } = reason as { code?: string };
    this.#shared.metrics.ended.inc({ with: 'client', reason: code });
    const level = code === 'PEER_CLOSED' ? 'debug' : code === 'PEER_PROTOCOL' ? 'warn' : 'info';
    this.#log[level]({ code, reason: reason.message }, 'local client disconnected');
  }
}

/** Removes a stale socket left by a killed node. */
async function makeRoom(path: string): Promise<void> {
  if (withShortSocketPath(path, Buffer.byteLength) > MAX_SOCKET_PATH_BYTES) {
    throw unusable(path, 'the file name is too long for a socket. Use a shorter one');
  }
  mkdirSync(dirname(path), { recursive: true });
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (!found) return;
  if (!found.isSocket()) throw unusable(path, 'the path exists and is not a socket. Move that file away');
  if (await isAnswering(path)) {
    throw new CodedError('SOCKET_BUSY', `another process is listening on ${path}. Stop it, or change ${SETTINGS}`, {
      path,
    });
  }
  rmSync(path, { force: true });
}

function isAnswering(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = withShortSocketPath(path, connect).once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    // Another user's socket may be in use.
    socket.on('error', (error) => resolve(hasCode(error, 'EACCES')));
  });
}

function unusable(path: string, why: string): CodedError {
  return new CodedError('SOCKET_UNUSABLE', `cannot listen on ${path} (${SETTINGS}): ${why}`, { path });
}
