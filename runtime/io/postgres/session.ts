/** The first version with what the views use (SQL function bodies, rtrim of bytea). */
export const MIN_POSTGRES_VERSION = 14;

/** Settings that the node's statements rely on, whatever the defaults of the server, database and role are. */
const SETTINGS = {
  bytea_output: 'hex',
  DateStyle: 'ISO, MDY',
  default_transaction_isolation: 'read committed',
  idle_session_timeout: '0',
  // Compiling takes longer than any of the node's statements runs.
  jit: 'off',
  lock_timeout: '0',
  standard_conforming_strings: 'on',
  TimeZone: 'UTC',
} as const;

/**
 * The writer finds all rows by key, with statements that are planned once. Otherwise the server replans every journal
 * write, which takes twice as long as running it. A plan made while a table was small (a new chain, or after a
 * snapshot) would scan the whole table for every transfer.
 */
const INDEX_PLANS = { plan_cache_mode: 'force_generic_plan', enable_seqscan: 'off' } as const;

export interface SessionOptions {
  readonly schema: string;
  /** The `application_name`, unless the URL sets one. */
  readonly application: string;
  readonly isReadOnly: boolean;
  /** The server cancels a statement, or ends an idle transaction, after this time. */
  readonly statementTimeoutMs: number;
}

/** The `search_path` of a session. It has one entry, so a missing table is an error and never a table in `public`. */
export function searchPath(schema: string): string {
  return `"${schema}"`;
}

/** The statement that configures a session. It runs after the login, as poolers reject or drop settings in a login. */
export function sessionSetupSql({ schema, isReadOnly, statementTimeoutMs }: SessionOptions): string {
  const settings = {
    ...SETTINGS,
    ...(!isReadOnly && INDEX_PLANS),
    search_path: searchPath(schema),
    default_transaction_read_only: isReadOnly ? 'on' : 'off',
    statement_timeout: String(statementTimeoutMs),
    idle_in_transaction_session_timeout: String(statementTimeoutMs),
  };
  const calls = Object.entries(settings).map(([name, value]) => `set_config('${name}', ${quote(value)}, false)`);
  // A reply must mean that the commit is on disk. The stronger remote_apply is kept. transaction_timeout needs 17+.
  return `select ${calls.join(', ')},
    case when current_setting('synchronous_commit') <> 'remote_apply' then set_config('synchronous_commit', 'on', false) end,
    case when current_setting('transaction_timeout', true) is not null then set_config('transaction_timeout', '0', false) end`;
}

function quote(text: string): string {
  return `E'${text.replace(/['\\]/g, '\\$&')}'`;
}
