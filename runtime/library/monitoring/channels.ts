/** Publishes calls and crashes on `node:diagnostics_channel`. Each thread has its own subscribers. */
import { channel, tracingChannel } from 'node:diagnostics_channel';
import type { CallEvent, CrashEvent } from './types.ts';

const calls = tracingChannel<CallEvent>('potoroo.actors.call');
const crashes = channel('potoroo.actors.crash');

/** Test this first, and then pass a bound function: a closure would allocate its context for untraced calls too. */
export function isTracingCalls(): boolean {
  return calls.hasSubscribers;
}

export function traceRequest<T>(actor: string, method: string, send: () => Promise<T>): Promise<T> {
  return calls.tracePromise(send, { actor, method, isOneWay: false });
}

export function traceOneWay<T>(actor: string, method: string, send: () => T): T {
  return calls.traceSync(send, { actor, method, isOneWay: true });
}

/** A stream is one request, from its first `next()` until it ends or its reader leaves. */
export async function* traceStream(actor: string, method: string, stream: AsyncGenerator): AsyncGenerator {
  const { promise, resolve, reject } = Promise.withResolvers();
  // The reader gets the error.
  traceRequest(actor, method, () => promise).catch(() => undefined);
  let result: unknown;
  try {
    result = yield* stream;
    return result;
  } catch (error) {
    reject(error);
    throw error;
  } finally {
    resolve(result);
  }
}

export function publishCrash(crash: CrashEvent): void {
  crashes.publish(crash);
}
