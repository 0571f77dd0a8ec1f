/** Checks the options of a call, as no compiler does in a JavaScript program. */
import { CodedError } from '../../errors.ts';
import { NO_KEY } from '../../messaging/wire.ts';

/** A timer with a longer delay fires at once. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** A link has one timer for all its requests. @throws VALUE_UNSUPPORTED */
export function checkedTimeout(timeoutMs: unknown): number {
  if (typeof timeoutMs === 'number' && !Number.isNaN(timeoutMs))
    return Math.min(Math.max(0, timeoutMs), MAX_TIMEOUT_MS);
  throw new CodedError('VALUE_UNSUPPORTED', 'timeoutMs must be a number of milliseconds.');
}

/** @throws VALUE_UNSUPPORTED */
export function checkedSignal(signal: unknown): AbortSignal | undefined {
  if (signal === undefined || signal === null) return undefined;
  if (typeof (signal as AbortSignal).addEventListener === 'function') return signal as AbortSignal;
  throw new CodedError(
    'VALUE_UNSUPPORTED',
    'signal must be an AbortSignal, such as the `signal` of an AbortController.',
  );
}

/** FNV-1a of the key's text. @throws VALUE_UNSUPPORTED */
export function hashKey(key: unknown): number {
  if (key === undefined) return NO_KEY;
  if (typeof key !== 'string' && typeof key !== 'number' && typeof key !== 'bigint')
    throw new CodedError('VALUE_UNSUPPORTED', 'key must be a string, a number or a bigint.');
  const text = String(key);
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash === NO_KEY ? 1 : hash;
}

export function traceOf(trace: unknown): string {
  return typeof trace === 'string' ? trace : '';
}
