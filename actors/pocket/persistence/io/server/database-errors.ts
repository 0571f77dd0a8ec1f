import type { HealthCause } from '#api/health-reason.ts';
import { CodedError } from '#runtime/errors.ts';
import { errorCode, NO_SPACE, Refusal } from '#runtime/io/postgres/errors.ts';

/** Codes of Node, postgres.js and the server for a connection that is gone or never existed. */
const CONNECTION_CODES = new Set([
  'CONNECTION_CLOSED',
  'CONNECTION_ENDED',
  'CONNECTION_DESTROYED',
  'ECONNREFUSED',
  'ECONNRESET',
  'ECONNABORTED',
  'ENOENT',
  'EPIPE',
  'EAGAIN',
  'EAI_AGAIN',
  'ENOTFOUND',
  'ETIMEDOUT',
  'EADDRNOTAVAIL',
  'EHOSTDOWN',
  'EHOSTUNREACH',
  'ENETDOWN',
  'ENETUNREACH',
  'ERR_STREAM_DESTROYED',
  'ERR_STREAM_PREMATURE_CLOSE',
  // admin_shutdown, crash_shutdown, cannot_connect_now, and the timeouts of sessions and transactions
  '57P01',
  '57P02',
  '57P03',
  '57P05',
  '25P03',
  '25P04',
]);

const LOCK_NOT_AVAILABLE = '55P03';
/** query_canceled (statement_timeout), serialization_failure, deadlock_detected. */
const RETRY_CODES = new Set(['57014', '40001', '40P01', LOCK_NOT_AVAILABLE]);

/** A missing privilege, no access to the socket, or a server that failed SCRAM's proof. */
const REFUSAL_CODES = new Set(['42501', 'EACCES', 'SASL_SIGNATURE_MISMATCH']);

/** SQLSTATE classes for a server that cannot work at all: insufficient resources, I/O errors, corruption. */
const FAULT_CLASSES = new Set(['53', '58', 'XX']);

/** True if the connection cannot be used any more. */
export function isLostConnection(error: unknown): boolean {
  const code = errorCode(error);
  return CONNECTION_CODES.has(code) || code.startsWith('08');
}

/** True if the same work may succeed when it is retried. */
export function isConnectionError(error: unknown): boolean {
  if (error instanceof Refusal) return error.isTemporary;
  return isLostConnection(error) || RETRY_CODES.has(errorCode(error));
}

/** Repeated attempts to lock a table without waiting have failed. It counts as a lock timeout. */
export class TableBusy extends Error {
  readonly code = LOCK_NOT_AVAILABLE;
}

/** True if a statement gave up waiting for another session. */
export function isLockTimeout(error: unknown): boolean {
  return errorCode(error) === LOCK_NOT_AVAILABLE;
}

/** Why a reachable server cannot be written to. Null for any other error. */
export function describeFault(error: unknown): HealthCause | null {
  if (error instanceof Refusal) return { code: error.code, detail: `the database ${error.message}` };
  const code = errorCode(error);
  if (!/^[0-9A-Z]{5}$/.test(code) || !FAULT_CLASSES.has(code.slice(0, 2))) return null;
  const detail =
    code === NO_SPACE ? 'its disk is full: free some space, and the node resumes' : (error as Error).message;
  return { code, detail };
}

/** Turns a connection error into a coded error that an operator can act on. Other errors are returned unchanged. */
export function toDatabaseError(error: unknown, address: string): unknown {
  const cause = errorCode(error instanceof Refusal ? error.cause : error);
  const reason = error instanceof Error && error.message !== '' ? error.message : cause;
  const wrap = (code: string, predicate: string): CodedError =>
    new CodedError(code, `The database at ${address} ${predicate}`, { database: address, cause }, { cause: error });
  if (error instanceof Refusal) return wrap(error.code, reason);
  if (isConnectionError(error)) {
    return wrap('DATABASE_UNREACHABLE', `does not answer (${reason}). Start it, or correct database.url.`);
  }
  if (!REFUSAL_CODES.has(cause)) return error;
  return wrap('DATABASE_REFUSED', `denied access (${reason}). Check the privileges of the user in database.url.`);
}
