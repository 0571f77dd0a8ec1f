import type postgres from 'postgres';
import { serverOf } from './server.ts';

/**
 * What the statements of a node count on, whatever server, database and role have as their defaults. It travels with the
 * login, so it costs no round trip. Text, because postgres.js leaves out what is false or 0.
 */
const SETTINGS = {
  bytea_output: 'hex',
  DateStyle: 'ISO, MDY',
  default_transaction_isolation: 'read committed',
  idle_session_timeout: '0',
  lock_timeout: '0',
  standard_conforming_strings: 'on',
  // An answer says that it is on disk.
  synchronous_commit: 'on',
  TimeZone: 'UTC',
} as const;

/**
 * The writer finds all rows by their keys, with statements that are planned once: left to itself, the server plans each write of the
 * journal anew, which takes twice as long as to do it. A plan that was made while a table was small, as in a young chain or after a
 * snapshot, would read all of it for every payment. Servers before 18 take what is switched off for very dear, and would compile a
 * statement that cannot do without it.
 */
const BY_INDEX = { plan_cache_mode: 'force_generic_plan', enable_seqscan: 'off', jit: 'off' } as const;

export interface SessionOptions {
  readonly url: string;
  readonly schema: string;
  /** As the server lists its sessions, unless the URL names them. */
  readonly application: string;
  readonly isReadOnly: boolean;
  /** The server ends a statement, or a transaction that does nothing, after this. */
  readonly statementTimeout_ms: number;
}

/** postgres.js takes lists of hosts and settings as text, which its types do not say. */
type Session = Pick<postgres.Options<never>, 'host' | 'port' | 'user' | 'pass' | 'database' | 'ssl' | 'connection'>;

/** The options of postgres.js that say where the server is and what holds in each session. @throws DATABASE_URL_INVALID */
export function sessionOf(options: SessionOptions): Session {
  const { driver, settings, ...server } = serverOf(options.url);
  const timeout = String(options.statementTimeout_ms);
  const session: object = {
    ...driver,
    ...server,
    connection: {
      application_name: options.application,
      ...settings,
      ...SETTINGS,
      ...(!options.isReadOnly && BY_INDEX),
      search_path: `"${options.schema}"`,
      default_transaction_read_only: options.isReadOnly ? 'on' : 'off',
      statement_timeout: timeout,
      idle_in_transaction_session_timeout: timeout,
    },
  };
  return session as Session;
}
