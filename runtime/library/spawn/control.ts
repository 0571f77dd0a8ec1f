import { CodedError } from '../../coded-error.ts';
import type { Control, Spawned } from './types.ts';

/** The entry module and the supervisor's script each have a copy of this module, so the key is a global one. */
export const CONTROL = Symbol.for('potoroo.control');

/** These are not methods of the handle, because all its names belong to the program. @throws ACTOR_UNKNOWN */
export function control(handle: Spawned<unknown>): Control {
  const found = (handle as { [CONTROL]?: Control } | undefined)?.[CONTROL];
  if (found !== undefined) return found;
  throw new CodedError(
    'ACTOR_UNKNOWN',
    'control() takes what spawn() or spawnKeyed() has resolved with, on the thread that called it.',
  );
}
