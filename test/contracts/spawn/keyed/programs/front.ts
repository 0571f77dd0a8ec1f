/** A module whose calls of keyed objects never pause. */
import type { CodedError, Keyed, Remote } from '../library.ts';
import type Middle from './middle.ts';

/** Resolves with the code of the first error. */
export async function repeat(middles: Keyed<Middle>, key: number, back: Remote<Middle>): Promise<string> {
  try {
    for (;;) await middles.for(key).forward(back);
  } catch (error) {
    return (error as CodedError).code;
  }
}
