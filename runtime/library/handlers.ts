/** Rule 3 of the contract: adapts a program's handlers to those of the runtime, which carry packed values. */
import type { Envelope } from '../actor/behaviour.ts';
import type { Handler } from '../actor/dispatch/dispatcher.ts';
import { unpackValue } from './values/values.ts';

/** What becomes of a handler's result and of its error. */
export interface Endings {
  returned(result: unknown, type: string, envelope: Envelope): unknown;
  threw(error: unknown, envelope: Envelope): unknown;
}

/**
 * @param declared the messages by name. Those without a handler are left out.
 * @param owner the object whose methods are the handlers
 */
export function adaptHandlers(
  declared: object,
  owner: object | undefined,
  { returned, threw }: Endings,
): Record<string, never> {
  const methods = (owner ?? {}) as Record<string, Handler>;
  const adapt =
    (type: string): Handler =>
    (body, envelope) => {
      try {
        const result = methods[type]!(unpackValue(body) as object, envelope);
        if (!isThenable(result)) return returned(result, type, envelope);
        return Promise.resolve(result).then(
          (value) => returned(value, type, envelope),
          (error) => threw(error, envelope),
        );
      } catch (error) {
        return threw(error, envelope);
      }
    };
  const types = Object.keys(declared).filter((type) => methods[type] !== undefined);
  return Object.fromEntries(types.map((type) => [type, adapt(type) as never]));
}

/** Query builders, and promises of other libraries or realms, are not instances of `Promise`. */
function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | null | undefined)?.then === 'function';
}
