import { afterAwake, type Clock } from '../../clock.ts';
import { Connection, type ConnectionOptions, type TypeMap } from './connection.ts';
import { LostConnection, poolModeRefusal, Refusal, standbyRefusal } from './errors.ts';
import { MIN_POSTGRES_VERSION, type SessionOptions, sessionSetupSql } from './session.ts';

const CONNECT_TIMEOUT_MS = 5_000;
/** A Unix socket without a server is refused at once. A server that accepts it is only slow, and a retry adds to its load. */
const LOCAL_CONNECT_TIMEOUT_MS = 20_000;
/** Other clients of the pooler could make one round look like session mode by chance. */
const PROBE_ROUNDS = 3;

export interface ConnectOptions<Types extends TypeMap> extends Omit<ConnectionOptions<Types>, 'application'> {
  readonly session: SessionOptions;
  readonly clock: Clock;
  /** Whether to check a pooler's mode, which takes a second connection for a moment. */
  readonly checksPoolMode: boolean;
  /** Cancels the attempt. */
  readonly signal: AbortSignal;
}

/**
 * Logs in to one host, checks that the node can use it, and configures the session.
 * @throws Refusal, LostConnection, or the system's error
 */
export async function connectTo<Types extends TypeMap>(options: ConnectOptions<Types>): Promise<Connection<Types>> {
  const { server, endpoint, session, clock, signal } = options;
  const create = (): Connection<Types> => new Connection({ ...options, application: session.application });
  const connection = create();
  const timeoutMs =
    server.connectTimeoutMs ?? (endpoint.address.startsWith('/') ? LOCAL_CONNECT_TIMEOUT_MS : CONNECT_TIMEOUT_MS);
  const cancelTimer = afterAwake(clock, timeoutMs, () => {
    connection.destroy(new LostConnection(`no session after ${timeoutMs} ms`));
  });
  const abort = (): void => connection.destroy();
  signal.addEventListener('abort', abort);
  try {
    const { version, isStandby, isPooled } = await inspect(connection);
    if (version < MIN_POSTGRES_VERSION) {
      const message = `runs PostgreSQL ${version}. Upgrade it to version ${MIN_POSTGRES_VERSION} or newer.`;
      throw new Refusal('DATABASE_TOO_OLD', message);
    }
    if (isStandby && server.needsPrimary) throw standbyRefusal();
    // Before any setting is made: in transaction mode, settings would leak to other clients.
    if (isPooled && options.checksPoolMode) await requireSessionMode(connection, create());
    await connection.guard((sql) => sql.unsafe(sessionSetupSql(session)));
    connection.establish();
    return connection;
  } catch (error) {
    connection.destroy(error);
    throw error;
  } finally {
    cancelTimer();
    signal.removeEventListener('abort', abort);
  }
}

async function inspect<Types extends TypeMap>(
  connection: Connection<Types>,
): Promise<{ version: number; isStandby: boolean; isPooled: boolean }> {
  const rows = await connection.guard((sql) =>
    sql.unsafe<{ version: number; standby: boolean; pid: number }[]>(`
      select current_setting('server_version_num')::int / 10000 as version, pg_is_in_recovery() as standby, pg_backend_pid() as pid`),
  );
  const { version, standby, pid } = rows[0]!;
  // A pooler announces a process ID of its own at the login.
  return { version, isStandby: standby, isPooled: rows.state.pid !== pid };
}

/** In session mode a client keeps its backend, and no other client gets it. @throws Refusal */
async function requireSessionMode<Types extends TypeMap>(
  connection: Connection<Types>,
  other: Connection<Types>,
): Promise<void> {
  const backendOf = async (one: Connection<Types>): Promise<number> => {
    const [row] = await one.guard((sql) => sql.unsafe<{ pid: number }[]>('select pg_backend_pid() as pid'));
    return row!.pid;
  };
  try {
    // A pooler in statement mode rejects this by name.
    await connection.guard((sql) => sql.unsafe('begin'));
    await connection.guard((sql) => sql.unsafe('rollback'));
    const own = await backendOf(connection);
    for (let round = 0; round < PROBE_ROUNDS; round++) {
      const isShared = (await connection.guard(() => backendOf(other))) === own;
      // Twice in a row: a pooler may alternate between two backends.
      const hasMoved = (await backendOf(connection)) !== own || (await backendOf(connection)) !== own;
      if (isShared || hasMoved) throw poolModeRefusal('transaction');
    }
    await other.close(1);
  } finally {
    other.destroy();
  }
}
