/** The entry points of spawned modules. Such a module may import this file too, and should not load the supervisor. */
import { CodedError } from '../../coded-error.ts';
import type {
  Control,
  ModuleLocation,
  Spawned,
  SpawnedKeyed,
  SpawnKeyedOptions,
  SpawnOptions,
  UnknownModule,
} from './types.ts';

/** The entry module and the supervisor's script each have a copy of this module, so the key is a global one. */
export const CONTROL = Symbol.for('potoroo.control');

/**
 * Runs a module's default class, or its functions, on supervised threads. Resolves with a handle that has their methods.
 * @throws ACTOR_SPEC_INVALID, or the error of the module or its constructor
 */
export async function spawn<T = UnknownModule>(
  module: ModuleLocation,
  options: SpawnOptions = {},
): Promise<Spawned<T>> {
  const { spawnAlone } = await import('../system.ts');
  return spawnAlone('spawn', module, options) as Promise<Spawned<T>>;
}

/**
 * Runs one object of a module's default class for each key. With a `file`, a call resolves if and only if its change is saved.
 * @throws as `spawn`, and STORE_IN_USE, STORE_FAILED
 */
export async function spawnKeyed<T = UnknownModule>(
  module: ModuleLocation,
  options: SpawnKeyedOptions = {},
): Promise<SpawnedKeyed<T>> {
  const { spawnAlone } = await import('../system.ts');
  return spawnAlone('spawnKeyed', module, options) as Promise<SpawnedKeyed<T>>;
}

/** These are not methods of the handle, because all its names belong to the program. @throws ACTOR_UNKNOWN */
export function control(handle: Spawned<unknown>): Control {
  const found = (handle as { [CONTROL]?: Control } | undefined)?.[CONTROL];
  if (found !== undefined) return found;
  throw new CodedError(
    'ACTOR_UNKNOWN',
    'control() takes what spawn() or spawnKeyed() has resolved with, on the thread that called it.',
  );
}
