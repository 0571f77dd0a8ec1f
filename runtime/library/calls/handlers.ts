/** Adapts a program's handlers to those of the runtime, which carry packed values. */
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import type { Envelope } from '../../actor/behaviour.ts';
import { unpackValue } from '../values/values.ts';

const inHandler = new AsyncLocalStorage<true>();

/** True in a handler, and in whatever it has started. */
export function isInHandler(): boolean {
  return inHandler.getStore() === true;
}

/** What becomes of a handler's result and of its error. */
export interface Endings<E = Envelope> {
  returned(result: unknown, type: string, envelope: E): unknown;
  threw(error: unknown, envelope: E): unknown;
}

type Handler<E> = (body: object, envelope: E) => unknown;

/**
 * @param declared the messages by name. Those without a handler are left out.
 * @param owner the object whose methods are the handlers
 */
export function adaptHandlers<E = Envelope>(
  declared: object,
  owner: object | undefined,
  { returned, threw }: Endings<E>,
): Record<string, Handler<E>> {
  const methods = (owner ?? {}) as Record<string, Handler<E>>;
  // Each handler begins in this context, and what it enters ends with it.
  const scope = inHandler.run(true, () => new AsyncResource('PotorooHandler'));
  const adapt =
    (type: string): Handler<E> =>
    (body, envelope) => {
      try {
        const result = scope.runInAsyncScope(methods[type]!, methods, unpackValue(body) as object, envelope);
        if (!isThenable(result)) return returned(result, type, envelope);
        // A query builder does its work in `then`.
        return scope.runInAsyncScope(Promise.resolve, Promise, result).then(
          (value) => returned(value, type, envelope),
          (error) => threw(error, envelope),
        );
      } catch (error) {
        return threw(error, envelope);
      }
    };
  const types = Object.keys(declared).filter((type) => methods[type] !== undefined);
  return Object.fromEntries(types.map((type) => [type, adapt(type)]));
}

/** Query builders, and promises of other libraries or realms, are not instances of `Promise`. */
function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | null | undefined)?.then === 'function';
}
