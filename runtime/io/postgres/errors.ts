type RefusalCode =
  'DATABASE_REFUSED' | 'DATABASE_CERTIFICATE' | 'DATABASE_POOL_MODE' | 'DATABASE_TOO_OLD' | 'DISK_FULL';

/** The server was reached, but the node cannot use it. The message continues "The database at ADDRESS …". */
export class Refusal extends Error {
  readonly code: RefusalCode;
  /** True if the cause may pass without the operator, such as a standby that is about to be promoted. */
  readonly isTemporary: boolean;

  constructor(code: RefusalCode, message: string, options: { isTemporary?: boolean; cause?: unknown } = {}) {
    super(message, { cause: options.cause });
    this.code = code;
    this.isTemporary = options.isTemporary ?? false;
  }
}

/** A connection closed or timed out. */
export class LostConnection extends Error {
  readonly code = 'CONNECTION_CLOSED';

  constructor(message = 'the connection was lost') {
    super(message);
  }
}

/** Work has failed in the middle of a statement. The pool drops the connection, and throws the cause. */
export class AbandonedStatement extends LostConnection {
  constructor(cause: unknown) {
    super();
    this.cause = cause;
  }
}

/** The SQLSTATE or system code of an error; empty if it has none. */
export function errorCode(error: unknown): string {
  const code = (error as { code?: unknown } | null)?.code;
  return typeof code === 'string' ? code : '';
}

/** SQLSTATE read_only_sql_transaction. */
export const READ_ONLY = '25006';
/** SQLSTATE query_canceled, as after a statement timeout. */
export const QUERY_CANCELED = '57014';
/** SQLSTATE disk_full. */
export const NO_SPACE = '53100';

export function standbyRefusal(cause?: unknown): Refusal {
  return new Refusal('DATABASE_REFUSED', 'is a read-only standby. Promote it, or list the primary in database.url.', {
    isTemporary: true,
    cause,
  });
}

export function poolModeRefusal(mode: 'transaction' | 'statement'): Refusal {
  return new Refusal(
    'DATABASE_POOL_MODE',
    `is behind a connection pooler in ${mode} mode. Use session mode (PgBouncer: pool_mode = session), or connect directly.`,
  );
}

/** PgBouncer reports everything as a protocol violation, so only the text tells the causes apart. */
const POOLER_ERROR = '08P01';
const POOLER_OUTAGE = /cannot connect|login has been failing|server conn|server down|server shutting|timeout/i;
const NO_FREE_CONNECTION = /too many (clients|connections)|no more connections|connection slots/i;

/** Interprets an error that the server sent while a connection was being set up. */
export function loginError(error: Error): Error {
  const [code, { message }] = [errorCode(error), error];
  if (/statement pooling/i.test(message)) return poolModeRefusal('statement');
  if (code === '53300' || NO_FREE_CONNECTION.test(message)) {
    const advice = 'Raise its connection limit, or lower database.pool_size and rpc.database_connections.';
    return new Refusal('DATABASE_REFUSED', `has no free connection (${message}). ${advice}`, {
      isTemporary: true,
      cause: error,
    });
  }
  if (code === NO_SPACE || /no space left on device/i.test(message)) {
    return new Refusal('DISK_FULL', `has a full disk (${message}). Free some space.`, {
      isTemporary: true,
      cause: error,
    });
  }
  // Class 57: the server is starting or shutting down, or one of its timeouts expired.
  const isOutage = code === POOLER_ERROR ? POOLER_OUTAGE.test(message) : /^(08|57|25P0[34])/.test(code);
  if (isOutage) return new LostConnection(message);
  const advice = 'Check the user, password, database, privileges and settings in database.url.';
  return new Refusal('DATABASE_REFUSED', `refused the login (${message}). ${advice}`, { cause: error });
}
