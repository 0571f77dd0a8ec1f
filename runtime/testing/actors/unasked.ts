import type { Behaviour } from '../../actor/actor.ts';
import type { Protocol } from '../../messaging/protocol.ts';

/**
 * Handlers for the requests that a test does not expect a stub actor to receive. Each reports the unexpected request.
 */
export function unasked<P extends Protocol>({ name, ask }: P): Behaviour<P>['ask'] {
  const refused = (request: string) => (): never => {
    throw new Error(`${name} was not expected to be asked "${request}"`);
  };
  return Object.fromEntries(Object.keys(ask).map((one) => [one, refused(one)])) as unknown as Behaviour<P>['ask'];
}

/** Handlers that drop every one-way message. */
export function ignored<P extends Protocol>({ tell }: P): Behaviour<P>['tell'] {
  return Object.fromEntries(Object.keys(tell).map((type) => [type, () => undefined])) as never;
}
