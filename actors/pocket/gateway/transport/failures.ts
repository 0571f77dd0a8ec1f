import { SERVICER_ERRORS } from '#actors/pocket/servicer/protocol.ts';
import { ANSWER } from '#chain/relays/relay.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { RelayFailure } from './types.ts';

/** Codes of single relays that guarantee that the backend did not execute the request. */
const NOT_DONE: ReadonlySet<number> = new Set([
  ANSWER.REPEATED,
  ANSWER.UNITS_TOO_LOW,
  ANSWER.ALLOWANCE_SPENT,
  ANSWER.BUSY,
  ANSWER.BACKEND_DOWN,
  ANSWER.REQUEST_FORBIDDEN,
]);
const MAX_CAUSE_LENGTH = 300;
const NAMES = Object.fromEntries(Object.entries(ANSWER).map(([name, code]) => [code, `RELAY_${name}`]));

/** With these codes a servicer claims that the gateway has the wrong session. */
export const SESSION_CODES: ReadonlySet<string> = new Set(['RELAY_SESSION_OVER', 'RELAY_SESSION_UNKNOWN']);
export const INVALID_ANSWER: RelayFailure = { reason: 'RELAY_ANSWER_INVALID', mayBeDone: true };

/** Describes an error of a connection for the log. */
export function describeCause(error: unknown): string {
  const { code, message, data } = toErrorRecord(error);
  return `${data.cause ?? code}: ${message}`.slice(0, MAX_CAUSE_LENGTH);
}

/** @param code an answer's code other than SERVED */
export function failureOfCode(code: number): RelayFailure {
  return { reason: NAMES[code] ?? 'RELAY_REFUSED', mayBeDone: !NOT_DONE.has(code) };
}

/** The servicer rejected a batch. Only known codes are kept, because they become metric labels. */
export function failureOfRefusal(text: string): RelayFailure {
  const [code = ''] = text.split(':', 1);
  const reason = Object.hasOwn(SERVICER_ERRORS, code) ? code : 'RELAY_REFUSED';
  // All other errors are detected before any relay is served.
  return { reason, mayBeDone: reason === 'RELAY_NOT_RECORDED' || reason === 'RELAY_REFUSED' };
}
