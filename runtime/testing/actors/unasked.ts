import type { Behaviour } from '../../actor/actor.ts';
import type { Protocol } from '../../messaging/protocol.ts';

/** Answers of an actor's stand-in to all that its test does not expect it to be asked: each says so. */
export function unasked<P extends Protocol>({ name, ask }: P): Behaviour<P>['ask'] {
  const refused = (question: string) => (): never => {
    throw new Error(`${name} was not expected to be asked "${question}"`);
  };
  return Object.fromEntries(Object.keys(ask).map((one) => [one, refused(one)])) as unknown as Behaviour<P>['ask'];
}
