/** The caller's side of an `AbortSignal`. */
import { CodedError } from '../../errors.ts';

/** Thousands of calls may share a signal. Node.js would warn of so many listeners, and adds each in linear time. */
const callbacks = new WeakMap<AbortSignal, Set<() => void>>();

function notify({ target }: Event): void {
  for (const callback of callbacks.get(target as AbortSignal) ?? []) callback();
}

/** Returns a function that removes the callback. */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  const all = callbacks.get(signal) ?? new Set();
  if (all.size === 0) signal.addEventListener('abort', notify);
  callbacks.set(signal, all.add(callback));
  return () => {
    if (all.delete(callback) && all.size === 0) signal.removeEventListener('abort', notify);
  };
}

export const NOT_BEGUN = { has_begun: false };

/** Has the name, code and cause of Node's own error. @param data further facts, such as that the call had not begun */
export function aborted(peer: string, { reason }: AbortSignal, data: object = {}): CodedError {
  const error = new CodedError(
    'ABORT_ERR',
    `The request to ${peer} was cancelled.`,
    { peer, ...data },
    { cause: reason },
  );
  return Object.assign(error, { name: 'AbortError' });
}
