/** Publishes calls and crashes on `node:diagnostics_channel`. Each thread has its own subscribers. */
import { channel, tracingChannel } from 'node:diagnostics_channel';
import type { CallEvent, CrashEvent } from './types.ts';

const calls = tracingChannel<CallEvent>('potoroo.actors.call');
const crashes = channel('potoroo.actors.crash');

type Send<B, O, R> = (method: string, body: B, options?: O) => R;

/** Wraps a function that sends requests to an actor. Without subscribers, the wrapper allocates nothing. */
export function tracingRequests<B, O, R>(actor: string, send: Send<B, O, Promise<R>>): Send<B, O, Promise<R>> {
  return (method, body, options) =>
    calls.hasSubscribers
      ? calls.tracePromise(send, { actor, method, isOneWay: false }, undefined, method, body, options)
      : send(method, body, options);
}

/** The same for one-way messages. */
export function tracingMessages<B, O, R>(actor: string, send: Send<B, O, R>): Send<B, O, R> {
  return (method, body, options) =>
    calls.hasSubscribers
      ? calls.traceSync(send, { actor, method, isOneWay: true }, undefined, method, body, options)
      : send(method, body, options);
}

export function publishCrash(crash: CrashEvent): void {
  crashes.publish(crash);
}
