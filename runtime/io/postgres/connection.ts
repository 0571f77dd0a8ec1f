import type { Socket } from 'node:net';
import postgres from 'postgres';
import { LostConnection } from './errors.ts';
import { monitorLogin, SUPPORTED_METHODS } from './login-monitor.ts';
import { openSocket, tlsError } from './socket.ts';
import type { DatabaseTarget, Endpoint } from './url.ts';

export type TypeMap = Record<string, postgres.PostgresType>;
export type Client<Types extends TypeMap> = ReturnType<typeof postgres<Types>>;

export interface ConnectionOptions<Types extends TypeMap> {
  readonly server: DatabaseTarget;
  readonly endpoint: Endpoint;
  readonly application: string;
  readonly types: Types;
  /** Close the connection after this many idle seconds; 0 for never. */
  readonly idleTimeoutS: number;
}

/**
 * One socket with a postgres.js client of its own. It never reconnects: postgres.js would resume without the session's
 * settings, and possibly on another server.
 */
export class Connection<Types extends TypeMap> {
  readonly sql: Client<Types>;
  readonly #abort = new AbortController();
  /** Reject the calls of `guard` that are in progress. */
  readonly #waiting = new Set<(error: unknown) => void>();
  #socket: Socket | undefined;
  #stopMonitor: (() => void) | undefined;

  /** The first statement opens the socket. */
  constructor(options: ConnectionOptions<Types>) {
    const { server, endpoint } = options;
    let isDialled = false;
    // postgres.js reads an environment variable for every option that is absent here. Its types lack some of them.
    const driver: object = {
      socket: () => {
        // After CONNECTION_CLOSED, postgres.js would dial again at once and forever, which blocks the thread.
        if (isDialled) throw Object.assign(new LostConnection(), { code: 'CONNECTION_ENDED' });
        isDialled = true;
        return this.#dial(server, endpoint);
      },
      host: [endpoint.host],
      port: [endpoint.port],
      ssl: false,
      sslnegotiation: null,
      // It fails behind a proxy that terminates TLS.
      channel_binding: 'disable',
      // `monitorLogin` and `connectTo` check what the URL asks for.
      require_auth: SUPPORTED_METHODS.join(),
      target_session_attrs: 'any',
      keep_alive: 0,
      max_pipeline: 100,
    };
    this.sql = postgres({
      ...driver,
      user: server.user,
      pass: () => endpoint.password,
      database: server.database,
      connection: { application_name: options.application, ...server.settings },
      prepare: server.usesPreparedStatements,
      types: options.types,
      // A bigint, a boolean or a byte array has its own SQL type. Otherwise the server would guess, often int4 or text.
      infer: true,
      min: 0,
      max: 1,
      connect_timeout: 0,
      queue_timeout: 0,
      query_timeout: 0,
      idle_timeout: options.idleTimeoutS,
      max_lifetime: 0,
      backoff: () => 0,
      fetch_types: false,
      debug: false,
      onnotice: () => undefined,
    });
  }

  /** False once the connection has closed or begun to close. */
  get isUsable(): boolean {
    return !this.#abort.signal.aborted && this.#socket?.writable !== false;
  }

  /** Runs statements, and rejects as soon as the connection is lost. */
  async guard<T>(work: (sql: Client<Types>) => Promise<T>): Promise<T> {
    if (!this.isUsable) throw this.#abort.signal.reason ?? new LostConnection();
    let fail: (error: unknown) => void = () => undefined;
    const lost = new Promise<never>((_, reject) => {
      fail = reject;
    });
    this.#waiting.add(fail);
    try {
      return await Promise.race([lost, work(this.sql)]);
    } finally {
      this.#waiting.delete(fail);
    }
  }

  /** Ends the setup phase. From now on a server error fails only its statement. */
  establish(): void {
    this.#stopMonitor?.();
    this.#stopMonitor = undefined;
  }

  /** Drops the connection at once. */
  destroy(reason: unknown = new LostConnection()): void {
    if (this.#abort.signal.aborted) return;
    for (const fail of this.#waiting) fail(reason);
    this.#abort.abort(reason);
  }

  /** Waits for running statements, at most `timeoutS` seconds, then closes. */
  async close(timeoutS: number): Promise<void> {
    if (this.isUsable) await this.guard((sql) => sql.end({ timeout: timeoutS })).catch(() => undefined);
    this.destroy();
  }

  async #dial(server: DatabaseTarget, endpoint: Endpoint): Promise<Socket> {
    try {
      this.#abort.signal.throwIfAborted();
      const socket = await openSocket(server, endpoint, this.#abort.signal);
      this.#socket = socket;
      this.#stopMonitor = monitorLogin(socket, server.authMethods, (error) => this.destroy(error));
      // With TLS 1.3, a rejected client certificate is reported after the handshake.
      socket.on('error', (error) => this.destroy(this.#stopMonitor ? tlsError(error) : error));
      socket.on('close', () => this.destroy());
      return socket;
    } catch (error) {
      this.destroy(error);
      throw error;
    }
  }
}
